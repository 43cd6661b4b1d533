package dev.signalbox.core.run;

import dev.signalbox.core.job.KeptJobs;
import dev.signalbox.core.job.Variables;
import dev.signalbox.core.level.FeatureLevel;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the rules of a run read from the rest of the state.
 *
 * @param jobs the jobs that tasks may run
 * @param variables looks up a variable by its full name
 */
public record RunContext(
    KeptJobs jobs, Function<String, Optional<String>> variables, FeatureLevel level) {
  /** The variables that a run of this submission gets. */
  public Variables variablesOf(Submission submission) {
    return Variables.of(submission.spec(), submission.effectiveParams(), variables, level);
  }
}
