package dev.signalbox.core.job;

import java.util.List;
import java.util.Optional;

/** Relates a task that has {@code checks} to the task that runs them. */
public final class CheckedTasks {
  /** Appended to the checked task's name to name the task that runs its checks. */
  public static final String SUFFIX = "-checks";

  private CheckedTasks() {}

  /** Whether the task runs the checks of another one. */
  public static boolean isChecker(TaskSpec task) {
    return task.action() instanceof Action.Checks
        && task.name().endsWith(SUFFIX)
        && !task.needs().isEmpty();
  }

  /** The name of the task, loop or nested job whose data this check task validates. */
  public static String checkedName(TaskSpec checker) {
    return checker.name().substring(0, checker.name().length() - SUFFIX.length());
  }

  /** The tasks that a check task validates, including generated ones. Empty for other tasks. */
  public static List<TaskSpec> checkedBy(JobSpec job, TaskSpec task) {
    return isChecker(task) ? new TaskGroups(job).members(List.of(checkedName(task))) : List.of();
  }

  /** The task that checks this task's data, or else that of its nearest loop or nested job. */
  public static Optional<TaskSpec> checkerOf(JobSpec job, TaskSpec task) {
    if (job.tasks().stream().noneMatch(CheckedTasks::isChecker)) {
      return Optional.empty();
    }
    return new TaskGroups(job)
        .lineage(task).stream()
            .map(name -> job.indexOf(name + SUFFIX))
            .filter(index -> index >= 0)
            .map(job.tasks()::get)
            .filter(CheckedTasks::isChecker)
            .findFirst();
  }
}
