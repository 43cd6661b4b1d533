package dev.signalbox.server.raft.replica;

import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The time by which old runs are deleted, which cannot be undone. A wall clock that has moved by
 * more than a day may be wrong, or have been wrong. Between two servers a machine may have been
 * off, so it is not gone by for an hour. While a server ran nobody knows when its runs have ended,
 * so all are kept as long as new ones. What it said before a first jump ahead is past in any case:
 * so a server that runs for minutes a week deletes what is old, too. For one thread.
 */
public final class RetentionClock {
  private static final long JUMP_MS_MIN = Duration.ofDays(1).toMillis();
  private static final long DOUBT_MS = Duration.ofHours(1).toMillis();

  private final InstantSource wall;
  private final LongSupplier monotonicNs;
  private final long keptMs;
  private Seen seen;
  private long seenNs;
  private boolean begun;
  private boolean jumpedBefore;

  /**
   * What one server leaves to the next.
   *
   * @param doubtedUntilMs until when the wall clock is in doubt, by itself
   * @param lastMs what it said last
   */
  public record Seen(long doubtedUntilMs, long lastMs) {
    /** Where nothing is known there is nothing old either. */
    public static Seen first(long nowMs) {
      return new Seen(nowMs, nowMs);
    }

    /** What was known is lost. */
    public static Seen lost(long nowMs) {
      return new Seen(nowMs + DOUBT_MS, nowMs);
    }
  }

  /**
   * @param monotonicNs goes on while the machine sleeps
   * @param kept how long runs are kept
   */
  public RetentionClock(InstantSource wall, LongSupplier monotonicNs, Duration kept, Seen seen) {
    this.wall = wall;
    this.monotonicNs = monotonicNs;
    this.keptMs = kept.toMillis();
    this.seen = seen;
    seenNs = monotonicNs.getAsLong();
    // So long a doubt is of a clock that jumped while the last server ran.
    jumpedBefore = seen.doubtedUntilMs - seen.lastMs > DOUBT_MS;
  }

  /**
   * Milliseconds since 1970; empty while the wall clock is in doubt, but for the first time after a
   * jump ahead, which gives the time before it.
   */
  public OptionalLong millis() {
    long nowNs = monotonicNs.getAsLong();
    long nowMs = wall.millis();
    long expectedMs = seen.lastMs + (nowNs - seenNs) / 1_000_000;
    boolean jumped = Math.abs(nowMs - expectedMs) > JUMP_MS_MIN;
    long beforeMs = seen.lastMs;
    long doubtMs = begun ? Math.max(DOUBT_MS, keptMs) : DOUBT_MS;
    seen = new Seen(jumped ? nowMs + doubtMs : seen.doubtedUntilMs, nowMs);
    seenNs = nowNs;
    begun = true;
    if (jumped) {
      // After one wrong time another may follow: what was said in between is no time that is past.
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
