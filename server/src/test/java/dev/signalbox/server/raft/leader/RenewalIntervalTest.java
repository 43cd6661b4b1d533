package dev.signalbox.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenewalIntervalTest {
  private static State state(FeatureLevel level, int workers, long leaseMs) {
    State state = new State(level);
    for (int i = 0; i < workers; i++) {
      state.apply(1, 0, new QueueCommand.RegisterWorker(new WorkerId("w" + i), 1));
    }
    state.apply(2, 0, new QueueCommand.SetLease(leaseMs));
    return state;
  }

  @ParameterizedTest
  @CsvSource({
    "3, 30000, 500",
    "100, 30000, 500",
    "400, 30000, 2000",
    "1000, 30000, 5000",
    "3000, 300000, 5000",
    "1000, 12000, 2000",
    "1000, 2000, 500",
    "1000, 0, 500"
  })
  void growsWithTheWorkersUpToASixthOfTheLease(int workers, long leaseMs, long intervalMs) {
    assertThat(RenewalInterval.of(state(FeatureLevel.CURRENT, workers, leaseMs)))
        .hasMillis(intervalMs);
  }

  @Test
  void staysShortWhileTheLeaderMayBeOfAnEarlierRelease() {
    assertThat(RenewalInterval.of(state(FeatureLevel.L2, 1_000, 30_000))).hasMillis(500);
  }

  @Test
  void aWorkerGetsTasksUntilItsNextRenewalIsOverdue() {
    WorkerId worker = new WorkerId("w1");
    WorkerLeases leases = new WorkerLeases(Duration.ofSeconds(30).toNanos(), List.of(), 0);

    leases.renew(worker, true, 0, Duration.ofSeconds(5));

    assertThat(leases.working(Duration.ofMillis(7_500).toNanos())).containsExactly(worker);
    assertThat(leases.working(Duration.ofMillis(7_501).toNanos())).isEmpty();
  }
}
