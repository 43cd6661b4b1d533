package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader moves from the leader to a partitioned server, whose state is stale. */
@Tag("slow")
@Tag("machines")
class CutOffReadingTest {
  @TempDir Path temp;
  private Machines machines;
  private Machine leader;
  private Machine follower;

  @BeforeEach
  void start() throws Exception {
    machines = Machines.create(temp, temp.resolve("project"));
    machines.startCluster("--queues.default.concurrency=1");
    int index = machines.leaderIndex();
    leader = machines.servers().get(index);
    follower = machines.servers().get((index + 1) % 3);
  }

  @AfterEach
  void stop() {
    if (machines != null) {
      machines.close();
    }
  }

  private String submit() throws Exception {
    return machines
        .cli(leader)
        .succeeds("submit", "--runs-on", leader.toString(), "--", "sleep", "600")
        .strip();
  }

  @Test
  void aRunningRunIsNotPendingAgain() throws Exception {
    String first = submit();
    FetchRequest queued = FetchRequest.newBuilder().setToken(submit()).build();
    assertThat(follower.api().fetch(queued).getJobStatus().getCode())
        .isEqualTo(JobStatus.Code.PENDING);
    machines.isolate(follower);
    machines.cli(leader).succeeds("cancel", first);
    Await.until(
        "the second run starts",
        () -> leader.api().fetch(queued).getJobStatus().getCode() == JobStatus.Code.RUNNING);

    FetchRequest running =
        FetchRequest.newBuilder().setToken(leader.api().fetch(queued).getToken()).build();
    assertThatThrownBy(() -> follower.api().fetch(running)).hasMessageContaining("SB-NODE-503");
  }

  @Test
  void notFoundIsMarkedAsStale() throws Exception {
    machines.isolate(follower);
    submit();
    assertThat(machines.cli(follower).fails("status", "r1")).contains("SB-RUN-404", "may be stale");
  }
}
