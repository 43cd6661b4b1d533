package dev.signalbox.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class LeaderClockTest {
  private long wallMs = 1_000_000;
  private long monotonicMs = 50;
  private final LeaderClock clock =
      new LeaderClock(() -> Instant.ofEpochMilli(wallMs), () -> monotonicMs * 1_000_000);

  @Test
  void detectsWallClockSteps() {
    wallMs += 3_600_000;
    monotonicMs += 10;
    assertThat(clock.millis()).isEqualTo(1_000_010);
    assertThat(clock.aheadMs()).isEqualTo(3_600_000 - 10);
    wallMs -= 7_200_000;
    assertThat(clock.millis()).isEqualTo(1_000_010);
  }

  @Test
  void newLeaderCountsTheTimeWithoutALeader() {
    clock.begin(900_000, 20_000);
    assertThat(clock.millis()).isEqualTo(980_000);
    assertThat(clock.aheadMs()).isEqualTo(20_000);
  }

  @Test
  void reelectedLeaderIgnoresWallClockSteps() {
    clock.begin(0, 0);
    wallMs += 3_600_000;
    monotonicMs += 5;
    clock.begin(1_000_000, 0);
    assertThat(clock.millis()).isEqualTo(1_000_005);
  }

  @Test
  void longPauseCountsAsOneHour() {
    wallMs += 16L * 24 * 3_600_000;
    clock.begin(1_000_000, 0);
    assertThat(clock.millis()).isEqualTo(1_000_000 + 3_600_000);
    assertThat(clock.aheadMs()).isEqualTo((16L * 24 - 1) * 3_600_000);
  }

  @Test
  void aNewLeaderNeverBeginsBeforeTheLastEntry() {
    clock.begin(5_000_000, 0);
    assertThat(clock.millis()).isEqualTo(5_000_000);
    assertThat(clock.aheadMs()).isEqualTo(-4_000_000);
  }
}
