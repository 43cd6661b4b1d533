package dev.signalbox.worker.supervisor;

import dev.signalbox.worker.posix.Timers;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The attempts whose latest status is unsent. Output updates are throttled. */
final class PendingStatuses {
  private static final long TELL_MS = 5;

  private final Timers timers;
  private final Set<SupervisedAttempt> unsent = new LinkedHashSet<>();

  PendingStatuses(Timers timers) {
    this.timers = timers;
  }

  @Nullable SupervisedAttempt next() {
    if (unsent.isEmpty()) {
      return null;
    }
    SupervisedAttempt attempt = unsent.iterator().next();
    unsent.remove(attempt);
    attempt.reportedNs = System.nanoTime();
    return attempt;
  }

  void tell(SupervisedAttempt attempt) {
    unsent.add(attempt);
  }

  /** Queues the status now, or after a short delay if one was just sent. */
  void tellSoon(SupervisedAttempt attempt) {
    long sinceMs = (System.nanoTime() - attempt.reportedNs) / 1_000_000;
    if (sinceMs >= TELL_MS) {
      tell(attempt);
    } else if (!attempt.statusDue) {
      attempt.statusDue = true;
      timers.after(
          TELL_MS - sinceMs,
          () -> {
            attempt.statusDue = false;
            if (!attempt.forgotten) {
              tell(attempt);
            }
          });
    }
  }

  void forget(SupervisedAttempt attempt) {
    attempt.forgotten = true;
    unsent.remove(attempt);
  }
}
