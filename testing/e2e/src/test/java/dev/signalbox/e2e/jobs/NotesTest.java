package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ChangeServiceGrpc;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.WatchChangesRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.CliScript;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Notes and the search by error, through the command line. */
@Tag("slow")
class NotesTest {
  @TempDir Path temp;

  @Test
  void aNoteIsInBackupsAndExpiresWithItsRun() throws Exception {
    String backup = temp.resolve("backup").toString();
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      ClusterClient cli = new ClusterClient(server.address(), temp);
      Files.writeString(
          temp.resolve("kept.yaml"),
          """
    retention: {runs: 1}
    tasks: {load: {script: 'echo Quota exceeded >&2; exit 1'}}
    """);
      cli.succeeds("job", "apply", "kept.yaml");
      fail(server);
      assertThat(
              Shell.run(
                      "printf 'asked for more\\nsecond line\\n' | \"$0\" note kept - --server \"$1\"",
                      CliScript.path().toString(),
                      server.address())
                  .output())
          .endsWith(" to r1\n");
      assertThat(cli.succeeds("list", "--error", "quota")).contains("r1", "Quota exceeded");
      assertThat(cli.succeeds("list", "--error", "timeout")).isEqualTo("no runs\n");
      assertThat(cli.succeeds("why", "kept")).startsWith("kept r1 FAILED");
      cli.succeeds("backup", backup, "--without-database");
    }
    Path restored = temp.resolve("restored");
    assertThat(Launcher.run("restore", backup, "--data-dir", restored.toString()).exitCode())
        .isZero();
    try (TestServer server = TestServer.embedded(restored, "--retention=4s")) {
      ClusterClient cli = new ClusterClient(server.address(), temp);
      assertThat(cli.succeeds("status", "r1")).contains("  asked for more\n  second line\n");
      var changes = server.stub(ChangeServiceGrpc::newBlockingStub);
      var watch = WatchChangesRequest.newBuilder().setOnce(true);
      watch.setAfter(changes.watch(watch.build()).next().getIndex());
      fail(server);
      Await.until(
          "the note is deleted",
          () -> changes.watch(watch.build()).next().getTopicsList().contains("notes"));
      assertThat(cli.fails("note", "r1")).contains("SB-RUN-404");
    }
  }

  private static void fail(TestServer server) throws Exception {
    String run = server.api().run(RunRequest.newBuilder().setJob("kept").build()).getId();
    Await.until(
        run + " ends",
        () -> server.api().get(GetRequest.newBuilder().setRun(run).build()).hasEndTime());
  }
}
