package dev.signalbox.core.auth;

/**
 * A token bucket that holds {@link Rate#count} tokens. A call needs one token. A batch may take
 * more than there are, and later calls then wait until the debt is repaid.
 *
 * @param rate not unlimited
 * @param fullAtNs the monotonic time at which the bucket is full again
 */
public record TokenBucket(Rate rate, long fullAtNs) {
  public static TokenBucket full(Rate rate, long nowNs) {
    return new TokenBucket(rate, nowNs);
  }

  /** The time until there is a token; 0 if there is one. */
  public long waitNs(long nowNs) {
    return Math.max(0, fullAtNs - nowNs - (rate.count() - 1) * rate.intervalNs());
  }

  public TokenBucket take(int tokens, long nowNs) {
    // Bounded so that the arithmetic cannot overflow at the lowest rate.
    long costNs = Math.min(tokens, 100_000) * rate.intervalNs();
    long debtNs = Math.min(Math.max(0, fullAtNs - nowNs), Long.MAX_VALUE / 2);
    return new TokenBucket(rate, nowNs + debtNs + costNs);
  }

  /** A full bucket is the same as a new one, so it need not be stored. */
  public boolean isFull(long nowNs) {
    return fullAtNs - nowNs <= 0;
  }
}
