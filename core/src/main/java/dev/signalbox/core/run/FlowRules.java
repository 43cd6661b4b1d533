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

/** Rules for the end of attempts, for loops and nested jobs, and for marks. */
public class FlowRules {
  /** The size of tasks that is safe to generate before they are measured. */
  protected static final long GENERATED_BYTES_MAX = 8L * Bounds.SPEC_BYTES_MAX;

  /** The outcome to store. A run with many attempts shortens their messages. */
  public Outcome stored(Run run, Outcome outcome) {
    return run.attemptsTotal() <= Bounds.WHOLE_MESSAGES_MAX ? outcome : outcome.brief();
  }

  /** Whether the failed attempt may have done its work, which a retry would repeat. */
  public boolean forbidsRetry(TaskSpec task, Outcome outcome) {
    return ErrorCode.STATE_BUDGET_FULL.isCodeOf(outcome.message())
        || CommittedSql.lostItsRows(task, outcome);
  }

  /** Returns the run in which trigger rules decide what follows a failed task. */
  public Run afterFailure(Run failed, long nowMs, Function<RunEvent, Run> happen) {
    return failed;
  }

  /** Whether a loop item that ends as a consequence of a mark admits the next item. */
  public boolean admitsAfterMarks() {
    return true;
  }

  /** The tasks to expand. A task is due several times if its dependencies ended together. */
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

  /** The action of a loop's own task. */
  public Action.Loop loopOf(Action item) {
    return new Action.Loop(Map.of());
  }

  /** Whether a job call in a loop records its item, which identifies its task state. */
  public boolean recordsItems() {
    return true;
  }

  /** Whether a task of a nested job records its loop over a literal list. */
  public boolean recordsListLoops() {
    return true;
  }

  /** Whether a nested job with a schedule gets its caller's window. */
  public boolean passesWindows() {
    return true;
  }

  /** Whether a job call's datasets are updated only once the called job has done work. */
  public boolean leavesUpdatesToCalledJobs() {
    return true;
  }

  /** Whether data checks are judged when an attempt's end is reported. */
  public boolean judgesChecks() {
    return true;
  }

  /** Whether runs that a wakeup ends can in turn end waiting tasks in the same command. */
  public boolean repeatsWakeups() {
    return true;
  }

  /** The tasks to mark for a loop over a plain list, which has no task of its own. */
  public List<Integer> markedItems(JobSpec job, String loop) {
    return new TaskGroups(job)
        .members(List.of(loop)).stream().map(task -> job.indexOf(task.name())).toList();
  }

  public boolean isMarkableWhileLive(TaskSpec task) {
    return task.action().onlyWaits();
  }
}
