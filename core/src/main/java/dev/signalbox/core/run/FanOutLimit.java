package dev.signalbox.core.run;

import dev.signalbox.core.job.FanOut;
import java.util.List;
import java.util.OptionalInt;

/**
 * Limits how many items of a loop run at once. The item tasks are adjacent in the run and start in
 * order: each one that ends admits the next.
 */
final class FanOutLimit {
  private FanOutLimit() {}

  /** Whether the item is beyond the limit, and must wait for an earlier item to end. */
  static boolean waits(Run run, int task) {
    int atMost = run.taskSpec(task).fanOut().atMost();
    if (atMost == 0 || task < atMost || !together(run, task, task - atMost)) {
      return false;
    }
    if (run.submission().origin().reuse() == null) {
      return true;
    }
    // A retry takes the limit off the items that have nothing to run.
    int ahead = 0;
    for (int other = task - 1;
        other >= 0 && ahead < atMost && together(run, task, other);
        other--) {
      ahead += run.taskSpec(other).fanOut().atMost() > 0 ? 1 : 0;
    }
    return ahead == atMost;
  }

  /**
   * The next loop item to start, now that the item {@code ended} has ended. Items that are running
   * or {@code expanding} nested jobs are passed over: they have started, although their state is
   * still WAITING.
   */
  static OptionalInt next(Run run, int ended, List<Integer> expanding) {
    if (run.taskSpec(ended).fanOut().atMost() == 0) {
      return OptionalInt.empty();
    }
    int next = ended + 1;
    while (next < run.tasks().size() && together(run, ended, next)) {
      if (run.task(next).state() == TaskState.WAITING
          && !run.taskSpec(next).standsForOthers()
          && run.taskSpec(next).fanOut().atMost() > 0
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
        && fanOut.of().equals(run.taskSpec(other).fanOut().of())
        && !fanOut.standsForOthers(run.taskSpec(task).name())
        && !fanOut.standsForOthers(run.taskSpec(other).name());
  }
}
