package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests removing a queue from the configuration while runs wait in it. */
@Tag("slow")
class QueueRemovedTest {
  private static final String QUEUE = "--queues.etl.concurrency";

  @TempDir Path temp;

  private static Job submit(TestServer server, String script) {
    RunRequest.Builder request = Client.script("job", script).toBuilder();
    request.getSpecBuilder().setQueue("etl");
    return server.api().run(request.build());
  }

  @Test
  void runsWaitWithAReasonUntilTheQueueIsRestored() throws Exception {
    Path dataDir = temp.resolve("data");
    Path release = temp.resolve("release");
    Job first;
    Job second;
    try (TestServer server = TestServer.embedded(dataDir, QUEUE, "1")) {
      first = submit(server, "until [ -e '%s' ]; do sleep 0.1; done".formatted(release));
      second = submit(server, "echo late");
    }
    try (TestServer server = TestServer.embedded(dataDir)) {
      Files.createFile(release);
      assertThat(Client.fetchAll(server, first.getToken()).last().getJobStatus().getCode())
          .isEqualTo(JobStatus.Code.SUCCEEDED);
      JobStatus waiting =
          server.api().status(GetRequest.newBuilder().setRun(second.getToken()).build());
      assertThat(waiting.getCode()).isEqualTo(JobStatus.Code.PENDING);
      assertThat(waiting.getMessage()).contains("\"etl\"", "signalbox queue set etl");
    }
    try (TestServer server = TestServer.embedded(dataDir, QUEUE, "1")) {
      Client.Fetched fetched = Client.fetchAll(server, second.getToken());
      assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(fetched.lines()).containsExactly("late");
    }
  }
}
