package dev.signalbox.e2e.operations;

import static dev.signalbox.e2e.support.ClusterClient.awaitThreeVoters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.CliScript;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/operations/backup.md. */
@Tag("slow")
public class BackupTest {
  @TempDir Path temp;

  private static Client.Fetched finished(TestServer server, RunRequest request) throws Exception {
    Client.Fetched run = Client.fetchAll(server, server.api().run(request).getToken());
    assertThat(run.end()).isEqualTo("SUCCEEDED");
    return run;
  }

  private static RunRequest on(String label, String script) {
    RunRequest.Builder request = Client.script("pinned", script).toBuilder();
    request.getSpecBuilder().getTasksBuilder(0).addRunsOn(label);
    return request.build();
  }

  private static Job running(TestServer server, RunRequest request) throws Exception {
    Job job = server.api().run(request);
    GetRequest run = GetRequest.newBuilder().setRun(job.getId()).build();
    Await.until("it runs", () -> server.api().status(run).getCode() == JobStatus.Code.RUNNING);
    return job;
  }

  private static Launcher.Result restore(Path file, Path dataDir) throws Exception {
    return Launcher.run("restore", file.toString(), "--data-dir", dataDir.toString());
  }

  @Test
  void aLiveClusterIsBackedUpWipedAndRestored() throws Exception {
    Path file = temp.resolve("all.backup");
    RunRequest once = Client.command("once", "true").toBuilder().setRequestId("once").build();
    Job elsewhere;
    Job interrupted;
    Job queued;
    Job later;
    try (ThreeServers servers = ThreeServers.spawnFirst(temp)) {
      TestServer second = servers.get(1);
      ClusterClient cli = ClusterClient.of(second);
      awaitThreeVoters(second);
      finished(second, Client.sql("load", "create table t as select 42 as n", "default"));
      finished(second, once);
      elsewhere = second.api().run(on("worker=" + ClusterClient.id(servers.get(2)), "seq 200000"));
      Client.fetchAll(servers.get(2), elsewhere.getToken());
      Path secret = Files.writeString(temp.resolve("secret"), "hunter2");
      Shell.run(
          "\"$0\" secret set pw --server \"$1\" <\"$2\"",
          CliScript.path().toString(),
          second.address(),
          secret.toString());
      interrupted = running(second, Client.command("long", "sleep", "600"));
      queued = second.api().run(on("new-machine", "echo queued"));
      cli.succeeds("backup", file.toString(), "--outputs");
      later = second.api().run(Client.command("later", "true"));
      servers.get(0).kill();
      assertAFailedBackupKeepsTheFile(cli, file);
    }
    Path dataDir = temp.resolve("restored");
    assertDamageIsRejected(file, dataDir);
    assertThat(restore(file, temp.resolve("a")).err()).startsWith("SB-BACKUP-409");
    Launcher.Result restored = restore(file, dataDir);
    assertThat(restored.out()).as(restored.err()).contains("Restored 3 finished runs");

    try (TestServer first = TestServer.embedded(dataDir, "--worker.labels", "new-machine");
        TestServer joined = TestServer.embedded(temp.resolve("d"), "--join", first.address())) {
      assertThat(Client.fetchAll(joined, elsewhere.getToken()).lines()).hasSize(200_000);
      assertThat(Client.fetchAll(joined, interrupted.getToken()).end()).startsWith("FAILED");
      assertThat(Client.fetchAll(joined, queued.getToken()).lines()).containsExactly("queued");
      assertThat(finished(first, Client.sql("read", "from t", "default")).numbers())
          .containsExactly(42L);
      assertThat(first.api().run(once).getExisting()).isTrue();
      finished(first, Client.document("secrets: [pw]\nscript: test \"$PW\" = hunter2"));
      assertThat(ClusterClient.of(first).fails("status", later.getId())).contains("SB-RUN-404");
      assertThat(Client.fetchAll(first, later.getToken()).end()).startsWith("UNKNOWN");
    }
  }

