package dev.signalbox.core.run;

import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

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
      if (isUnstarted(run, next, expanding)) {
        return OptionalInt.of(next);
      }
      next++;
    }
    return OptionalInt.empty();
  }

  /** The items that {@code fail-fast} keeps from starting, now that the task has ended. */
  static List<Integer> stoppedBy(Run run, int ended, List<Integer> expanding) {
    if (run.task(ended).state() != TaskState.FAILED || !failsFast(run, ended)) {
      return List.of();
    }
    return IntStream.range(ended + 1, run.tasks().size())
        .takeWhile(item -> together(run, ended, item))
        .filter(item -> isUnstarted(run, item, expanding))
        .boxed()
        .toList();
  }

  /** An item has no trigger rule of its own, so only {@code fail-fast} skips it in this way. */
  static boolean wasStopped(Run run, int task) {
    return run.task(task).absorbsFailures()
        && failsFast(run, task)
        && !run.taskSpec(task).standsForOthers();
  }

  private static boolean failsFast(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    return spec.get(TaskOption.FAIL_FAST) && spec.fanOut().isOfItem();
  }

  private static boolean isUnstarted(Run run, int item, List<Integer> expanding) {
    return run.task(item).state() == TaskState.WAITING
        && !run.taskSpec(item).standsForOthers()
        && run.taskSpec(item).fanOut().atMost() > 0
        && !expanding.contains(item);
  }

  private static boolean together(Run run, int task, int other) {
    FanOut fanOut = run.taskSpec(task).fanOut();
    return !fanOut.isDue()
        && fanOut.of().equals(run.taskSpec(other).fanOut().of())
        && !fanOut.standsForOthers(run.taskSpec(task).name())
        && !fanOut.standsForOthers(run.taskSpec(other).name());
  }
}
