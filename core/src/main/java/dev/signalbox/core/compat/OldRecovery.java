package dev.signalbox.core.compat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.JobLookup;
import dev.signalbox.core.run.RecoveryRules;
import dev.signalbox.core.run.Run;
import java.util.Optional;

/** Overrides the handling of failures and retries, to reproduce feature levels 1 to 4. */
final class OldRecovery extends RecoveryRules {
  @Override
  public Optional<String> missingApproval(Run run, int task) {
    return Optional.empty();
  }

  @Override
  public boolean needsApproval(TaskSpec task, JobLookup jobs) {
    return task.isApproval();
  }

  @Override
  public String endMessage(String message, Run run) {
    return message;
  }

  @Override
  public TaskSpec withJobTimeout(TaskSpec task, JobSpec job) {
    return task;
  }

  @Override
  public boolean carriesOver() {
    return false;
  }

  @Override
  public boolean rechecksResults() {
    return false;
  }

  @Override
  public boolean considersOtherRetries() {
    return false;
  }
}
