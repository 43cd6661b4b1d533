package dev.signalbox.core.registry;

import dev.signalbox.core.job.JobSpec;

/**
 * A job as somebody wants it to be kept: what was read, and what it was read from.
 *
 * @param spec what its runs do
 * @param priority of its runs, -100 to 100
 * @param schedule when it runs by itself
 * @param alerts who is told what of it
 * @param text the document, as it was written
 * @param directory what the document's relative paths were relative to; may be empty
 * @param worker whose machine has that directory; empty if the cluster has one machine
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

  /** Of a job that says nothing of alerts. */
  public JobDefinition(
      JobSpec spec, int priority, Schedule schedule, String text, String directory) {
    this(spec, priority, schedule, JobAlerts.NONE, text, directory);
  }

  /** Of a job that runs only when it is told to. */
  public JobDefinition(JobSpec spec, int priority, String text, String directory) {
    this(spec, priority, Schedule.NONE, text, directory);
  }
}
