package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Stops the tasks downstream of a loop or nested job in which an approval was not granted. */
public final class Rejections {
  private Rejections() {}

  /** Whether the task is an approval, or would get one when it is expanded. */
  public static boolean isOrContainsApproval(TaskSpec task, JobLookup jobs) {
    return isOrContainsApproval(task, jobs, new TreeSet<>());
  }

  private static boolean isOrContainsApproval(TaskSpec task, JobLookup jobs, Set<String> seen) {
    if (task.callsInlineJob()) {
      return task.inlineJob().stream()
          .flatMap(job -> job.tasks().stream())
          .anyMatch(inner -> isOrContainsApproval(inner, jobs, seen));
    }
    return task.isApproval()
        || (task.action() instanceof Action.NestedJob nested
            && !nested.begun()
            && seen.add(nested.name())
            && jobs.called(nested.name()).stream()
                .flatMap(job -> job.spec().tasks().stream())
                .anyMatch(inner -> isOrContainsApproval(inner, jobs, seen)));
  }

  /**
   * Returns the approval task inside a loop or nested job that was not granted, and so makes the
   * whole group end as skipped. Empty if the group has failed and is not optional, because that
   * failure stops later tasks anyway.
   *
   * @param group the task index of the loop or nested job; its tasks have all ended, or one has
   *     failed
   */
  static Optional<String> stopping(Run run, int group) {
    TaskSpec spec = run.taskSpec(group);
    if (!spec.standsForOthers()
        || run.stopped(group)
        || (!spec.get(TaskOption.OPTIONAL) && Upstream.failure(run, group).isPresent())) {
      return Optional.empty();
    }
    return missingIn(run, group);
  }

  /** Finds an ungranted approval, walking back from the last tasks through unsuccessful ones. */
  private static Optional<String> missingIn(Run run, int group) {
    List<Integer> parts = run.spec().tasks().needs(group);
    BitSet inside = new BitSet();
    parts.forEach(inside::set);
    Deque<Integer> open = new ArrayDeque<>();
    for (int part : parts) {
      if (run.spec().tasks().dependents(part).stream().noneMatch(inside::get)
          || run.task(part).state().failure()) {
        open.add(part);
      }
    }
    while (!open.isEmpty()) {
      int task = open.remove();
      if (!inside.get(task) || run.task(task).state() == TaskState.SUCCEEDED) {
        continue;
      }
      inside.clear(task);
      Optional<String> found =
          run.taskSpec(task).standsForOthers()
              ? missingIn(run, task)
              : Optional.of(run.taskSpec(task).name()).filter(_ -> isRejected(run, task));
      if (found.isPresent()) {
        return found;
      }
      open.addAll(run.spec().tasks().needs(task));
    }
    return Optional.empty();
  }

  /** Whether an approval was rejected or has expired without failing the run. */
  public static boolean anyIn(Run run) {
    return IntStream.range(0, run.tasks().size())
        .filter(task -> run.taskSpec(task).isApproval() && run.task(task).last().isPresent())
        .anyMatch(
            task ->
                run.task(task).state() == TaskState.SKIPPED
                    || (run.task(task).state() == TaskState.FAILED && !run.failsRun(task)));
  }

  /** Whether an approval was rejected or has expired, or a failure has kept it from opening. */
  private static boolean isRejected(Run run, int task) {
    Task ended = run.task(task);
    return run.taskSpec(task).isApproval()
        && (ended.state().failure()
            || !ended.attempts().isEmpty()
            || Reuse.resultOf(run, task).filter(each -> each.run() != null).isPresent()
            || ErrorCode.isCoded(ended.message())
            || Upstream.failure(run, task).isPresent());
  }
}
