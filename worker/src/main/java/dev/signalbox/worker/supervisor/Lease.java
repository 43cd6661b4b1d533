package dev.signalbox.worker.supervisor;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Ends all attempts when the worker's lease expires, because the cluster may then reassign them.
 * This works even if the server, the network or the leader has failed.
 */
final class Lease {
  private static final long ENDLESS = Long.MAX_VALUE;

  /** The clock is polled at this interval, because timers stop while the machine is suspended. */
  private static final long LOOK_MS = 1_000;

  private final Timers timers;
  private final Runnable loseAll;
  private final LeaseEndRequests requests;
  private final LongSupplier clock;
  private final Set<AttemptKey> rejected = new HashSet<>();
  private long endNs = ENDLESS;
  private boolean watched;

  /** Starts without a deadline. The clock counts nanoseconds, also during a suspend. */
  Lease(Timers timers, Runnable loseAll, LongSupplier clock) {
    this.timers = timers;
    this.loseAll = loseAll;
    this.clock = clock;
    requests = new LeaseEndRequests(timers);
  }

  /** Extends the lease. If it has already expired, the current attempts are ended first. */
  void renew(Message.Renew renewal) {
    endIfOver();
    if (renewal.endNs() != 0) {
      endNs = renewal.endNs();
    } else {
      endNs = renewal.ms() == 0 ? ENDLESS : clock.getAsLong() + renewal.ms() * 1_000_000;
    }
    if (!watched) {
      watch();
    }
  }

  private void watch() {
    watched = !endIfOver() && endNs != ENDLESS;
    if (watched) {
      long leftMs = (endNs - clock.getAsLong()) / 1_000_000 + 1;
      timers.after(Math.min(leftMs, LOOK_MS), this::watch);
    }
  }

  /** Registers a request to send when the lease expires, or immediately if it has expired. */
  void atEnd(Message.AtLeaseEnd message) {
    requests.add(message);
    endIfOver();
  }

  /**
   * Whether the attempt's start request arrived after the lease expired, so another worker may have
   * the task. The rejection is remembered in case the request is repeated under a new lease.
   */
  boolean rejects(AttemptKey key) {
    if (isOver()) {
      rejected.add(key);
    }
    return rejected.contains(key);
  }

  void forget(AttemptKey key) {
    rejected.remove(key);
    requests.forget(key);
  }

  /** Whether containers may need stopping on lease expiry, even if no process is left. */
  boolean hasPendingRequests() {
    return requests.hasDue() || (endNs != ENDLESS && !requests.isEmpty());
  }

  boolean isOver() {
    return endNs != ENDLESS && clock.getAsLong() - endNs >= 0;
  }

  private boolean endIfOver() {
    boolean over = isOver();
    if (over) {
      loseAll.run();
      requests.send();
    }
    return over;
  }
}
