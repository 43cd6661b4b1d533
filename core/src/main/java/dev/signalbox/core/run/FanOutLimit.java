package dev.signalbox.core.run;

import dev.signalbox.core.job.FanOut;
import java.util.List;
import java.util.OptionalInt;

/**
 * Lets tasks that were made of one begin in their order, at most so many at a time. They stand side
 * by side in the run: the first ones begin, and each that ends lets the next one in.
 */
final class FanOutLimit {
  private FanOutLimit() {}

  /** Whether the task waits until another one lets it in. */
  static boolean waits(Run run, int task) {
    int atMost = run.taskSpec(task).fanOut().atMost();
    return atMost > 0 && task >= atMost && together(run, task, task - atMost);
  }

  /**
   * The task that may begin because this one has ended. Nested jobs wait while they run, and while
   * they are {@code expanding}.
   */
  static OptionalInt next(Run run, int ended, List<Integer> expanding) {
    if (run.taskSpec(ended).fanOut().atMost() == 0) {
      return OptionalInt.empty();
    }
    int next = ended + 1;
    while (next < run.tasks().size() && together(run, ended, next)) {
      if (run.task(next).state() == TaskState.WAITING
          && !run.taskSpec(next).standsForOthers()
          && !expanding.contains(next)) {
        return OptionalInt.of(next);
      }
      next++;
    }
    return OptionalInt.empty();
  }

  private static boolean together(Run run, int task, int other) {
    FanOut fanOut = run.taskSpec(task).fanOut();
    return !fanOut.isDue()
        && fanOut.equals(run.taskSpec(other).fanOut())
        && !fanOut.standsForOthers(run.taskSpec(task).name())
        && !fanOut.standsForOthers(run.taskSpec(other).name());
  }
}
