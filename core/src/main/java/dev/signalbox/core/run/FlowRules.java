package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.TaskSize;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Rules for ending attempts, expanding loops and nested jobs, and manually set task outcomes. */
public class FlowRules {
  /**
   * The most bytes of tasks that expanding loops and nested jobs may generate in memory before the
   * job's real size limit is checked.
   */
  protected static final long GENERATED_BYTES_MAX = 8L * Bounds.SPEC_BYTES_MAX;

  /** Truncates the message once the run has many attempts, to save memory. */
  public Outcome stored(Run run, Outcome outcome) {
    return run.attemptsTotal() <= Bounds.WHOLE_MESSAGES_MAX ? outcome : outcome.brief();
  }

  /** Whether the failed attempt may have done its work, which a retry would repeat. */
  public boolean forbidsRetry(TaskSpec task, Outcome outcome) {
    return ErrorCode.STATE_BUDGET_FULL.isCodeOf(outcome.message())
        || CommittedSql.lostItsRows(task, outcome);
  }

  /** A hook that runs after a task fails. Feature level 1 uses it to skip dependent tasks. */
  public Run afterFailure(Run failed, long nowMs, Function<RunEvent, Run> happen) {
    return failed;
  }

  /**
   * Whether a loop with a concurrency limit starts its next item when an item ends indirectly,
   * because a user manually set another task's outcome.
   */
  public boolean admitsAfterMarks() {
    return true;
  }

  /** A task is due several times if several of its dependencies ended together. */
  public List<Integer> toExpand(List<Integer> due) {
    return due.stream().distinct().toList();
  }

  public long expansionBytesMax() {
    return Bounds.SPEC_BYTES_MAX;
  }

  /** The size to reserve before a nested job's tasks are generated. */
  public long reservedBytes(JobSpec job) {
    return job.tasks().stream().mapToLong(TaskSize::of).sum();
  }

  /** The action of the placeholder task that remains after a loop is expanded. */
  public Action.Loop loopOf(Action item) {
    return new Action.Loop(Map.of());
  }

  /**
   * Whether a loop item that calls a job records the item's value. The called job's tasks then
   * store their values between runs per item, not per list position.
   */
  public boolean recordsItems() {
    return true;
  }

  /** Whether a task of a nested job records its loop over a literal list. */
  public boolean recordsListLoops() {
    return true;
  }

  /** Whether a nested job that has a schedule inherits the data window of the calling run. */
  public boolean passesWindows() {
    return true;
  }

  /** Whether a task that calls a job updates its datasets only after that job has actually run. */
  public boolean leavesUpdatesToCalledJobs() {
    return true;
  }

  /** Whether data checks are judged when an attempt's end is reported. */
  public boolean judgesChecks() {
    return true;
  }

  /** Whether a run that ends after a dataset wait can unblock other tasks in the same command. */
  public boolean repeatsWakeups() {
    return true;
  }

  /** The indexes of a literal-list loop's item tasks, for setting their outcomes manually. */
  public List<Integer> markedItems(JobSpec job, String loop) {
    return new TaskGroups(job)
        .members(List.of(loop)).stream().map(task -> job.indexOf(task.name())).toList();
  }

  public boolean isMarkableWhileLive(TaskSpec task) {
    return task.action().onlyWaits();
  }
}
