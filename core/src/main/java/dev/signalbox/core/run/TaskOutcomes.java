package dev.signalbox.core.run;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.job.Action;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/** Finds the tasks that explain a run's outcome. Only for display: no decision depends on it. */
public final class TaskOutcomes {
  private TaskOutcomes() {}

  /** The tasks that were skipped because of a failure, and not by a condition or by a user. */
  public static BitSet upstreamFailed(Run run) {
    Deque<Integer> open = new ArrayDeque<>();
    indexes(run)
        .filter(task -> run.task(task).state().failure() && !Upstream.isTolerated(run, task))
        .forEach(open::add);
    BitSet reached = new BitSet();
    BitSet blocked = new BitSet();
    while (!open.isEmpty()) {
      for (int dependent : run.spec().tasks().dependents(open.remove())) {
        Task task = run.task(dependent);
        if (task.state() == TaskState.SKIPPED
            && !reached.get(dependent)
            && Upstream.passesFailures(run, dependent)) {
          reached.set(dependent);
          blocked.set(dependent, task.message().startsWith(FrozenText.NEEDS));
          open.add(dependent);
        }
      }
    }
    return blocked;
  }

  /** The tasks that failed directly: first the one in the run's message, then the earliest. */
  public static List<Integer> failures(Run run, int countMax) {
    return run.changes().stream()
        .filter(change -> !change.ofRun() && !change.ofAttempt())
        .filter(change -> change.state() == TaskState.FAILED.ordinal())
        .map(Change::task)
        .filter(task -> !run.taskSpec(task).standsForOthers())
        .filter(run::failsRun)
        .sorted(
            Comparator.comparing(
                task -> !run.message().startsWith("task " + run.taskSpec(task).name() + ": ")))
        .limit(countMax)
        .toList();
  }

  /**
   * The tasks to show as results: started SQL, leaf and interrupted tasks. Running tasks come
   * first, then the most recently ended.
   */
  public static List<Integer> results(Run run, int countMax) {
    return indexes(run)
        .filter(task -> run.task(task).attempts().stream().anyMatch(each -> each.startedMs() > 0))
        .filter(
            task ->
                run.taskSpec(task).action() instanceof Action.Database
                    || run.task(task).state() == TaskState.CANCELLED
                    || isLeaf(run, task))
        .boxed()
        .sorted(Comparator.comparingLong(task -> endMs(run.task(task))))
        .toList()
        .reversed()
        .stream()
        .limit(countMax)
        .toList();
  }

  /** Whether the task has no dependents other than its enclosing loops and nested jobs. */
  private static boolean isLeaf(Run run, int task) {
    return run.spec().tasks().dependents(task).stream()
        .allMatch(next -> run.taskSpec(next).standsForOthers() && isLeaf(run, next));
  }

  private static long endMs(Task task) {
    return task.live().isPresent() ? Long.MAX_VALUE : task.attempts().getLast().endedMs();
  }

  private static IntStream indexes(Run run) {
    return IntStream.range(0, run.tasks().size());
  }
}
