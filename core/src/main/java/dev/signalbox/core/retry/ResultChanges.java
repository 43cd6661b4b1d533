package dev.signalbox.core.retry;

import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Basis;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares the inputs with which a task ran earlier (its definition, parameters, variables and
 * files) with those that it would have in a retry. The retry uses this to decide whether to reuse
 * the task's result.
 */
final class ResultChanges {
  private final EarlierResults earlier;
  private final Bases bases;

  /** The parameters and variables found so far that differ between the run and its retry. */
  private final Set<String> values = new TreeSet<>();

  ResultChanges(EarlierResults earlier, RunContext context) {
    this.earlier = earlier;
    bases = new Bases(context);
  }

  /**
   * Returns a task's earlier result, annotated with which of the task's inputs differ in the retry.
   *
   * @param trial the simulated run of the retry
   * @param upstreamChanged whether an upstream task's outcome differs in the retry; this is
   *     recorded, but does not invalidate a successful result
   * @param whileSkipped previously skipped upstream tasks that run again; the result is valid only
   *     if they are skipped again
   */
  Reuse.Result withTerms(
      Reuse.Result result,
      Run trial,
      int task,
      boolean upstreamChanged,
      List<String> whileSkipped) {
    Reuse.Terms terms = result.terms();
    if (terms == null) {
      return result;
    }
    Basis basis = terms.basis();
    Bases.Scope now = bases.scope(trial, task);
    Bases.Scope before = earlier.scope(trial.taskSpec(task).name()).orElse(now);
    if (basis.params() == before.hash() && now.hasParamsOf(before)) {
      basis = basis.withParams(now.hash());
    }
    Set<Basis.Aspect> changed = basis.differences(bases.of(trial, task));
    if (upstreamChanged || terms.changed().contains(Basis.Aspect.UPSTREAM)) {
      changed.add(Basis.Aspect.UPSTREAM);
    }
    if (changed.contains(Basis.Aspect.PARAMS)) {
      Bases.differences(now.params(), before.params())
          .forEach(name -> values.add("params." + name));
    }
    if (changed.contains(Basis.Aspect.VARIABLES)) {
      values.addAll(Bases.differences(bases.variables(trial, task), before.variables()));
    }
    return result.withTerms(new Reuse.Terms(basis, List.copyOf(changed), whileSkipped));
  }

  /**
   * Whether a retry must not reuse this result, because the task's inputs have changed.
   *
   * <p>If the task's own exit code or timeout skipped it, any change counts. If a user skipped the
   * task or rejected its approval request, changes to the job's files or to upstream outcomes do
   * not count. A success is never outdated here: {@link RetryPlanner} repeats a granted approval
   * only if a task that runs again depends on it.
   */
  static boolean isOutdated(Reuse.Result result, TaskSpec task) {
    return switch (result.kind()) {
      case SKIPPED_ITSELF -> !result.changed().isEmpty();
      case SKIPPED ->
          hasOtherBasis(result) && !(task.maySkipItself() && JobRules.of(task) == JobRules.V0_4);
      case FAILED -> task.isApproval() && hasOtherBasis(result);
      case SUCCEEDED, DONE, LEFT_OUT -> false;
    };
  }

  static boolean hasOtherBasis(Reuse.Result result) {
    return result.changed().stream()
        .anyMatch(aspect -> aspect != Basis.Aspect.ASSETS && aspect != Basis.Aspect.UPSTREAM);
  }

  Set<String> changedValues() {
    return values;
  }
}
