package dev.signalbox.server.raft.log.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotTriggerTest {
  private static final long HALF_NS = SnapshotTrigger.APPLY_MAX_NS / 2;

  private final SnapshotTrigger trigger =
      new SnapshotTrigger(RatisConfig.Snapshots.DEFAULT, false, () -> 0);

  @Test
  void fewSmallEntriesThatAreSlowToApplyMakeASnapshotDue() {
    assertThat(trigger.applied(1, HALF_NS)).isFalse();
    assertThat(trigger.applied(1, HALF_NS)).isTrue();
  }

  @Test
  void timeCountsFromTheStateSnapshot() {
    assertThat(trigger.applied(1, 2 * HALF_NS)).isTrue();
    trigger.begin();
    assertThat(trigger.applied(1, HALF_NS)).isFalse();
    trigger.written();
    assertThat(trigger.applied(1, 0)).isFalse();
    assertThat(trigger.applied(1, HALF_NS)).isTrue();
  }
}
