package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.raft.log.Group.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandOverTest {
  private final HandOver.SlowDisk disk = new HandOver.SlowDisk();

  private boolean slow(long own, long other) {
    return disk.isSlow("m1", List.of(new Progress("m1", own, 0), new Progress("m2", other, 20)));
  }

  @Test
  void diskIsSlowAfterLaggingFollowersForTwoRounds() {
    assertThat(slow(5, 7)).as("they may be ahead for a moment").isFalse();
    assertThat(slow(7, 9)).isFalse();
    assertThat(slow(8, 9)).as("any disk stalls once").isFalse();
    assertThat(slow(8, 9)).isTrue();
    assertThat(slow(12, 9)).isFalse();
    assertThat(slow(7, 9)).as("it was well in between").isFalse();
    assertThat(slow(12, 9)).isFalse();
    assertThat(slow(12, 9)).as("the others are slower").isFalse();
  }

  @Test
  void slowDiskDetectionResetsWithoutFollowerProgress() {
    assertThat(slow(5, 7)).isFalse();
    assertThat(disk.isSlow("m1", List.of())).isFalse();
    assertThat(slow(6, 7)).isFalse();
  }
}
