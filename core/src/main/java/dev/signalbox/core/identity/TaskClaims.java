package dev.signalbox.core.identity;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskDatasets;
import java.util.Map;
import java.util.TreeMap;

/**
 * The claims of an attempt's identity token. Anyone who may run tasks in a namespace can give an ad
 * hoc run any name, so only a run that began as a registered job gets a job's identity.
 *
 * @param subject the claim {@code sub}, which is the only one that AWS and Azure can match
 * @param claims the non-standard claims. All are strings, which every verifier can match.
 */
public record TaskClaims(String subject, Map<String, String> claims) {
  public static TaskClaims of(Run run, int task, JobRegistry jobs) {
    String job = TaskDatasets.job(run, task);
    String namespace = FullName.namespace(job);
    // A job nested in an ad hoc run gets no job identity, because the run could pass it any files.
    boolean registered = run.submission().origin().version() > 0;
    Map<String, String> claims = new TreeMap<>();
    claims.put("namespace", namespace);
    claims.put("run_kind", registered ? "job" : "adhoc");
    claims.put("run", run.id().toString());
    claims.put("task", nameInJob(run.taskSpec(task)));
    claims.put("attempt", Integer.toString(run.liveAttempt(task).number()));
    if (!registered) {
      return new TaskClaims("namespace:" + namespace + ":adhoc", claims);
    }
    int version = TaskDatasets.version(run, task);
    claims.put("job", FullName.name(job));
    claims.put("job_version", Integer.toString(version));
    boolean nested = run.nestedJobOf(task).isPresent();
    if (nested) {
      claims.put("parent_job", run.spec().name());
    }
    jobs.get(jobs.currentName(job))
        .flatMap(now -> now.version(version))
        .map(JobVersion::source)
        .filter(source -> !source.repository().isEmpty())
        // Compare commits too: a deleted and re-registered job reuses version numbers.
        .filter(source -> nested || source.commit().equals(RunMetadata.of(run).commit()))
        .ifPresent(
            source -> {
              claims.put("repository", source.repository());
              claims.put("ref", source.ref());
              claims.put("commit", source.commit());
            });
    return new TaskClaims("namespace:" + namespace + ":job:" + FullName.name(job), claims);
  }

  /** The task's name without the prefix that the tasks of a nested job get. */
  private static String nameInJob(TaskSpec task) {
    return task.parent().isEmpty()
        ? task.name()
        : task.name().substring(task.parent().length() + 1);
  }
}
