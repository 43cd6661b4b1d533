package dev.signalbox.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Uses a lease of 10 s, to which the leader adds a grace period of 2 s. */
class WorkerLeasesTest {
  private static final WorkerId WORKER = new WorkerId("w1");

  private final WorkerLeases leases = new WorkerLeases(s(10), List.of(WORKER), 0);

  private static long s(double seconds) {
    return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void workerThatReturnsWithinItsLeaseKeepsItsAttempts() {
    leases.renew(WORKER, true, s(1));
    assertThat(leases.over(s(11))).isEmpty();
    leases.renew(WORKER, true, s(11));
    assertThat(leases.over(s(21))).isEmpty();
  }

  @Test
  void attemptsAreReassignedOnlyAfterTheLeaseHasExpiredOnTheWorker() {
    leases.renew(WORKER, true, s(1));
    assertThat(leases.over(s(13))).isEmpty();
    assertThat(leases.over(s(13.1))).containsExactly(WORKER);
    assertThat(leases.over(s(30))).as("told once").isEmpty();
  }

  @Test
  void newLeaderWaitsForThePreviousLeadersLeases() {
    assertThat(leases.over(s(12))).isEmpty();
    assertThat(leases.over(s(12.1))).containsExactly(WORKER);
  }

  @Test
  void unresponsiveWorkerGetsNoNewTasks() {
    assertThat(leases.working(0)).as("this leader has not heard of it").isEmpty();
    leases.renew(WORKER, true, s(1));
    assertThat(leases.working(s(4))).containsExactly(WORKER);
    assertThat(leases.working(s(4.1))).isEmpty();
  }

  @Test
  void workerWithAFullDiskKeepsItsLeaseButGetsNoNewTasks() {
    leases.renew(WORKER, false, s(1));
    assertThat(leases.working(s(1))).isEmpty();
    assertThat(leases.over(s(13))).isEmpty();
    leases.renew(WORKER, true, s(2));
    assertThat(leases.working(s(2))).containsExactly(WORKER);
  }
}
