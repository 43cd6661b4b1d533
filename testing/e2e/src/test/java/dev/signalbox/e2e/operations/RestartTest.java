package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunManyResponse;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.api.v1.WaitFor;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SmallDisk;
import dev.signalbox.e2e.support.TestServer;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers that are killed while they work. */
@Tag("slow")
class RestartTest {
  /** Use {@code -Dsignalbox.kills=200} for the full test. */
  private static final int KILLS = Integer.getInteger("signalbox.kills", 8);

  private static final int RUNS = 100;

  /** Open files besides its jars that let a server start, but are too few for its full load. */
  private static final int FEW_FILES = 42;

  /** Each line takes 0.1 s. Use {@code -Dsignalbox.lines=300} for a 30 s script. */
  private static final int LINES = Integer.getInteger("signalbox.lines", 50);

  @TempDir Path temp;

  @Test
  void scriptRunsOnceAcrossAKill() throws Exception {
    try (TestServer server = TestServer.spawn(temp.resolve("data"))) {
      Path witness = temp.resolve("witness");
      String script =
          "echo started >> "
              + witness
              + "\nfor i in $(seq 1 "
              + LINES
              + "); do echo line $i; sleep 0.1; done\n";
      Job job = server.api().run(Client.script("long", script));
      Await.until("the script has begun", () -> Files.exists(witness));
      Thread.sleep(LINES * 20L);

      server.kill();
      Thread.sleep(1_000);
      server.restart();

      Client.Fetched fetched = Client.fetchAll(server, job.getToken());
      assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(Files.readAllLines(witness)).hasSize(1);
      assertThat(fetched.lines())
          .isEqualTo(IntStream.rangeClosed(1, LINES).mapToObj(i -> "line " + i).toList());
    }
  }

  @Test
  void waitingTasksKeepWaitingAcrossAKill() throws Exception {
    Path data = temp.resolve("data.csv");
    TaskSpec task =
        TaskSpec.newBuilder()
            .setName("main")
            .setWaitFor(
                WaitFor.newBuilder().setFile(data.toString()).setEvery(Durations.fromSeconds(1)))
            .build();
    JobSpec waits = JobSpec.newBuilder().setName("waits").addTasks(task).build();
    try (TestServer server = TestServer.spawn(temp.resolve("data"))) {
      Job job = server.api().run(RunRequest.newBuilder().setSpec(waits).build());
      Await.until(
          "it has looked once",
          () ->
              server
                  .api()
                  .fetch(FetchRequest.newBuilder().setToken(job.getToken()).build())
                  .getResponsesList()
                  .stream()
                  .anyMatch(Response::hasLog));
      server.kill();
      server.restart();
      Files.writeString(data, "a,b");

      Client.Fetched fetched = Client.fetchAll(server, job.getToken());
      assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(fetched.lines()).hasSize(2);
    }
  }

  /**
   * Kills the server, the task supervisor or both, at times after exhausting a resource. Every
   * acknowledged run must end, no task may run twice, and every restart must succeed.
   */
  @Test
  @Timeout(3600)
  @Tag("root")
  void nothingIsLostOrRunsTwiceAfterKillsAndResourceExhaustion() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(temp.resolve("disk"), 512)) {
      assumeThat(disk.mounted()).as("mounting takes root").isTrue();
      killRepeatedly(disk, KILLS);
    }
  }

  /** A shorter form without the full disk, which needs no root. */
  @Test
  @Tag("exhaustive")
  void nothingIsLostOrRunsTwiceAfterKills() throws Exception {
    killRepeatedly(SmallDisk.unmounted(temp), 3);
  }

  private void killRepeatedly(SmallDisk disk, int kills) throws Exception {
    long seed = Long.getLong("signalbox.seed", 1);
    Random random = new Random(seed);
    Path witness = temp.resolve("witness");
    List<String> succeeded = new ArrayList<>();
    try (TestServer server = TestServer.spawn(disk.root().resolve("data"))) {
      for (int round = 0; round < kills; round++) {
        String what = "seed=" + seed + " round=" + round;
        List<Job> acknowledged = Collections.synchronizedList(new ArrayList<>());
        Thread submitter =
            Thread.ofVirtual().start(() -> submitInParts(server, witness, acknowledged));
        boolean supervisorDies = strike(server, disk, random);
        submitter.join();
        for (Job job : List.copyOf(acknowledged)) {
          if (succeeded(what, server, job, supervisorDies)) {
            succeeded.add(job.getId());
          }
        }
        List<String> ran = Files.exists(witness) ? Files.readAllLines(witness) : List.of();
        assertThat(ran).as(what).doesNotHaveDuplicates().containsAll(succeeded);
      }
    }
  }

  /** Kills and restarts processes at random. Returns whether the task supervisor was killed. */
  private static boolean strike(TestServer server, SmallDisk disk, Random random) throws Exception {
    if (disk.mounted() && random.nextInt(4) == 0) {
      Thread.sleep(random.nextInt(600));
      disk.fill();
    }
    Thread.sleep(random.nextInt(1_200));
    boolean supervisorDies = random.nextInt(3) == 0;
    if (supervisorDies) {
      server.killSupervisor();
    }
    if (!supervisorDies || random.nextBoolean()) {
      server.kill();
      disk.free();
      server.limitOpenFiles(random.nextInt(4) == 0 ? serverJars() + FEW_FILES : 0);
      server.restart();
    }
    disk.free();
    return supervisorDies;
  }

  private static int serverJars() throws IOException {
    return Files.readString(Launcher.root().resolve("target/dist/cp/server")).split(":", -1).length;
  }

  private static boolean succeeded(String what, TestServer server, Job job, boolean supervisorDied)
      throws Exception {
    Client.Fetched fetched = Client.fetchAll(server, job.getToken());
    JobStatus end = fetched.last().getJobStatus();
    if (supervisorDied && end.getMessage().contains("SB-EXEC-010")) {
      return false;
    }
    assertThat(end.getCode())
        .as("%s run=%s: %s", what, job.getId(), end.getMessage())
        .isEqualTo(JobStatus.Code.SUCCEEDED);
    assertThat(fetched.lines()).as(what).containsExactly("a", "b");
    return true;
  }

  private static void submitInParts(TestServer server, Path witness, List<Job> acknowledged) {
    String script = "echo $SIGNALBOX_RUN >> " + witness + "\necho a\nsleep 0.05\necho b\n";
    RunRequest request = Client.script("batch", script);
    for (int part = 0; part < RUNS / 10; part++) {
      RunManyRequest.Builder batch = RunManyRequest.newBuilder();
      IntStream.range(0, 10).forEach(i -> batch.addRequests(request));
      try {
        RunManyResponse response = server.api().runMany(batch.build());
        response.getItemsList().stream()
            .filter(RunManyResponse.Item::hasJob)
            .forEach(item -> acknowledged.add(item.getJob()));
      } catch (StatusRuntimeException e) {
        // The server was killed, so an unacknowledged submission may or may not be stored.
        return;
      }
    }
  }
}
