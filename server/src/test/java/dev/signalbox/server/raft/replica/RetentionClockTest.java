package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.raft.replica.RetentionClock.Seen;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RetentionClockTest {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();
  private static final Duration KEPT = Duration.ofDays(15);

  private long monotonicMs = 5_000;
  private long wallMs = 1_700_000_000_000L;

  private RetentionClock clock(Seen seen) {
    return new RetentionClock(
        () -> Instant.ofEpochMilli(wallMs), () -> monotonicMs * 1_000_000, KEPT, seen);
  }

  private void pass(long ms) {
    monotonicMs += ms;
    wallMs += ms;
  }

  @Test
  void steadyClockIsTrustedImmediately() {
    RetentionClock clock = clock(Seen.first(wallMs));
    assertThat(clock.millis()).hasValue(wallMs);
    pass(40 * DAY_MS);
    assertThat(clock.millis()).hasValue(wallMs);
    pass(DAY_MS);
    assertThat(clock(clock.seen()).millis()).as("the next server").hasValue(wallMs);
  }

  @Test
  void temporarilyWrongClockDeletesNoRecentRuns() {
    RetentionClock clock = clock(Seen.first(wallMs));
    long beforeMs = wallMs;
    assertThat(clock.millis()).hasValue(beforeMs);
    wallMs += 16 * DAY_MS;
    assertThat(clock.millis()).hasValue(beforeMs);
    for (long jump : new long[] {0, -16 * DAY_MS}) {
      wallMs += jump;
      assertThat(clock.millis()).isEmpty();
      pass(HOUR_MS);
      assertThat(clock.millis()).isEmpty();
    }
    pass(KEPT.toMillis() - HOUR_MS);
    assertThat(clock.millis()).hasValue(wallMs);
  }

  /** Simulates a machine without a battery-backed clock. */
  @Test
  void lateClockSyncDoesNotShortenRetention() {
    RetentionClock clock = clock(Seen.first(wallMs));
    clock.millis();
    long endedMs = wallMs;
    wallMs += 365 * DAY_MS;
    assertThat(clock.millis()).hasValue(endedMs);
    pass(14 * DAY_MS);
    assertThat(clock.millis()).isEmpty();
    pass(DAY_MS);
    assertThat(clock.millis()).hasValue(wallMs);
  }

  @Test
  void aClockThatIsWrongTwiceInARowDeletesNothingThatIsNotOld() {
    RetentionClock clock = clock(Seen.first(wallMs));
    long beforeMs = wallMs;
    wallMs += 16 * DAY_MS;
    assertThat(clock.millis()).hasValue(beforeMs);
    wallMs += 16 * DAY_MS;
    assertThat(clock.millis()).isEmpty();
  }

  @Test
  void aClockThatIsWrongTwiceDeletesNothingThatIsNotOldWhenAServerStartsInBetween() {
    RetentionClock clock = clock(Seen.first(wallMs));
    clock.millis();
    wallMs += 16 * DAY_MS;
    clock.millis();
    RetentionClock next = clock(clock.seen());
    assertThat(next.millis()).isEmpty();
    wallMs += 16 * DAY_MS;
    assertThat(next.millis()).isEmpty();
  }

  @Test
  void serversThatStartWithAWrongClockDeleteNothingThatIsNotOldEither() {
    Seen seen = Seen.first(wallMs);
    long beforeMs = wallMs;
    wallMs += 16 * DAY_MS;
    for (int server = 0; server < 6; server++) {
      RetentionClock clock = clock(seen);
      assertThat(clock.millis().orElse(beforeMs)).isEqualTo(beforeMs);
      pass(HOUR_MS / 6);
      seen = clock.seen();
    }
    assertThat(clock(seen).millis()).hasValue(wallMs);
  }

  @Test
  void aServerThatRunsForMinutesAWeekDeletesWhatWasOldTheWeekBefore() {
    Seen seen = Seen.first(wallMs);
    for (int week = 0; week < 5; week++) {
      long beforeMs = wallMs;
      wallMs += 7 * DAY_MS;
      RetentionClock clock = clock(seen);
      assertThat(clock.millis()).hasValue(beforeMs);
      pass(HOUR_MS / 30);
      assertThat(clock.millis()).isEmpty();
      seen = clock.seen();
    }
  }
}
