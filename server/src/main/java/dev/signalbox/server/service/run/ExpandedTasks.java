package dev.signalbox.server.service.run;

import static dev.signalbox.server.service.run.TaskSelections.rejected;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.run.Run;
import java.util.List;
import java.util.Optional;

/**
 * Selects the tasks of a {@link PartialRetry}. Rejects the retry if it would keep tasks that were
 * generated or skipped based on outdated values.
 */
record ExpandedTasks(RunRequest request, Run before) {
  JobSpec job() {
    if (!PartialRetry.supports(before.spec())) {
      throw rejected(
          "retry",
          "a nested job has changed since run "
              + before.id()
              + "; use --latest or --task, or retry the whole run");
    }
    if (request.getUnfinished()) {
      return unfinished();
    }
    return PartialRetry.withDone(chosen(), request.getRetryOptions().getDoneList());
  }

  private JobSpec unfinished() {
    requireKnown("done", request.getRetryOptions().getDoneList(), before.spec());
    JobSpec job =
        PartialRetry.unfinished(before).orElseThrow(() -> TaskSelections.nothingFailed(before));
    String advice = "; use --latest or --task, or retry the whole run";
    if (request.getParamsCount() > 0 && hasExpandedTasks(job)) {
      throw rejected("params", "some tasks were generated from the old values" + advice);
    }
    Optional<String> decided =
        PartialRetry.staleCondition(before, job, request.getParamsMap().keySet());
    if (decided.isPresent()) {
      throw rejected(
          "params", "task " + decided.get() + " was skipped because of the old values" + advice);
    }
    Optional<String> expanded = PartialRetry.staleExpansion(job);
    if (expanded.isPresent()) {
      throw rejected(
          "unfinished",
          "task " + expanded.get() + " was expanded after a task that runs again" + advice);
    }
    return PartialRetry.withDone(job, request.getRetryOptions().getDoneList());
  }

  private JobSpec chosen() {
    JobSpec submitted = before.submission().spec();
    if (hasExpandedTasks(submitted)) {
      throw rejected(
          "tasks", "run " + before.id() + " was a partial retry; name the run that it retried");
    }
    for (String name : request.getRetryOptions().getTasksList()) {
      if (before.spec().indexOf(name) >= 0 && submitted.indexOf(name) < 0) {
        throw rejected(
            "tasks", name + " was generated while the job ran; name the task that generated it");
      }
    }
    requireKnown("tasks", request.getRetryOptions().getTasksList(), submitted);
    return PartialRetry.only(
        before,
        request.getRetryOptions().getTasksList(),
        request.getRetryOptions().getDownstream());
  }

  private static boolean hasExpandedTasks(JobSpec job) {
    return job.tasks().stream().anyMatch(TaskSpec::standsForOthers);
  }

  private void requireKnown(String path, List<String> names, JobSpec job) {
    TaskSelections.requireKnown(path, names, new TaskGroups(job).names(), "run " + before.id());
  }
}
