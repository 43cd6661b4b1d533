package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests concurrency limits that are set on a running server or in job files. */
@Tag("slow")
class RunLimitsTest {
  @TempDir Path temp;

  private static Launcher.Result run(TestServer server, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(1, List.of("--server", server.address()));
    return Launcher.run(all.toArray(String[]::new));
  }

  private static void submit(TestServer server, String script) {
    RunRequest.Builder request = Client.script("job", script).toBuilder();
    request.getSpecBuilder().setQueue("etl");
    server.api().run(request.build());
  }

  private static Launcher.Result queue(TestServer server, String action, String... arguments)
      throws Exception {
    List<String> all = new ArrayList<>(List.of("queue", action, "--server", server.address()));
    all.addAll(List.of(arguments));
    return Launcher.run(all.toArray(String[]::new));
  }

  @Test
  void aQueueSurvivesARestartAndCanBeDeletedOnlyWhenEmpty() throws Exception {
    Path data = temp.resolve("data");
    try (TestServer server = TestServer.embedded(data, "--queues.etl.concurrency", "9")) {
      assertThat(queue(server, "set", "etl", "--concurrency", "1").out())
          .isEqualTo("etl has concurrency limit 1\n");
      submit(server, "sleep 600");
      submit(server, "true");
      Await.until("one runs, one waits", () -> list(server).matches("(?s).*etl +1 +1 +1\\n.*"));
      Launcher.Result rejected = queue(server, "delete", "etl");
      assertThat(rejected.exitCode()).isNotZero();
      assertThat(rejected.err()).contains("SB-QUEUE-409");
    }
    try (TestServer server = TestServer.embedded(data, "--queues.etl.concurrency", "9")) {
      assertThat(list(server)).containsPattern("etl +1 +1 +1\n");
      assertThat(run(server, "cancel", "--wait", "r1").exitCode()).isIn(0, 4);
      assertThat(run(server, "status", "--wait", "r2").out()).contains("SUCCEEDED");
      assertThat(queue(server, "delete", "etl").out()).isEqualTo("etl is deleted\n");
    }
  }

  private static String list(TestServer server) throws Exception {
    return queue(server, "list").out();
  }

  @Test
  void aJobRunsOnceForEachKeyAndSaysWhatItWaitsForAndThatItIsLate() throws Exception {
    Path file = temp.resolve("sync.yaml");
    Files.writeString(
        file,
        """
        name: sync
        params: {customer: acme}
        concurrency: ${params.customer}
        expected: 100ms
        script: |
          until [ -e "%s/$SIGNALBOX_PARAM_customer" ]; do sleep 0.1; done
        """
            .formatted(temp));
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      run(server, "submit", file.toString());
      run(server, "submit", file.toString());
      run(server, "submit", "-p", "customer=other", file.toString());
      Files.createFile(temp.resolve("other"));
      assertThat(run(server, "status", "--wait", "r3").out()).contains("SUCCEEDED");
      assertThat(run(server, "why", "r2").out())
          .contains("waits for r1: the concurrency limit is 1 for job sync and key \"acme\"");
      Await.until("r1 is late", () -> run(server, "list").out().contains("late: it was expected"));
      assertThat(run(server, "list", "--late", "--search", "YN", "--cause", "manual").out())
          .contains("r1")
          .doesNotContain("r2", "r3");
      Files.createFile(temp.resolve("acme"));
      assertThat(run(server, "status", "--wait", "r2").out()).contains("SUCCEEDED");
    }
  }
}
