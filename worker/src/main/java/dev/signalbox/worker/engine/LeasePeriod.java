package dev.signalbox.worker.engine;

import java.util.function.LongSupplier;

/**
 * One uninterrupted period of a worker's lease. Once expired it cannot be renewed, because the
 * leader may have given its tasks to another worker. Thread-safe.
 */
public final class LeasePeriod {
  static final LeasePeriod ENDLESS = new LeasePeriod(() -> 0, Long.MAX_VALUE);

  private final LongSupplier clock;
  private long endNs;

  LeasePeriod(LongSupplier clock, long endNs) {
    this.clock = clock;
    this.endNs = endNs;
  }

  public synchronized boolean isOver() {
    return endNs != Long.MAX_VALUE && clock.getAsLong() - endNs >= 0;
  }

  /** Extends the lease, or returns false if it has expired. Renewals may arrive out of order. */
  synchronized boolean extend(long newEndNs) {
    if (isOver()) {
      return false;
    }
    endNs = endNs == Long.MAX_VALUE ? newEndNs : Math.max(endNs, newEndNs);
    return true;
  }
}
