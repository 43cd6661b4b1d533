package dev.signalbox.core.compat;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.CommittedSql;
import dev.signalbox.core.run.FlowRules;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.warning.Warning;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The control flow of runs at older levels. */
final class OldFlow {
  private OldFlow() {}

  static class Level6 extends FlowRules {
    @Override
    public RunDetails stored(RunDetails details) {
      return details.withoutWarningCodes();
    }

    @Override
    public boolean rejectsItem(TaskSpec loop, String item) {
      return item.contains("${");
    }

    @Override
    public Optional<Warning> checkLocations(
        Map<String, String> params, Resolver inputs, JobSpec job) {
      return Optional.empty();
    }

    @Override
    public boolean recordsWarnings() {
      return false;
    }

    @Override
    public boolean retriesShareBackfillState() {
      return false;
    }
  }

  /** An expanded job has the limits of a submitted one. */
  static class Level5 extends Level6 {
    @Override
    public boolean passesArtifactsThroughEmptyLoops() {
      return false;
    }

    @Override
    public boolean tracesStartedRuns() {
      return false;
    }

    @Override
    public boolean warnsOfBackfillState() {
      return false;
    }

    @Override
    public long expansionBytesMax() {
      return Bounds.SPEC_BYTES_MAX;
    }

    @Override
    public long runBytesMax() {
      return Bounds.SPEC_BYTES_MAX;
    }

    @Override
    public boolean reindexesExpanded(Run run) {
      return true;
    }

    @Override
    public boolean marksCompleteItems() {
      return false;
    }

    @Override
    public int tasksMax() {
      return Bounds.TASKS_MAX;
    }

    @Override
    public long outputBytesMax() {
      return 1024 * 1024;
    }

    @Override
    public long bytesBeforeExpansion(JobSpec job) {
      return 0;
    }

    @Override
    public List<SpecCheck.Problem> problems(
        JobSpec job, List<TaskSpec> changed, Map<String, String> params) {
      return new SpecCheck(job, params).result();
    }
  }

  static class Level4 extends Level5 {
    @Override
    public boolean forbidsRetry(TaskSpec task, Outcome outcome) {
      return CommittedSql.lostItsRows(task, outcome);
    }

    @Override
    public Action.Loop loopOf(Action item) {
      return new Action.Loop(ActionCodec.options(item));
    }

    @Override
    public boolean recordsListLoops() {
      return false;
    }

    @Override
    public boolean leavesUpdatesToCalledJobs() {
      return false;
    }

    @Override
    public boolean judgesChecks() {
      return false;
    }

    @Override
    public boolean repeatsWakeups() {
      return false;
    }
  }

  static class Level3 extends Level4 {
    @Override
    public boolean admitsAfterMarks() {
      return false;
    }

    @Override
    public List<Integer> toExpand(List<Integer> due) {
      return List.copyOf(due);
    }

    @Override
    public boolean recordsItems() {
      return false;
    }

    @Override
    public List<Integer> markedItems(JobSpec job, String loop) {
      return List.of();
    }

    @Override
    public boolean isMarkableWhileLive(TaskSpec task) {
      return false;
    }
  }

  static class Level2 extends Level3 {
    @Override
    public boolean forbidsRetry(TaskSpec task, Outcome outcome) {
      return false;
    }

    /**
     * The size at which generating the tasks of loops and nested jobs stops early. It is higher
     * than the job size limit, because feature levels 1 and 2 check that limit only after
     * generating the tasks, and report a different error.
     */
    @Override
    public long expansionBytesMax() {
      return GENERATED_BYTES_MAX;
    }

    @Override
    public long reservedBytes(JobSpec job) {
      return 0;
    }

    @Override
    public boolean passesWindows() {
      return false;
    }
  }

  static final class Level1 extends Level2 {
    @Override
    public Outcome stored(Run run, Outcome outcome) {
      return outcome;
    }

    /**
     * Skips blocked tasks, pass by pass. The event order must not change, because clients' tokens
     * store positions in the run's event list.
     */
    @Override
    public Run afterFailure(Run failed, long nowMs, Function<RunEvent, Run> happen) {
      Run run = failed;
      int changes;
      do {
        changes = run.changes().size();
        for (Map.Entry<Integer, String> task : blocked(run).entrySet()) {
          String why = FrozenText.NEEDS + task.getValue();
          run =
              happen.apply(
                  new RunEvent.TaskEnded(run.id(), task.getKey(), TaskState.SKIPPED, why, nowMs));
        }
      } while (run.changes().size() > changes);
      return run;
    }

    /** Each waiting task with its first dependency that has ended without success. */
    private static SortedMap<Integer, String> blocked(Run run) {
      SortedMap<Integer, String> blocked = new TreeMap<>();
      for (int task = 0; task < run.tasks().size(); task++) {
        for (String need : run.taskSpec(task).needs()) {
          TaskState needed = run.task(run.spec().indexOf(need)).state();
          if (run.task(task).state() == TaskState.WAITING
              && needed.terminal()
              && needed != TaskState.SUCCEEDED) {
            blocked.putIfAbsent(task, need);
          }
        }
      }
      return blocked;
    }
  }
}
