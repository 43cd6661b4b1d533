package dev.signalbox.core.run;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Parameter;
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
    RuleSet rules,
    StateBudget budget) {
  /** Creates a context for a simulated run, which does not count against memory limits. */
  public RunContext(JobLookup jobs, Function<String, Optional<String>> variables, RuleSet rules) {
    this(jobs, variables, rules, new StateBudget());
  }

  public Variables variablesOf(Submission submission) {
    return Variables.of(submission.spec(), submission.effectiveParams(), variables, rules.values());
  }

  /** Returns the evaluator of a task's {@code ${...}} references. */
  public Resolver resolver(Run run, int task) {
    ValueRules own = rules.values().of(run.taskSpec(task));
    List<Parameter> declared =
        run.nestedJobOf(task)
            .filter(_ -> !run.isInInlineJob(task))
            .flatMap(
                nested ->
                    jobs.called(nested.name())
                        .filter(job -> own.sharesDeclarations(job.version(), nested.version())))
            .map(job -> job.spec().parameters())
            .orElse(List.of());
    return new Inputs(run, rules.values()).resolver(task, declared);
  }
}
