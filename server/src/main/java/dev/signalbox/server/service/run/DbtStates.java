package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.DbtState;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Supplies dbt's {@code --state} input. A dbt task's {@code state} option names a job, and the task
 * receives the artifacts of that job's last successful run.
 */
record DbtStates(RunFinder runs, Caller caller) {
  private static final int RUNS_SEARCHED_MAX = 50;

  /** Adds the dbt state to tasks that lack it. A retry keeps that of its original run. */
  Submission addTo(Submission submission) {
    JobSpec job = submission.spec();
    return job.allTasks().stream().noneMatch(task -> lacksState(job, task))
        ? submission
        : submission.withSpec(job.mapTasks(task -> withState(job, task)));
  }

  private static boolean lacksState(JobSpec job, TaskSpec task) {
    return DbtState.jobOf(job, task).isPresent() && !DbtState.isIn(task);
  }

  private TaskSpec withState(JobSpec job, TaskSpec task) {
    if (!lacksState(job, task)) {
      return task;
    }
    String name = DbtState.jobOf(job, task).orElseThrow();
    Roles.require(caller, Role.VIEWER, name);
    ListRequest successes =
        ListRequest.newBuilder()
            .setName(name)
            .addStates("SUCCEEDED")
            .setPageSize(RUNS_SEARCHED_MAX)
            .build();
    Blob archive =
        MatchingRuns.ids(runs.history(), caller, successes).stream()
            .flatMap(id -> runs.history().find(id).stream())
            .filter(
                run ->
                    run.submission().origin().version() > 0
                        && run.submission().origin().scope() != Origin.Scope.PART)
            .filter(
                run -> ChildTasks.all(run).stream().noneMatch(each -> each.child().isOutdated()))
            .findFirst()
            .flatMap(run -> artifacts(run, task.name()))
            .orElseThrow(
                () ->
                    TaskSelections.rejected(
                        "state",
                        "%s needs a successful run whose dbt task has the artifact target/manifest.json; if it has several dbt tasks, one must be named %s"
                            .formatted(name, task.name())));
    return DbtState.addTo(task, archive);
  }

  private static Optional<Blob> artifacts(Run run, String preferred) {
    List<Integer> found =
        IntStream.range(0, run.tasks().size())
            .filter(
                task ->
                    run.taskSpec(task).action() instanceof Action.Dbt
                        && run.artifacts(task).isPresent())
            .boxed()
            .toList();
    return found.stream()
        .filter(task -> found.size() == 1 || run.taskSpec(task).name().equals(preferred))
        .findFirst()
        .flatMap(run::artifacts);
  }
}
