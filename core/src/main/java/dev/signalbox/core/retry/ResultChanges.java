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

/** Detects which inputs of a recorded task result would be different in a retry. */
final class ResultChanges {
  private final EarlierResults earlier;
  private final Bases bases;

  /** The parameters and variables that differ from those of the retried run. */
  private final Set<String> values = new TreeSet<>();

  ResultChanges(EarlierResults earlier, RunContext context) {
    this.earlier = earlier;
    bases = new Bases(context);
  }

  /**
   * Annotates the result with the inputs that have changed since it was recorded.
   * @param upstreamChanged an upstream task has another outcome, which does not invalidate the
   * result
   * @param whileSkipped the upstream tasks that must stay skipped for the result to be valid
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
   * Whether the result is a skip or rejected approval whose inputs have changed. Changed asset
   * files do not affect a user's decision. A granted approval is requested again only if a task
   * needs it.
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
