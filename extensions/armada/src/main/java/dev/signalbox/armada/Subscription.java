package dev.signalbox.armada;

import dev.signalbox.core.backoff.Backoff;
import java.util.Optional;

/**
 * The state machine of one job set's event stream, which also tracks staleness. Each stream first
 * catches up on missed events, and then watches. Callers supply the time in milliseconds, and
 * random numbers from 0 to 1.
 */
final class Subscription {
  /** The next action to take on the event stream. */
  enum Step {
    NOTHING,
    /** Open or replace the stream: catch up from the cursor, then watch. */
    OPEN,
    /** Fail the unresponsive stream. */
    GIVE_UP,
    /** Close the idle stream, but keep the cursor. */
    PARK
  }

  /**
   * The timeouts of a subscription.
   *
   * @param idleMs the stream is closed after this long without a query
   * @param silenceMs a silent stream is reopened after one to two times this, because it has no
   *     heartbeat and may be dead
   * @param retryMinMs the delay after the first failure; doubles with each failure
   * @param holdMs how long a query waits for a catch-up
   * @param freshMs how long the cache stays fresh after its stream breaks; Armada's own view can
   *     lag too
   */
  record Timeouts(
      long idleMs, long silenceMs, long retryMinMs, long retryMaxMs, long holdMs, long freshMs) {
    static final Timeouts DEFAULT = new Timeouts(10 * 60_000, 60_000, 250, 30_000, 10_000, 5_000);
  }

  /**
   * Why the cached state may be outdated.
   *
   * @param asOfMs when it was last known to be current; 0 if it never caught up
   * @param brokenMs when events stopped arriving
   */
  record Stale(long asOfMs, long brokenMs, String why) {}

  private static final String NOT_ASKED = "the job set has not been requested recently";
  private static final String READING = "the job set's events are still being read";
  private static final String SILENT = "Armada is not responding";

  private final Timeouts timeouts;
  private volatile long askedMs;
  private volatile long knownMs;
  private volatile Optional<Stale> stale;

  // Guarded by this.
  private boolean open;
  private boolean reading;
  private long openedMs;

  /** When a stream without messages is reopened, or treated as failed. */
  private long dueMs;

  private long retryMs;
  private int failures;

  /** {@code knownMs} is when the job set was last known to be current, or 0 if it is new. */
  Subscription(Timeouts timeouts, long knownMs) {
    this.timeouts = timeouts;
    this.askedMs = -timeouts.idleMs;
    this.knownMs = knownMs;
    this.stale = Optional.of(new Stale(knownMs, knownMs, NOT_ASKED));
  }

  /** Records a query, and returns whether the subscription was idle. */
  boolean asked(long nowMs) {
    boolean idle = !wanted(nowMs);
    askedMs = nowMs;
    return idle;
  }

  /** Whether the job set was queried recently. */
  boolean wanted(long nowMs) {
    return nowMs - askedMs < timeouts.idleMs;
  }

  /** Empty while the stream is healthy and caught up. */
  Optional<Stale> stale() {
    return stale;
  }

  /** When the job set was last known to be current; 0 if never. */
  long knownMs() {
    return knownMs;
  }

  /** Whether the cache is recent enough to answer in place of Armada. */
  boolean fresh(long nowMs) {
    // Use abs, so that setting the clock back does not make old data fresh.
    return stale.isEmpty() || Math.abs(nowMs - stale.get().brokenMs) < timeouts.freshMs;
  }

  synchronized Step next(long nowMs) {
    // Clamp the deadlines, in case the clock was set back.
    if (askedMs > nowMs) {
      askedMs = nowMs;
    }
    dueMs = Math.min(dueMs, nowMs + 2 * timeouts.silenceMs);
    retryMs = Math.min(retryMs, nowMs + timeouts.retryMaxMs);
    if (!open) {
      return wanted(nowMs) && nowMs >= retryMs ? Step.OPEN : Step.NOTHING;
    }
    if (!wanted(nowMs)) {
      return Step.PARK;
    }
    if (reading && stale.isEmpty() && nowMs - openedMs >= timeouts.freshMs) {
      outdated(openedMs, SILENT);
    }
    return nowMs < dueMs ? Step.NOTHING : reading ? Step.GIVE_UP : Step.OPEN;
  }

  /** An up-to-date cache becomes stale only if catching up takes longer than {@code freshMs}. */
  synchronized void opened(long nowMs) {
    open = true;
    reading = true;
    openedMs = nowMs;
    dueMs = nowMs + timeouts.silenceMs;
    if (failures == 0) {
      setStaleReason(READING);
    }
  }

  /** Records that all events up to {@code asOfMs} were read, and watching begins. */
  synchronized void caughtUp(long asOfMs, long nowMs, double chance) {
    reading = false;
    knownMs = Math.min(nowMs, Math.max(knownMs, asOfMs));
    dueMs = nowMs + (long) (timeouts.silenceMs * (1 + chance));
    stale = Optional.empty();
  }

  synchronized void onReceived(long nowMs) {
    dueMs = Math.max(dueMs, nowMs + timeouts.silenceMs);
    if (reading) {
      setStaleReason(READING);
    } else {
      knownMs = nowMs;
      failures = 0;
    }
  }

  /** Resets the retry backoff, because the stream has delivered a new event. */
  synchronized void progressed() {
    failures = 0;
  }

  /** Records that the stream was closed for lack of queries. */
  synchronized void parked(long nowMs) {
    open = false;
    failures = 0;
    outdated(nowMs, NOT_ASKED);
  }

  /** Records that the stream ended unexpectedly, and schedules a retry. */
  synchronized void failed(long nowMs, String why, double chance) {
    open = false;
    // A long-lived stream resets the backoff.
    failures = nowMs - openedMs > timeouts.retryMaxMs ? 1 : failures + 1;
    retryMs =
        nowMs + Backoff.delayMs(timeouts.retryMinMs, timeouts.retryMaxMs, failures - 1, chance);
    outdated(nowMs, why);
  }

  /** Updates the reason for staleness while the stream is closed or catching up. */
  synchronized void setStaleReason(String why) {
    if (stale.isPresent() && !stale.get().why.equals(why)) {
      outdated(0, why);
    }
  }

  private void outdated(long brokenMs, String why) {
    stale =
        Optional.of(
            stale
                .map(old -> new Stale(old.asOfMs, old.brokenMs, why))
                .orElseGet(() -> new Stale(knownMs, brokenMs, why)));
  }
}
