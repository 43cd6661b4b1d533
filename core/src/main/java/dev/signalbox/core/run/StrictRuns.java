package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Turns the warnings of a strict job into failures. */
public final class StrictRuns {
  private StrictRuns() {}

  /** A nested job's task is also as strict as the jobs that call it. */
  public static Strictness of(Run run, int task) {
    Strictness all = run.taskSpec(task).get(TaskOption.STRICT);
    String parent = run.taskSpec(task).parent();
    return parent.isEmpty() ? all : all.with(of(run, run.spec().indexOf(parent)));
  }

  /** The error for a warning about the whole run. */
  static Optional<String> problem(Run run) {
    Strictness strictness = run.taskSpec(0).get(TaskOption.STRICT);
    return strictness.isNone()
        ? Optional.empty()
        : strictness.violation(RunMetadata.of(run).carryover().ofWholeRun()).map(Strictness::error);
  }

  /**
   * The error that keeps the task from starting. Tasks that handle a failure or clean up still run.
   */
  public static Optional<String> beforeStart(Run run, int task) {
    return problem(run)
        .or(() -> of(run, task).violation(hazards(run, task)).map(Strictness::error))
        .filter(_ -> !cleansUp(run, task));
  }

  /** The warnings that are known before the task's attempt starts. */
  static List<Warning> hazards(Run run, int task) {
    List<Warning> all = new ArrayList<>(PythonHazards.of(run, task));
    LoopHazards.overwritten(run, task).ifPresent(all::add);
    LoopHazards.mixedRows(run, task).ifPresent(all::add);
    Artifacts.misplaced(run, task).ifPresent(all::add);
    return all;
  }

  private static boolean cleansUp(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    TriggerRule rule = spec.when().rule();
    return !spec.get(TaskOption.TEARS_DOWN).isEmpty()
        || (!spec.needs().isEmpty() && Upstream.satisfies(rule, Set.of(Upstream.Result.FAILED)))
        || (run.enclosing(task) >= 0 && cleansUp(run, run.enclosing(task)));
  }

  /** Fails the attempt if it has a warning that its job does not accept. */
  public static Outcome judge(Run run, int task, Outcome outcome) {
    boolean ended =
        outcome.state() == AttemptState.SUCCEEDED || outcome.state() == AttemptState.FAILED;
    if (!ended || outcome.warnings().isEmpty() || hasFailed(outcome)) {
      return outcome;
    }
    return of(run, task)
        .violation(outcome.warnings())
        .map(
            warning ->
                new Outcome(
                    AttemptState.FAILED,
                    -1,
                    0,
                    Strictness.error(warning),
                    outcome.silent(),
                    outcome.state() == AttemptState.FAILED ? outcome.values() : Values.NONE,
                    outcome.artifacts(),
                    outcome.outputBytes(),
                    outcome.usage(),
                    outcome.warnings()))
        .orElse(outcome);
  }

  /** Whether a warning has failed the attempt. Another attempt would get it again. */
  static boolean hasFailed(Outcome outcome) {
    return !outcome.warnings().isEmpty() && ErrorCode.TASK_WARNING.isCodeOf(outcome.message());
  }
}
