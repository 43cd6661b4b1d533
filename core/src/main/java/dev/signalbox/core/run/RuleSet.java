package dev.signalbox.core.run;

import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.TaskSpec;

/**
 * The rules of one feature level that runs and several features share.
 *
 * @param pinnedRecovery applies to the tasks of jobs with {@code rules: 0.4}
 */
public record RuleSet(
    ValueRules values,
    FlowRules flow,
    RecoveryRules recovery,
    RecoveryRules pinnedRecovery,
    LimitRules limits,
    StoredTexts texts) {
  public RecoveryRules recoveryOf(TaskSpec task) {
    return JobRules.of(task) == JobRules.V0_4 ? pinnedRecovery : recovery;
  }
}
