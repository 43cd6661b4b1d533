package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.EmptyName;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.validation.TaskSize;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Rules for ending attempts, expanding loops and nested jobs, and manually set task outcomes. */
public class FlowRules {
  /**
   * The maximum size of a run's expanded tasks. Each server derives them, so no log entry holds
   * them.
   */
  public static final int RUN_BYTES_MAX = 32 * 1024 * 1024;

  /**
   * The most bytes of tasks that expanding loops and nested jobs may generate in memory before the
   * job's real size limit is checked.
   */
  protected static final long GENERATED_BYTES_MAX = 8L * Bounds.SPEC_BYTES_MAX;

  /** Truncates the message once the run has many attempts, to save memory. */
  public Outcome stored(Run run, Outcome outcome) {
    return run.attemptsTotal() <= Bounds.WHOLE_MESSAGES_MAX ? outcome : outcome.brief();
  }

  /** What the state keeps of a run's details. */
  public RunDetails stored(RunDetails details) {
    return details;
  }

  /** Whether the warnings of attempts become part of their run. */
  public boolean recordsWarnings() {
    return true;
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
    return RUN_BYTES_MAX;
  }

  /** The size limit of an expanded job, for its error message. */
  public long runBytesMax() {
    return RUN_BYTES_MAX;
  }

  /**
   * An expansion changes only waiting tasks, which the ready queues do not hold once a run has
   * started.
   */
  public boolean reindexesExpanded(Run run) {
    return run.state() == RunState.QUEUED;
  }

  /** Whether a retry can use {@link Reuse#COMPLETE}. */
  public boolean marksCompleteItems() {
    return true;
  }

  public int tasksMax() {
    return Bounds.RUN_TASKS_MAX;
  }

  /** The maximum total size of the outputs that a run has in the log, including their names. */
  public long outputBytesMax() {
    return 16 * 1024 * 1024;
  }

  /** The bytes that count toward {@link #expansionBytesMax} before an expansion adds any. */
  public long bytesBeforeExpansion(JobSpec job) {
    return job.tasks().bytes();
  }

  /** Validates a job after an expansion has added or replaced the {@code changed} tasks. */
  public List<SpecCheck.Problem> problems(
      JobSpec job, List<TaskSpec> changed, Map<String, String> params) {
    return SpecCheck.ofExpansion(job, changed);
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

  /** Whether a backfill run warns when it advances only its copy of a task's state. */
  public boolean warnsOfBackfillState() {
    return true;
  }

  /** Whether a run that a task starts joins the trace of that task's attempt. */
  public boolean tracesStartedRuns() {
    return true;
  }

  /** Without typed values, an item becomes part of scripts and SQL, where braces have a meaning. */
  public boolean rejectsItem(TaskSpec loop, String item) {
    return !loop.get(TaskOption.TYPED_VALUES) && item.contains("${");
  }

  /**
   * A nested job sees only the finished text, so it cannot tell that a null has widened it. Fails
   * if the job may remove files, and otherwise returns the warning for its tasks.
   */
  public Optional<Warning> checkLocations(Map<String, String> params, Resolver inputs, JobSpec job)
      throws ExpressionException {
    for (Map.Entry<String, String> param : new TreeMap<>(params).entrySet()) {
      String text = param.getValue();
      if (Location.isWrittenAsRemote(text) && text.contains("/") && !text.contains(" ${")) {
        for (EmptyName name : EmptyName.in(text, inputs)) {
          if (name.isNull() && job.tasks().stream().anyMatch(FlowRules::mayRemoveFiles)) {
            throw new ExpressionException(name.message());
          } else if (name.isNull()) {
            return Optional.of(
                WarningCode.PATH_EMPTY_VALUE.of(
                    "a null has made the location in the parameter %s select more than it names"
                        .formatted(param.getKey())));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static boolean mayRemoveFiles(TaskSpec task) {
    return task.action() instanceof Action.JobCall
        || (task.action() instanceof Action.Extension own && own.removesFiles());
  }

  /** Whether the tasks after a loop without items get the artifacts from before it. */
  public boolean passesArtifactsThroughEmptyLoops() {
    return true;
  }

  /** Whether the retry of a backfill's failed run reads and advances the backfill's task state. */
  public boolean retriesShareBackfillState() {
    return true;
  }
}
