package dev.signalbox.server.raft.search;

/** Wall times from {@code fromMs}, inclusive, to {@code beforeMs}, exclusive. */
public record TimeRange(long fromMs, long beforeMs) {
  public static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

  public boolean contains(long ms) {
    return ms >= fromMs && ms < beforeMs;
  }

  /** Whether the range has any time between the two, which are both inclusive. */
  public boolean overlaps(long minMs, long maxMs) {
    return maxMs >= fromMs && minMs < beforeMs && fromMs < beforeMs;
  }

  /** The part that is not before the time. */
  public TimeRange notBefore(long ms) {
    return new TimeRange(Math.max(fromMs, ms), beforeMs);
  }
}
