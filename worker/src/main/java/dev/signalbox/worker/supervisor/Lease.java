package dev.signalbox.worker.supervisor;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * How long attempts go on though no server says so again. Where a cluster gives them to another
 * worker after that, this holds whatever has died or is cut off: the server, its machine's network,
 * the leader.
 */
final class Lease {
  private static final long ENDLESS = Long.MAX_VALUE;

  /** Timers stand still while the machine sleeps, so the clock is looked at so often. */
  private static final long LOOK_MS = 1_000;

  private final Timers timers;
  private final Runnable loseAll;
  private final LeaseEndRequests requests;
  private final LongSupplier clock;
  private final Set<AttemptKey> refused = new HashSet<>();
  private long endNs = ENDLESS;
  private boolean watched;

  /**
   * @param loseAll ends all attempts as LOST
   * @param clock nanoseconds, of which none is left out while the machine sleeps
   */
  Lease(Timers timers, Runnable loseAll, LongSupplier clock) {
    this.timers = timers;
    this.loseAll = loseAll;
    this.clock = clock;
    requests = new LeaseEndRequests(timers);
  }

  /** A renewal that is read after the deadline is for later attempts only. */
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

  /** Says this to somebody else when it is over; at once if it is. */
  void atEnd(Message.AtLeaseEnd word) {
    requests.add(word);
    endIfOver();
  }

  /**
   * Whether an attempt must not start: its order was on its way for too long, and another worker
   * may have it by now. The order may come again when there is a new lease, and by then it is known
   * to be lost.
   */
  boolean refuses(AttemptKey key) {
    if (isOver()) {
      refused.add(key);
    }
    return refused.contains(key);
  }

  /** The attempt has ended: nothing need be said of it. */
  void forget(AttemptKey key) {
    refused.remove(key);
    requests.forget(key);
  }

  /** Whether somebody must be told when it is over, though no process is left. */
  boolean hasWords() {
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
