package dev.signalbox.armada;

import dev.signalbox.core.backoff.Backoff;
import java.util.Optional;

/**
 * What is due about the stream of one job set, and since when what is known may be old. Each time
 * all that was missed is read first; then it is watched. It has neither clock nor network: times
 * are given, in milliseconds, and so is chance, from 0 to 1.
 */
final class Subscription {
  /** What is to be done about the stream. */
  enum Step {
    NOTHING,
    /**
     * Read what was missed, from the cursor, and then watch: in place of a stream that is there.
     */
    OPEN,
    /** Let it fail: it does not answer. */
    GIVE_UP,
    /** Close it; the cursor stays. */
    PARK
  }

  /**
   * How patient it is.
   *
   * @param idleMs a stream is parked when nobody has asked for so long
   * @param silenceMs a stream that says nothing for so long, up to twice as long, is renewed: it
   *     has no heartbeat, and may be dead
   * @param retryMinMs the wait after the first failure; it doubles with each
   * @param holdMs how long a question waits while a history is read
   * @param freshMs what is missed for so short a time is as good as Armada's own view, which is
   *     late at times
   */
  record Patience(
      long idleMs, long silenceMs, long retryMinMs, long retryMaxMs, long holdMs, long freshMs) {
    static final Patience DEFAULT = new Patience(10 * 60_000, 60_000, 250, 30_000, 10_000, 5_000);
  }

  /**
   * Why what is known may be old.
   *
   * @param asOfMs when it was known to be right; 0 if the whole history was never known
   * @param brokenMs since when nothing comes in
   */
  record Stale(long asOfMs, long brokenMs, String why) {}

  private static final String NOT_ASKED = "the job set has not been requested recently";
  private static final String READING = "the job set's events are still being read";
  private static final String SILENT = "Armada is not responding";

  private final Patience patience;
  private volatile long askedMs;
  private volatile long knownMs;
  private volatile Optional<Stale> stale;

  // Guarded by this.
  private boolean open;
  private boolean reading;
  private long openedMs;

  /** When a silent stream is renewed, or given up. */
  private long dueMs;

  private long retryMs;
  private int failures;

  /**
   * @param knownMs when all was known to be right; 0 for a new job set
   */
  Subscription(Patience patience, long knownMs) {
    this.patience = patience;
    this.askedMs = -patience.idleMs;
    this.knownMs = knownMs;
    this.stale = Optional.of(new Stale(knownMs, knownMs, NOT_ASKED));
  }

  /**
   * Somebody wants to know.
   *
   * @return whether nobody did before
   */
  boolean asked(long nowMs) {
    boolean idle = !wanted(nowMs);
    askedMs = nowMs;
    return idle;
  }

  /** Whether somebody has asked lately. */
  boolean wanted(long nowMs) {
    return nowMs - askedMs < patience.idleMs;
  }

  /** Empty while all that Armada says comes in. */
  Optional<Stale> stale() {
    return stale;
  }

  /** When all was known to be right last; 0: never. */
  long knownMs() {
    return knownMs;
  }

  /** Whether what is known is as good as Armada's own answer. */
  boolean fresh(long nowMs) {
    // A clock that was set back proves nothing.
    return stale.isEmpty() || Math.abs(nowMs - stale.get().brokenMs) < patience.freshMs;
  }

  /** What is due now. */
  synchronized Step next(long nowMs) {
    // What was planned by a clock that has been set back since must not wait for that time.
    if (askedMs > nowMs) {
      askedMs = nowMs;
    }
    dueMs = Math.min(dueMs, nowMs + 2 * patience.silenceMs);
    retryMs = Math.min(retryMs, nowMs + patience.retryMaxMs);
    if (!open) {
      return wanted(nowMs) && nowMs >= retryMs ? Step.OPEN : Step.NOTHING;
    }
    if (!wanted(nowMs)) {
      return Step.PARK;
    }
    if (reading && stale.isEmpty() && nowMs - openedMs >= patience.freshMs) {
      outdated(openedMs, SILENT);
    }
    return nowMs < dueMs ? Step.NOTHING : reading ? Step.GIVE_UP : Step.OPEN;
  }

  /** What was missed is being read. What was fresh is called so for a moment longer. */
  synchronized void opened(long nowMs) {
    open = true;
    reading = true;
    openedMs = nowMs;
    dueMs = nowMs + patience.silenceMs;
    if (failures == 0) {
      because(READING);
    }
  }

  /** All is known that there was at a time, and what comes is watched. */
  synchronized void caughtUp(long asOfMs, long nowMs, double chance) {
    reading = false;
    knownMs = Math.min(nowMs, Math.max(knownMs, asOfMs));
    dueMs = nowMs + (long) (patience.silenceMs * (1 + chance));
    stale = Optional.empty();
  }

  /** Something came. */
  synchronized void heard(long nowMs) {
    dueMs = Math.max(dueMs, nowMs + patience.silenceMs);
    if (reading) {
      because(READING);
    } else {
      knownMs = nowMs;
      failures = 0;
    }
  }

  /** The cursor has advanced, so the back-off starts again even if the catch-up is unfinished. */
  synchronized void progressed() {
    failures = 0;
  }

  /** It is closed because nobody asks. */
  synchronized void parked(long nowMs) {
    open = false;
    failures = 0;
    outdated(nowMs, NOT_ASKED);
  }

  /** It has ended by itself. */
  synchronized void failed(long nowMs, String why, double chance) {
    open = false;
    // It was a good one, so this is a new trouble.
    failures = nowMs - openedMs > patience.retryMaxMs ? 1 : failures + 1;
    retryMs =
        nowMs + Backoff.delayMs(patience.retryMinMs, patience.retryMaxMs, failures - 1, chance);
    outdated(nowMs, why);
  }

  /** It is not opened, or not yet through. */
  synchronized void because(String why) {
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
