package dev.signalbox.core.run;

import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** How a task's dependencies have ended, as its trigger rules see them. */
public final class Upstream {
  enum Result {
    PENDING,
    SUCCEEDED,
    FAILED,
    /** An optional task has failed. */
    TOLERATED,
    /** Skipped because of a failure. */
    BLOCKED,
    SKIPPED
  }

  private Upstream() {}

  /** The results that occur among the named tasks. A loop counts as its items. */
  static Set<Result> results(Run run, List<String> names) {
    Set<Result> results = EnumSet.noneOf(Result.class);
    withItems(run, names).forEach(task -> results.add(result(run, task)));
    return results;
  }

  static IntStream withItems(Run run, List<String> names) {
    return names.stream()
        .flatMap(
            name -> {
              TaskSpec task = run.taskSpec(run.spec().indexOf(name));
              return isLoop(task) && !task.needs().isEmpty()
                  ? task.needs().stream()
                  : Stream.of(name);
            })
        .mapToInt(run.spec()::indexOf);
  }

  static Result result(Run run, int task) {
    if (FanOutLimit.wasStopped(run, task)) {
      return run.taskSpec(task).get(TaskOption.OPTIONAL) ? Result.TOLERATED : Result.BLOCKED;
    }
    return switch (run.task(task).state()) {
      case WAITING, READY, RUNNING -> Result.PENDING;
      case SUCCEEDED -> Result.SUCCEEDED;
      case FAILED, CANCELLED -> isTolerated(run, task) ? Result.TOLERATED : Result.FAILED;
      case SKIPPED ->
          passesFailures(run, task) && failure(run, task).isPresent()
              ? Result.BLOCKED
              : Result.SKIPPED;
    };
  }

  public static boolean isBlocked(Run run, int task) {
    return result(run, task) == Result.BLOCKED;
  }

  /** Whether a failure has kept a task from running that is neither optional nor recoverable. */
  static boolean blocksRequiredTask(Run run) {
    return IntStream.range(0, run.tasks().size())
        .filter(task -> run.task(task).state() == TaskState.SKIPPED)
        .filter(
            task ->
                IntStream.iterate(task, at -> at >= 0, run::enclosing)
                    .mapToObj(run::taskSpec)
                    .noneMatch(
                        each -> each.get(TaskOption.OPTIONAL) || each.get(TaskOption.RECOVERABLE)))
        .anyMatch(task -> isBlocked(run, task));
  }

  /** Whether this is the task that represents all items of an expanded loop. */
  static boolean isLoop(TaskSpec task) {
    return task.fanOut().standsForOthers(task.name()) && !task.isRound();
  }

  /**
   * Whether the loop's items can skip themselves (by exit code or timeout), and one was skipped.
   * The ability is checked on the first item, because the task that represents an expanded loop no
   * longer has the items' action.
   */
  static boolean hasSkippedItem(Run run, TaskSpec loop) {
    return loop.needs().stream()
            .limit(1)
            .anyMatch(item -> run.taskSpec(run.spec().indexOf(item)).maySkipItself())
        && results(run, loop.needs()).contains(Result.SKIPPED);
  }

  static boolean isTolerated(Run run, int task) {
    return run.task(task).state() == TaskState.FAILED
        && run.taskSpec(task).get(TaskOption.OPTIONAL);
  }

  /** The failed task that this one depends on, directly or through skipped tasks. */
  public static Optional<String> failure(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    Deque<String> open = new ArrayDeque<>(spec.needs());
    TreeSet<String> seen = new TreeSet<>(open);
    while (!open.isEmpty()) {
      String name = open.remove();
      int need = run.spec().indexOf(name);
      TaskState state = run.task(need).state();
      // Failures of optional tasks are ignored, except when "task" is a loop and the failed task is
      // one of its own items.
      boolean isItem = run.taskSpec(need).fanOut().of().equals(spec.name());
      if (state.failure() && (isItem || !isTolerated(run, need))) {
        return Optional.of(name);
      }
      if (state == TaskState.SKIPPED && passesFailures(run, need)) {
        run.taskSpec(need).needs().stream().filter(seen::add).forEach(open::add);
      }
    }
    return Optional.empty();
  }

  /** Whether a failure upstream of a skipped task also counts for the tasks after it. */
  static boolean passesFailures(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.maySkipItself()
        && (run.task(task).last().isPresent() || Reuse.resultOf(run, task).isPresent())) {
      return false;
    }
    return !run.task(task).absorbsFailures();
  }

  /** The results may contain PENDING only if {@code rule.startsEarly()}. */
  static boolean satisfies(TriggerRule rule, Set<Result> results) {
    boolean blocks = results.contains(Result.FAILED) || results.contains(Result.BLOCKED);
    boolean succeeded = results.contains(Result.SUCCEEDED);
    boolean skipped = results.contains(Result.SKIPPED);
    boolean tolerated = results.contains(Result.TOLERATED);
    return switch (rule) {
      case ALL_DONE, ALWAYS -> true;
      case ALL_SUCCEEDED -> !blocks && !skipped;
      case ALL_FAILED -> !succeeded && !skipped;
      case ALL_SKIPPED -> skipped && results.size() == 1;
      case NONE_FAILED -> !blocks;
      case NONE_SKIPPED -> !skipped;
      case ANY_FAILED, FIRST_FAILED -> blocks || tolerated;
      case ANY_SUCCEEDED, FIRST_SUCCEEDED -> succeeded;
      case FIRST_DONE -> succeeded || tolerated || results.contains(Result.FAILED);
    };
  }
}
