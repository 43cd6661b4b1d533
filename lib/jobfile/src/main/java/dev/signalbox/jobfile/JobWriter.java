package dev.signalbox.jobfile;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.yaml.JsonWriter;
import dev.signalbox.jobfile.yaml.YamlStyle;
import java.util.List;
import java.util.Map;

/** Writes a job in canonical form, without default values. {@link JobFile} reads it back. */
public final class JobWriter {
  /** The key in a run's exported definition that holds the hash of its assets. */
  public static final String ASSETS_HASH = "x-assets";

  /** The key in a run's exported definition that lists the tasks added by nested jobs. */
  public static final String NESTED_TASKS = "x-nested-tasks";

  private JobWriter() {}

  /** The document as maps, lists and strings. */
  public static Map<String, Object> document(JobSpec job, int priority) {
    return JobKeys.TABLE.write(new JobKeys.Job(job, priority));
  }

  /** The job as YAML, without its assets. */
  public static String yaml(JobSpec job, int priority) {
    return YamlStyle.dump(document(job.withAssets(Assets.NONE), priority));
  }

  /** Writes one task as YAML. {@code job} is the job's name, including its namespace. */
  public static String yaml(TaskSpec task, String job) {
    return YamlStyle.dump(JobKeys.tasks(List.of(task), FullName.namespace(job)));
  }

  /** The definition of a run, as JSON. It has no file contents. */
  public static String definition(JobSpec job, int priority, List<TaskSpec> nested) {
    Map<String, Object> document = document(job.withAssets(Assets.NONE), priority);
    if (!job.assets().isNone()) {
      document.put(ASSETS_HASH, job.assets().id());
    }
    if (!nested.isEmpty()) {
      document.put(NESTED_TASKS, JobKeys.tasks(nested, FullName.namespace(job.name())));
    }
    return JsonWriter.of(document);
  }
}
