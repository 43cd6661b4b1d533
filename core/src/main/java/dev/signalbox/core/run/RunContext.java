package dev.signalbox.core.run;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.validation.Variables;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the rules of a run read from the rest of the state.
 *
 * @param jobs the jobs that tasks may run
 * @param variables looks up a variable by its full name
 */
public record RunContext(
    JobLookup jobs,
    Function<String, Optional<String>> variables,
    FeatureLevel level,
    StateBudget budget) {
  /** Creates a context for a trial run, which is not charged to the cluster's state budget. */
  public RunContext(
      JobLookup jobs, Function<String, Optional<String>> variables, FeatureLevel level) {
    this(jobs, variables, level, new StateBudget());
  }

  /** The task's effective feature level for behavior that depends on {@link JobRules}. */
  public FeatureLevel levelOf(TaskSpec task) {
    return JobRules.of(task).limit(level);
  }

  /** The variables that a run of this submission gets. */
  public Variables variablesOf(Submission submission) {
    return Variables.of(submission.spec(), submission.effectiveParams(), variables, level);
  }

  /** Evaluates a task's references by the rules of this level. */
  public Resolver resolver(Run run, int task) {
    // A nested job that began below level 5 has not stored the types of its parameters.
    List<Parameter> declared =
        run.nestedJobOf(task)
            .flatMap(
                nested ->
                    jobs.called(nested.name())
                        .filter(
                            job ->
                                !levelOf(run.taskSpec(task)).has(Feature.TYPED_VALUES)
                                    || job.version() == nested.version()))
            .map(job -> job.spec().parameters())
            .orElse(List.of());
    return new Inputs(run, level).resolver(task, declared);
  }
}
