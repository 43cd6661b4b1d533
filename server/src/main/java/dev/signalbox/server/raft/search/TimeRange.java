package dev.signalbox.server.raft.search;

/** Wall times from {@code fromMs}, inclusive, to {@code beforeMs}, exclusive. */
public record TimeRange(long fromMs, long beforeMs) {
  public static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

  public boolean contains(long ms) {
    return ms >= fromMs && ms < beforeMs;
  }

  /** Whether this range overlaps {@code [minMs, maxMs]}. */
  public boolean overlaps(long minMs, long maxMs) {
    return maxMs >= fromMs && minMs < beforeMs && fromMs < beforeMs;
  }

  public TimeRange notBefore(long ms) {
    return new TimeRange(Math.max(fromMs, ms), beforeMs);
  }
}
