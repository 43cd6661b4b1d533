package dev.signalbox.worker.engine.probe;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Outcome;
import java.util.Map;
import java.util.Optional;

/** Checks an external condition once. May block for a bounded time. */
@FunctionalInterface
interface ProbeCheck {
  /**
   * The result of one check.
   *
   * @param text a log message that stays the same until the condition changes
   * @param end the attempt's outcome; empty to keep waiting
   */
  record Seen(String text, Optional<Outcome> end) {
    static Seen notYet(String text) {
      return new Seen(text, Optional.empty());
    }

    /** The condition is met, and the task succeeds with these outputs. */
    static Seen there(String text, Map<String, String> values) {
      return new Seen(text, Optional.of(Outcome.exited(0).with(values)));
    }

    /** The condition can never be met, so the task fails. */
    static Seen never(String why) {
      return new Seen(why, Optional.of(Outcome.failed(ErrorCode.TASK_WAIT_INVALID, why)));
    }
  }

  Seen look() throws InterruptedException;
}
