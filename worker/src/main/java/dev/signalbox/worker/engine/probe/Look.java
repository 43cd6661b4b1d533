package dev.signalbox.worker.engine.probe;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Outcome;
import java.util.Map;
import java.util.Optional;

/** One way to look at the world. Takes a while, but not for ever. */
@FunctionalInterface
interface Look {
  /**
   * What a look has seen.
   *
   * @param text for the log; the same for as long as nothing has changed
   * @param end of the attempt; empty if it waits on
   */
  record Seen(String text, Optional<Outcome> end) {
    static Seen notYet(String text) {
      return new Seen(text, Optional.empty());
    }

    /** The wait is over, and hands on these values. */
    static Seen there(String text, Map<String, String> values) {
      return new Seen(text, Optional.of(Outcome.exited(0).with(values)));
    }

    /** It can never be seen. */
    static Seen never(String why) {
      return new Seen(why, Optional.of(Outcome.failed(ErrorCode.TASK_WAIT_INVALID, why)));
    }
  }

  Seen look() throws InterruptedException;
}
