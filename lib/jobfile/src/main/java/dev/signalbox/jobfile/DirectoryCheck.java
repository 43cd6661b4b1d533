package dev.signalbox.jobfile;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.tasks.JobContext;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import java.util.List;

/** Finds data that a job's working directory would mix up or lose. */
record DirectoryCheck(Fields job, JobContext context, JobSpec spec) {
  void run(List<String> hints) {
    if (!context.version().sharesDirectory(job)) {
      spec.allTasks().stream()
          .filter(task -> task.workdir().isEmpty() && task.container().isNone())
          .flatMap(Datasource::all)
          .distinct()
          .filter(this::isTemporary)
          .forEach(
              url ->
                  job.report(
                      ErrorCode.JOB_INVALID_VALUE,
                      "opens the database %s in a directory that is deleted after the task; use an absolute path or shared-directory: true, or list it in \"assets\" if tasks only read it"
                          .formatted(Problems.quote(url))));
    } else if (context.version().hasOldDefault(JobKeys.SHARED_DIRECTORY, job) && mayMixFiles()) {
      hints.add(
          "runs that overlap share the job's directory, and overwrite each other's files; add \"version: 2\", or set \"shared-directory\"");
    } else if (JobKeys.SHARED_DIRECTORY.isIn(job) && context.directory().isEmpty()) {
      hints.add(
          "\"shared-directory\" has no effect, because the server does not have the job file's directory; use an absolute \"workdir\"");
    }
  }

  private boolean isTemporary(String url) {
    String path =
        Datasource.isFile(url)
            ? Datasource.path(url).replaceFirst("^\\./", "").replaceFirst("\\?.*", "")
            : "/";
    return !path.matches("[/~$].*|\\w+:.*")
        && context.assets().keySet().stream().noneMatch(name -> ("/" + name).endsWith("/" + path))
        && spec.allTasks().stream()
            .flatMap(task -> task.files().artifacts().stream())
            .noneMatch(pattern -> PathPattern.of(pattern).matches(path));
  }

  private boolean mayMixFiles() {
    boolean alone =
        spec.limits().limitsConcurrency()
            && spec.limits().atMost() == 1
            && spec.limits().key().isEmpty();
    return !alone
        && !context.directory().isEmpty()
        && spec.allTasks().stream()
            .anyMatch(
                task ->
                    task.workdir().startsWith(context.directory())
                        && task.files().artifacts().stream()
                            .anyMatch(path -> !path.contains("${run.id}")));
  }
}
