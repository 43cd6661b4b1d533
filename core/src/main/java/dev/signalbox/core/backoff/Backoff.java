package dev.signalbox.core.backoff;

import java.util.function.DoubleSupplier;

/**
 * Exponential backoff with jitter. The limit starts at {@code firstMs} and doubles up to {@code
 * maxMs}. Each delay is between half of the limit and the limit, so callers that fail together do
 * not retry together. Not thread-safe.
 *
 * <p>Retries of users' tasks are stored decisions, and use {@code RetryPolicy} instead.
 */
public final class Backoff {
  private final long firstMs;
  private final long maxMs;
  private final DoubleSupplier random;
  private int retries;

  /** {@code random} supplies values from 0 to 1, and is usually {@code Math::random}. */
  public Backoff(long firstMs, long maxMs, DoubleSupplier random) {
    this.firstMs = firstMs;
    this.maxMs = maxMs;
    this.random = random;
  }

  /** The delay after this many earlier retries, for a caller that counts them itself. */
  public static long delayMs(long firstMs, long maxMs, int retries, double random) {
    double limitMs = Math.min((double) maxMs, Math.scalb((double) firstMs, retries));
    return (long) Math.ceil(limitMs * (1 + random) / 2);
  }

  public long nextMs() {
    return delayMs(firstMs, maxMs, isAtMax() ? retries : retries++, random.getAsDouble());
  }

  /** Whether the delays have stopped growing. */
  public boolean isAtMax() {
    return delayMs(firstMs, maxMs, retries, 1) == maxMs;
  }

  /** Starts again from the first delay, after a success. */
  public void reset() {
    retries = 0;
  }
}
