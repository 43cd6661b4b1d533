package dev.signalbox.core.registry;

import dev.signalbox.core.job.JobSpec;

/**
 * A job to register: its parsed settings and their source text.
 *
 * @param priority the priority of its runs, -100 to 100
 * @param text the job file, as it was written
 * @param directory the base of the job file's relative paths; may be empty
 * @param worker the worker whose machine has that directory; empty if the cluster has one machine
 */
public record JobDefinition(
    JobSpec spec,
    int priority,
    Schedule schedule,
    JobAlerts alerts,
    String text,
    String directory,
    String worker,
    JobMetadata metadata) {
  public JobDefinition(
      JobSpec spec,
      int priority,
      Schedule schedule,
      JobAlerts alerts,
      String text,
      String directory) {
    this(spec, priority, schedule, alerts, text, directory, "", JobMetadata.NONE);
  }

  public JobDefinition renamedFrom(String old) {
    return new JobDefinition(
        spec, priority, schedule, alerts, text, directory, worker, metadata.withRenamedFrom(old));
  }

  public JobDefinition withWorker(String id) {
    return new JobDefinition(spec, priority, schedule, alerts, text, directory, id, metadata);
  }

  public JobDefinition(
      JobSpec spec, int priority, Schedule schedule, String text, String directory) {
    this(spec, priority, schedule, JobAlerts.NONE, text, directory);
  }

  public JobDefinition(JobSpec spec, int priority, String text, String directory) {
    this(spec, priority, Schedule.NONE, text, directory);
  }
}
