package dev.signalbox.server.raft.replica;

import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The clock for deleting old runs. Deletion is irreversible, so the wall clock is distrusted after
 * a jump of more than a day. Not thread-safe.
 *
 * <p>A jump across a restart may be downtime, and pauses deletion for an hour. A jump while the
 * server runs makes end times unreliable, and pauses it for the whole retention period. The time
 * before a first forward jump is still used, so that a server that runs for only minutes a week
 * also deletes old runs.
 */
public final class RetentionClock {
  private static final long JUMP_MS_MIN = Duration.ofDays(1).toMillis();
  private static final long DOUBT_MS = Duration.ofHours(1).toMillis();

  private final InstantSource wall;
  private final LongSupplier monotonicNs;
  private final long retentionMs;
  private Seen seen;
  private long seenNs;
  private boolean begun;
  private boolean jumpedBefore;

  /**
   * The clock state that is saved across restarts.
   *
   * @param doubtedUntilMs the wall time until which the wall clock is distrusted
   * @param lastMs the last wall clock reading
   */
  public record Seen(long doubtedUntilMs, long lastMs) {
    /** The initial state trusts the clock, because there are no old runs yet. */
    public static Seen first(long nowMs) {
      return new Seen(nowMs, nowMs);
    }

    /** Distrusts the clock for an hour, because the saved state is lost. */
    public static Seen lost(long nowMs) {
      return new Seen(nowMs + DOUBT_MS, nowMs);
    }
  }

  /** The monotonic clock must also advance while the machine is suspended. */
  public RetentionClock(
      InstantSource wall, LongSupplier monotonicNs, Duration retention, Seen seen) {
    this.wall = wall;
    this.monotonicNs = monotonicNs;
    this.retentionMs = retention.toMillis();
    this.seen = seen;
    seenNs = monotonicNs.getAsLong();
    // Only a jump while the previous process ran pauses deletion for longer than DOUBT_MS.
    jumpedBefore = seen.doubtedUntilMs - seen.lastMs > DOUBT_MS;
  }

  /**
   * Returns epoch milliseconds, or empty while the wall clock is distrusted. The call that detects
   * a first forward jump returns the time before the jump.
   */
  public OptionalLong millis() {
    long nowNs = monotonicNs.getAsLong();
    long nowMs = wall.millis();
    long expectedMs = seen.lastMs + (nowNs - seenNs) / 1_000_000;
    boolean jumped = Math.abs(nowMs - expectedMs) > JUMP_MS_MIN;
    long beforeMs = seen.lastMs;
    long doubtMs = begun ? Math.max(DOUBT_MS, retentionMs) : DOUBT_MS;
    seen = new Seen(jumped ? nowMs + doubtMs : seen.doubtedUntilMs, nowMs);
    seenNs = nowNs;
    begun = true;
    if (jumped) {
      // A reading between two jumps may be wrong too, so use only the one before the first jump.
      boolean first = !jumpedBefore;
      jumpedBefore = true;
      return first && nowMs > expectedMs ? OptionalLong.of(beforeMs) : OptionalLong.empty();
    }
    if (nowMs < seen.doubtedUntilMs) {
      return OptionalLong.empty();
    }
    jumpedBefore = false;
    return OptionalLong.of(nowMs);
  }

  public Seen seen() {
    return seen;
  }
}
