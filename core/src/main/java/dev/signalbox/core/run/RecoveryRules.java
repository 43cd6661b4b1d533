package dev.signalbox.core.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Repeat;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.Optional;

/** Rules for failures, rejected approvals and the retries that follow them. */
public class RecoveryRules {
  /** An ungranted approval inside this loop or nested job, which blocks downstream tasks. */
  public Optional<String> missingApproval(Run run, int task) {
    return Rejections.stopping(run, task);
  }

  public boolean needsApproval(TaskSpec task, JobLookup jobs) {
    return Rejections.isOrContainsApproval(task, jobs);
  }

  /** The run's final message, which also names failed teardowns. */
  public String endMessage(String message, Run run) {
    return Teardowns.withFailures(message, run);
  }

  /**
   * Applies a nested job's timeout to its task, if it has only one. A one-task job file has a
   * single {@code timeout} key for both the job and the task.
   */
  public TaskSpec withJobTimeout(TaskSpec task, JobSpec job) {
    boolean applies =
        job.tasks().size() == 1
            && job.timeoutMs() > 0
            && task.timeoutMs() == 0
            && !(task.action() instanceof Action.JobCall || task.action() instanceof Action.Delay);
    if (!applies) {
      return task;
    }
    Repeat repeat = task.get(TaskOption.REPEAT);
    TaskSpec timed = task.withTimeoutMs(job.timeoutMs());
    return repeat.isNone() || repeat.timeoutMs() > 0
        ? timed
        : timed.with(
            TaskOption.REPEAT,
            new Repeat(repeat.until(), repeat.everyMs(), repeat.atMost(), job.timeoutMs()));
  }

  /**
   * Whether runs record the stored task values that they started from, so that retries and
   * backfills can reprocess old data with a copy of those values.
   */
  public boolean carriesOver() {
    return true;
  }

  /** Whether a retry checks that the inputs of a reused result are unchanged. */
  public boolean rechecksResults() {
    return true;
  }

  /** Whether a retry takes the other retries of its run into account. */
  public boolean considersOtherRetries() {
    return true;
  }
}
