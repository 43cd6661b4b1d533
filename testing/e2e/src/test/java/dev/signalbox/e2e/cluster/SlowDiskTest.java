package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a slow disk on one of three servers does not slow the other two. */
@Tag("slow")
@Timeout(300)
@Tag("root")
class SlowDiskTest {
  private static final int SUBMISSIONS = 20;
  private static final Duration EACH_WRITE = Duration.ofSeconds(2);

  @TempDir Path temp;

  @Test
  void aSlowDiskDoesNotDelayTheOtherServers() throws Exception {
    assumeThat(Shell.run("strace -V").exitCode()).as("strace makes a disk slow").isZero();
    try (ThreeServers servers = ThreeServers.spawn(temp)) {
      TestServer leader = servers.leader();
      List<TestServer> followers = new ArrayList<>(servers.all());
      followers.remove(leader);
      for (TestServer slow : List.of(followers.getFirst(), leader)) {
        Process disk = slowDown(slow);
        List<Job> jobs = new ArrayList<>();
        long syncsBefore = slowSyncs();
        for (int i = 0; i < SUBMISSIONS; i++) {
          jobs.add(servers.submit(Client.command("true", "true"), slow.address() + i));
        }
        // If submissions waited for the slow disk, each would take a sync of its own.
        assertThat(slowSyncs() - syncsBefore).isLessThanOrEqualTo(SUBMISSIONS / 2);
        Await.until("a sync was delayed", () -> slowSyncs() > 0);
        for (Job job : jobs) {
          assertThat(Client.fetchAll(followers.getLast(), job.getToken()).last().getJobStatus())
              .extracting(JobStatus::getCode)
              .isEqualTo(JobStatus.Code.SUCCEEDED);
        }
        disk.destroy();
        disk.waitFor();
      }
    }
  }

  /** How many syncs of the Raft log the slow server has started. */
  private long slowSyncs() throws Exception {
    return Files.readAllLines(temp.resolve("syncs")).stream()
        .filter(line -> line.contains("/log_inprogress"))
        .count();
  }

  /** Delays the server's fsync calls until the returned strace process ends. */
  private Process slowDown(TestServer server) throws Exception {
    String calls = "fdatasync,fsync";
    Path said = temp.resolve("strace.err");
    ProcessBuilder strace =
        new ProcessBuilder(
            "strace",
            "-f",
            "-y",
            "-o",
            temp.resolve("syncs").toString(),
            "-e",
            "trace=" + calls,
            "-e",
            "inject=" + calls + ":delay_enter=" + EACH_WRITE.toNanos() / 1000,
            "-p",
            Long.toString(server.process().pid()));
    Process disk = strace.redirectError(said.toFile()).start();
    Await.until("its disk is slow", () -> Files.readString(said).contains("attached"));
    return disk;
  }
}
