package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SmallDisk;
import dev.signalbox.e2e.support.TestServer;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a disk that fills up while tasks run, and is then freed. Requires permission to mount. */
@Tag("slow")
@Tag("root")
class DiskFullTest {
  @TempDir Path temp;
  private SmallDisk disk;

  @BeforeEach
  void mount() throws Exception {
    disk = SmallDisk.mount(temp.resolve("disk"), 256);
    assumeThat(disk.mounted()).as("mounting takes root").isTrue();
  }

  @AfterEach
  void unmount() throws Exception {
    disk.close();
  }

  @Test
  void submissionsAreRejectedAndRunningWorkGoesOnWhenThereIsRoomAgain() throws Exception {
    try (TestServer server = TestServer.spawn(disk.root().resolve("data"))) {
      String script = "for i in $(seq 1 100); do echo line $i; sleep 0.1; done";
      Job running = server.api().run(Client.script("running", script));
      Await.until("the script runs", this::scriptRuns);
      disk.fill();

      assertThatThrownBy(() -> server.api().run(Client.command("refused", "true")))
          .isInstanceOf(StatusRuntimeException.class)
          .hasMessageContaining("SB-DISK-507");
      // The script keeps writing, and ends while the disk is still full.
      Await.until("the script has ended", () -> !scriptRuns());
      assertThat(server.process().isAlive()).isTrue();
      disk.free();

      Client.Fetched fetched = Client.fetchAll(server, running.getToken());
      assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(fetched.lines())
          .isEqualTo(IntStream.rangeClosed(1, 100).mapToObj(i -> "line " + i).toList());
      Await.until("submissions are accepted again", () -> accepted(server));
    }
  }

  /** The tasks may be what fills the disk, so stopping them may be the only way to free space. */
  @Test
  void tasksAreEndedByTheirTimeoutAndByACancellationWhileTheDiskIsFull() throws Exception {
    try (TestServer server = TestServer.spawn(disk.root().resolve("data"))) {
      RunRequest.Builder late = Client.script("late", "sleep 1000").toBuilder();
      late.getSpecBuilder().setTimeout(Duration.newBuilder().setSeconds(6));
      Job cancelled = server.api().run(Client.script("cancelled", "sleep 1000"));
      Await.until("the script runs", this::scriptRuns);
      CompletableFuture<Run> answer;
      disk.fill();
      answer =
          CompletableFuture.supplyAsync(
              () ->
                  server
                      .api()
                      .cancel(CancelRequest.newBuilder().setRun(cancelled.getId()).build()));
      Await.until("the cancelled script has ended", () -> !scriptRuns());
      disk.free();
      answer.join();
      assertThat(end(server, cancelled).getCode()).isEqualTo(JobStatus.Code.CANCELLED);

      Await.until("submissions are accepted again", () -> accepted(server));
      Job timedOut = server.api().run(late.build());
      Await.until("the late script runs", this::scriptRuns);
      disk.fill();
      Await.until("the late script has ended", () -> !scriptRuns());
      disk.free();
      assertThat(end(server, timedOut).getMessage()).contains("timed out");
    }
  }

  private static JobStatus end(TestServer server, Job job) throws Exception {
    return Client.fetchAll(server, job.getToken()).last().getJobStatus();
  }

  @Test
  void aServerReportsAFullDiskAtStartupAndStartsOnceThereIsRoom() throws Exception {
    Path data = disk.root().resolve("data");
    disk.fill();
    String any = "127.0.0.1:0";
    Launcher.Result rejected =
        Launcher.run("server", "--data-dir", data.toString(), "--listen", any, "--http", any);
    assertThat(rejected.exitCode()).isEqualTo(1);
    assertThat(rejected.err()).contains("SB-DISK-507: the disk of " + data + " is full");
    disk.free();

    try (TestServer server = TestServer.spawn(data)) {
      assertThat(accepted(server)).isTrue();
    }
  }

  /** Finds the script's shell by the worker directory in its command line. */
  private boolean scriptRuns() {
    String file = disk.root().resolve("data/worker/process").toString() + "/";
    return ProcessHandle.allProcesses()
        .anyMatch(process -> process.info().commandLine().orElse("").contains(file));
  }

  private static boolean accepted(TestServer server) throws Exception {
    try {
      Job job = server.api().run(Client.command("after", "true"));
      return Client.fetchAll(server, job.getToken()).last().getJobStatus().getCode()
          == JobStatus.Code.SUCCEEDED;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
