package dev.signalbox.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseLengthTest {
  private static final Duration SHORT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(60);

  private static State withTwoWorkers(FeatureLevel level) {
    State state = new State(level);
    state.apply(1, 0, new QueueCommand.RegisterWorker(new WorkerId("a"), 1));
    state.apply(2, 0, new QueueCommand.RegisterWorker(new WorkerId("b"), 1));
    return state;
  }

  private static State recorded(Duration lease) {
    State state = withTwoWorkers(FeatureLevel.CURRENT);
    state.apply(3, 0, new LeaseLength(state, lease, 0).due(0).orElseThrow());
    return state;
  }

  private static long s(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void aLeaderWithAShorterLeaseWaitsForTheLongerOneBeforeIt() {
    LeaseLength length = new LeaseLength(recorded(LONG), SHORT, 0);
    assertThat(length.granted()).isEqualTo(SHORT);
    assertThat(length.inheritedMayLast(s(67))).isTrue();
    assertThat(length.due(s(67))).as("the next leader must wait as long").isEmpty();
    assertThat(length.inheritedMayLast(s(68))).isFalse();
    assertThat(length.due(s(68))).contains(new QueueCommand.SetLease(SHORT.toMillis()));
  }

  @Test
  void aLongerLeaseIsGrantedOnlyAfterItIsRecorded() {
    State state = recorded(SHORT);
    LeaseLength length = new LeaseLength(state, LONG, 0);
    assertThat(length.granted()).isEqualTo(SHORT);
    state.apply(4, 0, length.due(0).orElseThrow());
    assertThat(length.granted()).isEqualTo(LONG);
    assertThat(length.due(0)).isEmpty();
  }

  @Test
  void nothingIsRecordedBeforeAnUpgradeIsFinalized() {
    LeaseLength length = new LeaseLength(withTwoWorkers(FeatureLevel.L2), LONG, 0);
    assertThat(length.due(s(100))).isEmpty();
    assertThat(length.granted()).isEqualTo(LONG);
  }
}
