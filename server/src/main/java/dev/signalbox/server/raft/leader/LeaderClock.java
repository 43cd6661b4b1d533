package dev.signalbox.server.raft.leader;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The time that a leader puts into entries. It begins with the wall clock's and goes on by the
 * monotonic one, so that a clock that is set, or a machine that slept, times nothing out. How far
 * the wall clock is from it is told apart, for the times that people see.
 */
public final class LeaderClock {
  /** Nobody can tell a longer pause from a wrong clock. */
  private static final long PAUSE_MS_MAX = 3_600_000;

  private final InstantSource wall;
  private final LongSupplier monotonicNs;
  private long sinceNs;
  private long beganMs;
  private boolean begun;

  public LeaderClock(InstantSource wall, LongSupplier monotonicNs) {
    this.wall = wall;
    this.monotonicNs = monotonicNs;
    sinceNs = monotonicNs.getAsLong();
    beganMs = wall.millis();
  }

  /**
   * Goes on from the last entry. The first time in a process only the wall clock can tell how long
   * ago that was, and is believed for an hour of it; whatever it says later is not.
   *
   * @param lastMs the time of the last entry, 0 if there is none
   * @param aheadMs how far the wall clock was ahead of it then
   */
  public synchronized void begin(long lastMs, long aheadMs) {
    long nowMs = begun ? millis() : wall.millis() - aheadMs;
    if (!begun && lastMs > 0) {
      nowMs = Math.min(nowMs, lastMs + PAUSE_MS_MAX);
    }
    begun = true;
    sinceNs = monotonicNs.getAsLong();
    beganMs = Math.max(lastMs, nowMs);
  }

  /** Milliseconds since 1970; never less than before. */
  public synchronized long millis() {
    return beganMs + (monotonicNs.getAsLong() - sinceNs) / 1_000_000;
  }

  /** How far the wall clock is ahead of this one now; negative if it is behind. */
  public synchronized long aheadMs() {
    return wall.millis() - millis();
  }
}