  /** Starts a SQL program that writes to the default database until it is cancelled. */
  public static String holdDefaultDatabase(ClusterClient cli, Path temp) throws Exception {
    String sql = "select 40 + 2 as n; create table slow as select sleep_ms(600000) is null as x;";
    Path program = Files.writeString(temp.resolve("slow.sql"), sql);
    String token = cli.succeeds("submit", program.toString()).strip();
    Await.until("it has the database", () -> cli.succeeds("fetch", token).contains("42"));
    return token;
  }

  @Test
  void aBackupHasTheWatermarkOfItsRowsAndRestoresNameIt() throws Exception {
    String file = temp.resolve("b").toString();
    Path job =
        Files.writeString(
            temp.resolve("load.yaml"),
            """
            version: 2
            state: {last: "0"}
            sql: |
              create table t as select 40 + 2 as id;
              from t;
              select sleep_ms(4000);
              select max(id) as "values.last" from t;
            """);
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", job.toString());
      String token = cli.succeeds("submit", "load").strip();
      Await.until("it has the database", () -> cli.succeeds("fetch", token).contains("42"));
      cli.succeeds("backup", file);
      assertThat(cli.succeeds("backup", "restore-database", file, "--shared"))
          .contains("signalbox state for load");
    }

    Launcher.Result restored = restore(Path.of(file), temp.resolve("restored"));

