package dev.signalbox.jobfile.keys;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;

/** The keys of a task that runs another job. */
final class CallKeys {
  private static final String SEPARATE_RUN =
      "`job` starts as a [separate run](../guides/outcomes.md#starting-another-job), and the task ends ";

  private CallKeys() {}

  static Key<TaskSpec, String> job(KeyTable<TaskSpec> table) {
    return table
        .key(
            "job",
            Type.FULL_NAME,
            "A registered job to run as a [nested job](../guides/jobs.md#nested-jobs).")
        .from(TaskKeys.action(Action.JobCall.class, Action.JobCall::name));
  }

  static Key<TaskSpec, Boolean> waits(KeyTable<TaskSpec> table) {
    return table
        .key("wait", Type.BOOLEAN, "If `false`, " + SEPARATE_RUN + "at once.")
        .byDefault(true)
        .from(task -> !task.startsRun());
  }

  static Key<TaskSpec, Boolean> separate(KeyTable<TaskSpec> table) {
    return table
        .key("separate", Type.BOOLEAN, "If `true`, " + SEPARATE_RUN + "as that run does.")
        .byDefault(false)
        .from(task -> task.action() instanceof Action.AwaitedJob);
  }
}
