package dev.signalbox.server.raft.leader;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The clock for log entry timestamps. It starts at the wall time and advances monotonically, so
 * that a clock step or a suspend triggers no timeouts. The wall clock's offset is recorded
 * separately, for the times shown to users.
 */
public final class LeaderClock {
  /** The most downtime that this clock counts. A longer gap may be a wrong wall clock. */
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
   * Resumes from the last log entry. Only the first call in a process reads the wall clock, to
   * measure the downtime, capped at one hour.
   *
   * @param lastMs the time of the last entry, or 0 if there is none
   * @param aheadMs how far the wall clock was ahead at that entry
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
