package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RemoveServerRequest;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.Script;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.core.queue.QueueCommand.RegisterWorker;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import io.grpc.StatusRuntimeException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests rebuilding one of three servers after its state has diverged or its data is lost. */
@Tag("long")
@Timeout(300)
class RebuiltServerTest {
  /** Enough large runs to make each server write a snapshot. */
  private static final int LARGE_RUNS = 70;

  private static final int LARGE = 1_000_000;

  @TempDir Path temp;

  @Test
  void aDivergedServerStopsAndCanRejoinEmpty() throws Exception {
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      Job large = submitLarge(servers);
      TestServer third = servers.get(2);
      Await.until("it has a snapshot", () -> !snapshots(third).isEmpty());
      third.kill();
      falsify(snapshots(third).getLast());
      restartAllowingExit(third);

      Await.until(
          "it has found that it differs",
          () -> {
            servers.submit(echo("more"), "");
            return !third.process().isAlive();
          });
      assertThat(third.process().exitValue()).isEqualTo(1);
      assertThat(said(third)).contains("SB-STATE-409");

      assertThat(startAgain(third)).contains("SB-STATE-409").contains("Move ");
      delete(third.dataDir());
      third.restart();
      Await.until("three vote again", () -> survives(servers.get(0)));

      // Kill the leader, and check that the rebuilt server has both old and new runs. It must have
      // received the old ones in a snapshot, because their Raft log entries were purged.
      servers.leader().kill();
      Job after = servers.submit(echo("after"), "after");
      assertThat(state(third, large)).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(state(third, after)).isEqualTo(JobStatus.Code.SUCCEEDED);
    }
  }

  @Test
  void aNewServerReplacesAPermanentlyLostOne() throws Exception {
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      String gone = ThreeServers.info(servers.get(2)).getNode();
      // Wait until the third server's log records its membership, or it would rejoin as a new
      // server.
      Job first = servers.submit(echo("first"), "first");
      assertThat(state(servers.get(2), first)).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(remove(servers, gone)).contains("SB-CLUSTER-409").contains("stop it");
      servers.get(2).kill();
      assertThat(remove(servers, "n1x")).contains("SB-CLUSTER-404").contains(gone);
      try (TestServer another =
          TestServer.spawn(temp.resolve("d"), "--join", servers.get(0).address())) {
        Await.until("it is gone", () -> remove(servers, gone).contains("SB-CLUSTER-404"));
        Await.until("three vote again", () -> survives(servers.get(0)));
        startInVain(servers.get(2));
        assertThat(said(servers.get(2))).contains("SB-CLUSTER-412");
        servers.get(1).kill();
        Job job = servers.submit(echo("after"), "after");
        assertThat(state(another, job)).isEqualTo(JobStatus.Code.SUCCEEDED);
        another.killSupervisor();
      }
    }
  }

  /** Replaces the machines one at a time, after the runs have been purged from the Raft log. */
  @Test
  void runsAndOutputSurviveReplacingEachMachineInTurn() throws Exception {
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      RunRequest.Builder request = echo("precious").toBuilder();
      String third = ThreeServers.info(servers.get(2)).getNode();
      request.getSpecBuilder().getTasksBuilder(0).addRunsOn("worker=" + third);
      Job job = servers.submit(request.build(), "precious");
      Await.until("it has ended", () -> state(servers.get(1), job) == JobStatus.Code.SUCCEEDED);
      fillLog(servers.get(1));
      for (int gone : new int[] {2, 1}) {
        TestServer server = servers.get(gone);
        server.kill();
        delete(server.dataDir());
        server.restart();
        Await.until("three vote again", () -> survives(servers.get(0)));
      }
      servers.get(0).kill();
      assertThat(Client.fetchAll(servers.get(1), job.getToken()).lines())
          .containsExactly("precious");
    }
  }

  @Test
  void theSecondOfTwoComesBackAfterAKill() throws Exception {
    try (TestServer first = TestServer.spawn(temp.resolve("a"));
        TestServer second = TestServer.spawn(temp.resolve("b"), "--join", first.address())) {
      Job job = first.api().run(echo("one"));
      assertThat(state(second, job)).isEqualTo(JobStatus.Code.SUCCEEDED);
      second.kill();
      second.restart();
      assertThat(state(second, job)).isEqualTo(JobStatus.Code.SUCCEEDED);
      first.killSupervisor();
      second.killSupervisor();
    }
  }

  /**
   * The cluster's first server has no --join option, so after losing its data it could mistakenly
   * create a second cluster at an address that the others still use.
   */
  @Test
  void aFounderWhoseDirectoryIsLostDoesNotStartANewCluster() throws Exception {
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      TestServer founder = servers.get(0);
      founder.kill();
      delete(founder.dataDir());
      startInVain(founder);
      assertThat(said(founder)).contains("SB-CLUSTER-411");
    }
  }

  private static void startInVain(TestServer server) throws Exception {
    restartAllowingExit(server);
    Await.until("it ends again", () -> !server.process().isAlive());
  }

  /** Restarts a server that is expected to exit, and tolerates an exit before it becomes ready. */
  private static void restartAllowingExit(TestServer server) throws Exception {
    try {
      server.restart();
    } catch (IllegalStateException e) {
      assertThat(e).hasMessageContaining("the server ended");
    }
  }

  /** Writes enough data that the start of the Raft log is purged. */
  private static void fillLog(TestServer server) throws Exception {
    RunManyRequest.Builder many = RunManyRequest.newBuilder();
    for (int i = 0; i < 50; i++) {
      many.addRequests(Client.command("fat", "true", "x".repeat(60_000)));
    }
    for (int i = 0; i < 25; i++) {
      server.api().runMany(many.build());
    }
    Await.until(
        "they have ended",
        () -> ThreeServers.info(server).getLiveRuns() == 0 && !snapshots(server).isEmpty());
  }

  private static String remove(ThreeServers servers, String id) {
    try {
      return servers
          .get(0)
          .api()
          .removeServer(RemoveServerRequest.newBuilder().setId(id).build())
          .toString();
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static Job submitLarge(ThreeServers servers) {
    TaskSpec task =
        TaskSpec.newBuilder()
            .setName("large")
            .setScript(Script.newBuilder().setText("exit 0\n#" + "x".repeat(LARGE)))
            .build();
    RunRequest.Builder request = RunRequest.newBuilder();
    request.getSpecBuilder().setName("large").addTasks(task);
    Job last = Job.getDefaultInstance();
    for (int i = 0; i < LARGE_RUNS; i++) {
      last = servers.submit(request.build(), "large" + i);
    }
    return last;
  }

  private static RunRequest echo(String word) {
    RunRequest.Builder request = RunRequest.newBuilder();
    request
        .getSpecBuilder()
        .setName("echo")
        .addTasks(
            TaskSpec.newBuilder()
                .setName("echo")
                .setCommand(Command.newBuilder().addAllArgv(List.of("echo", word))));
    return request.build();
  }

  private static JobStatus.Code state(TestServer server, Job job) throws Exception {
    return Client.fetchAll(server, job.getToken()).last().getJobStatus().getCode();
  }

  private static boolean survives(TestServer server) {
    ClusterInfo info = server.api().getCluster(GetClusterRequest.getDefaultInstance());
    return info.getMembersCount() == 3 && info.getSurvivesLoss();
  }

  private static List<Path> snapshots(TestServer server) throws IOException {
    return LiveFiles.list(server.dataDir().resolve("raft")).stream()
        .filter(file -> file.endsWith("state.bin"))
        .map(Path::getParent)
        // Keep only completed snapshots, because a restart deletes an unfinished one.
        .filter(directory -> directory.getFileName().toString().startsWith("snapshot."))
        // By name, snapshot.1_67 would come after snapshot.1_126.
        .sorted(
            Comparator.comparingLong(
                directory -> Long.parseLong(directory.toString().replaceFirst(".*_", ""))))
        .toList();
  }

  /** Simulates memory corruption: adds a worker to the snapshot, with valid checksums. */
  private static void falsify(Path snapshot) throws IOException {
    Path file = snapshot.resolve("state.bin");
    State state;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      state = StateCodec.read(in);
    } catch (dev.signalbox.core.codec.ByteReader.MalformedException e) {
      throw new IOException(e);
    }
    state.apply(
        state.index(), state.timeMs(), new RegisterWorker(new WorkerId("wnone"), 1, List.of()));
    try (OutputStream out = Files.newOutputStream(file)) {
      StateCodec.copy(state).write(out);
    }
    String text =
        "signalbox-snapshot 1\nfile %d %s state.bin\n"
            .formatted(Files.size(file), checksum(Files.readAllBytes(file)));
    String end = "end " + checksum(text.getBytes(StandardCharsets.UTF_8)) + "\n";
    Files.writeString(snapshot.resolve("MANIFEST"), text + end);
  }

  private static String checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return Long.toHexString(crc.getValue());
  }

  private static String said(TestServer server) throws IOException {
    return Files.readString(
        server.dataDir().resolveSibling(server.dataDir().getFileName() + ".out"));
  }

  /** Starts a server that is expected to fail, and returns its output. */
  private static String startAgain(TestServer server) throws Exception {
    Process process =
        new ProcessBuilder(
                Launcher.path().toString(), "server", "--data-dir", server.dataDir().toString())
            .redirectErrorStream(true)
            .start();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isEqualTo(1);
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void delete(Path dir) throws IOException {
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
