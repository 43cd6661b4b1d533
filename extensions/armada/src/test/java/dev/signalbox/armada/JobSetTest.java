package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class JobSetTest {
  private static final JobId ID = JobId.of("a");

  private final JobSet set =
      new JobSet(
          new JobSet.Key("etl", "nightly"),
          new Subscription(Fixture.TIMEOUTS, 0),
          new AtomicLong(),
          0);

  private void applyFromPeer(JobState state, State coarse, int seconds) {
    set.applyFromPeer(ID, new Job(state, coarse, seconds, 0, "", 0), 0);
  }

  /**
   * Armada's scheduler and executor stamp events with different clocks, so a later update can have
   * an earlier timestamp. The order of arrival must decide.
   */
  @Test
  void laterPeerUpdateWinsRegardlessOfTimestamp() {
    applyFromPeer(JobState.RUNNING, State.RUNNING, 100);
    applyFromPeer(JobState.SUCCEEDED, State.SUCCEEDED, 97);
    assertThat(set.job(ID)).get().extracting(Job::state).isEqualTo(JobState.SUCCEEDED);
    applyFromPeer(JobState.RUNNING, State.RUNNING, 200);
    assertThat(set.job(ID)).get().extracting(Job::state).isEqualTo(JobState.SUCCEEDED);
  }

  @Test
  void terminalStateFromAStatusResponseIsKept() {
    set.submitted(ID, 0, 0);
    set.answered(ID, JobState.SUCCEEDED, 0);
    assertThat(set.job(ID)).get().extracting(Job::state).isEqualTo(JobState.SUCCEEDED);
    assertThat(set.live()).isZero();
  }
}