    assertThat(restored.out()).contains("0 running", "signalbox state for load");
  }

  @Test
  @Tag("exhaustive")
  void aBackupThatIsAbandonedWhileItWaitsBlocksNoOther() throws Exception {
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      ClusterClient cli = ClusterClient.of(server);
      holdDefaultDatabase(cli, temp);
      String file = temp.resolve("b").toString();
      Path err = temp.resolve("err");
      Process waiting =
          Launcher.start(temp.resolve("out"), err, "backup", file, "--server", server.address());
      try {
        Await.until("it says why", () -> Files.readString(err).contains("waiting for a SQL"));
      } finally {
        waiting.destroyForcibly().waitFor();
      }
      Await.until(
          "another is accepted",
          () -> cli.run("backup", file, "--without-database").exitCode() == 0);
    }
  }

  @Test
  @Tag("exhaustive")
  void outputThatWasNotRestoredIsAnError() throws Exception {
    Path file = temp.resolve("b");
    Job sql;
    Job interrupted;
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      sql = server.api().run(Client.sql("one", "select 1", "default"));
      Client.fetchAll(server, sql.getToken());
      interrupted = running(server, Client.script("long", "echo begin; sleep 600"));
      ClusterClient cli = ClusterClient.of(server);
      assertThat(cli.fails("backup", "--outputs", "status")).contains("put the action first");
      assertThat(cli.fails("backup", temp.resolve("no/b").toString()))
          .contains("no such directory");
      Path link = Files.createSymbolicLink(temp.resolve("link"), Files.createFile(file));
      cli.succeeds("backup", link.toString(), "--without-database");
      assertThat(link).isSymbolicLink();
    }
    Path dataDir = temp.resolve("restored");
    assertThat(restore(file, dataDir).out()).contains("no logs or results", "no default database");
    try (TestServer server = TestServer.embedded(dataDir)) {
      ClusterClient cli = ClusterClient.of(server);
      for (Launcher.Result result :
          List.of(
              cli.run("results", sql.getId()),
              cli.run("logs", sql.getId()),
              cli.run("logs", interrupted.getId()))) {
        assertThat(result.err()).contains("SB-OUTPUT-002", "backup").doesNotContain("no results");
        assertThat(result.exitCode()).isEqualTo(3);
      }
      assertThat(cli.run("results", sql.getId(), "--json").exitCode()).isEqualTo(3);
    }
  }

  private void assertAFailedBackupKeepsTheFile(ClusterClient cli, Path file) throws Exception {
    byte[] before = Files.readAllBytes(file);
    assertThat(cli.fails("backup", file.toString())).contains("--without-database");
    assertThat(file).hasBinaryContent(before);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    cli.succeeds("backup", temp.resolve("partial.backup").toString(), "--without-database");
  }

  private void assertDamageIsRejected(Path file, Path dataDir) throws Exception {
    byte[] whole = Files.readAllBytes(file);
    byte[] flipped = whole.clone();
    flipped[whole.length / 2] ^= 1;
    for (byte[] bytes : List.of(flipped, Arrays.copyOf(whole, whole.length - 1), new byte[0])) {
      Launcher.Result result = restore(Files.write(temp.resolve("damaged"), bytes), dataDir);
      assertThat(result.err()).startsWith("SB-BACKUP-400");
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(dataDir).doesNotExist();
    }
    Path piped = temp.resolve("piped");
    assertThat(
            Shell.run(
                    "head -c -1 \"$1\" | \"$0\" restore - --data-dir \"$2\"",
                    CliScript.path().toString(),
                    file.toString(),
                    piped.toString())
                .output())
        .startsWith("SB-BACKUP-400");
    assertThat(piped).isEmptyDirectory();
  }

  @Test
  @Tag("long")
  void aSurvivorOfTwoLostDisksBecomesANewCluster() throws Exception {
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      TestServer survivor = servers.get(2);
      awaitThreeVoters(survivor);
      Job done = survivor.api().run(on("worker=" + ClusterClient.id(survivor), "echo done"));
      Client.fetchAll(survivor, done.getToken());
      Path pid = temp.resolve("pid");
      Job interrupted = running(survivor, on("worker=n1", "echo $$ >" + pid + "; exec sleep 600"));
      Await.until("it has started", () -> Files.exists(pid) && Files.size(pid) > 0);
      servers.get(0).kill();
      servers.get(1).kill();
      String dataDir = survivor.dataDir().toString();
      assertThat(Launcher.run("cluster", "recover", "--data-dir", dataDir, "--confirm").err())
          .startsWith("SB-SERVER-409");
      survivor.kill();

      assertThat(Launcher.run("cluster", "recover", "--data-dir", dataDir).out())
          .contains(
              "1 running", "is lost", "lacks the shared default database", "Nothing was changed");
      assertThat(survivor.dataDir().resolve("member")).exists();
      Launcher.Result recovered =
          Launcher.run("cluster", "recover", "--data-dir", dataDir, "--confirm");
      assertThat(recovered.exitCode()).as(recovered.err()).isZero();
      assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())))
          .as("the old attempt, which a retry would overlap with")
          .isEmpty();
      survivor.restart();
      try (TestServer _ = TestServer.spawn(temp.resolve("d"), "--join", survivor.address());
          TestServer e = TestServer.spawn(temp.resolve("e"), "--join", survivor.address())) {
        awaitThreeVoters(e);
        survivor.kill();
        assertThat(Client.fetchAll(e, done.getToken()).lines()).containsExactly("done");
        assertThat(Client.fetchAll(e, interrupted.getToken()).end()).startsWith("FAILED");
      }
    }
  }

  @Test
  @Tag("exhaustive")
  void aTokenNeverReadsOrCancelsTheRunThatGotItsIdInARestoredCopy() throws Exception {
    Path original = temp.resolve("original");
    Path copy = temp.resolve("copy");
    Job lost;
    try (TestServer server = TestServer.embedded(original)) {
      server.stop();
      Shell.run("cp -a \"$0\" \"$1\"", original.toString(), copy.toString());
      server.restart();
      lost = server.api().run(Client.command("lost", "false"));
    }
    try (TestServer server = TestServer.embedded(copy)) {
      Job other = running(server, Client.script("other", "echo other; sleep 600"));
      assertThat(other.getId()).isEqualTo(lost.getId());
      // The token of the run "lost" refers to a Raft log position that the restored server may not
      // have reached. Submit another run to grow the log that far before using the token.
      finished(server, Client.command("more", "true"));
      Client.Fetched fetched = Client.fetchAll(server, lost.getToken());
      assertThat(fetched.end()).startsWith("UNKNOWN");
      assertThat(fetched.responses()).isEmpty();
      assertThat(ClusterClient.of(server).fails("cancel", lost.getToken())).contains("SB-RUN-404");
      assertThat(
              server.api().status(GetRequest.newBuilder().setRun(other.getId()).build()).getCode())
          .isEqualTo(JobStatus.Code.RUNNING);
    }
  }
}
