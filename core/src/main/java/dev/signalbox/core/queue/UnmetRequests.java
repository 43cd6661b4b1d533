package dev.signalbox.core.queue;

import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives live runs the corrected resources and labels of a job's new version, if no worker or quota
 * can meet their own. Such a run would otherwise wait forever, and block the job's later runs.
 */
public final class UnmetRequests {
  private UnmetRequests() {}

  /** Call it after the job has changed from {@code before}. */
  public static void correct(Step<? extends QueueView> step, RegisteredJob job, JobSpec before) {
    QueueView state = step.state();
    if (!state.placementRules().unblocksRuns() || requests(before).equals(requests(job.spec()))) {
      return;
    }
    for (Run run : state.runsOf(job.name())) {
      if (run.submission().origin().version() > 0) {
        correct(step, run, job);
      }
    }
  }

  private static List<List<Object>> requests(JobSpec job) {
    return job.tasks().stream()
        .map(
            task ->
                List.of(
                    task.name(),
                    task.get(TaskOption.RESOURCES),
                    task.get(TaskOption.MEMORY_MAX),
                    task.runsOn()))
        .toList();
  }

  private static void correct(Step<? extends QueueView> step, Run run, RegisteredJob job) {
    ReadyQueues queues = step.state().readyQueues();
    Shortages shortages = new Shortages(queues);
    Quota quota = queues.quotas().access().quota(Quotas.namespaceOf(run));
    List<TaskSpec> tasks = new ArrayList<>(run.spec().tasks());
    for (int task = 0; task < tasks.size(); task++) {
      TaskSpec old = tasks.get(task);
      int index = job.spec().indexOf(old.fanOut().isOfItem() ? old.fanOut().of() : old.name());
      TaskState now = run.task(task).state();
      if (index >= 0
          && (now == TaskState.WAITING || now == TaskState.READY)
          && old.action().takesSlot()
          && !old.standsForOthers()
          && (shortages.noWorker(run, task).isPresent()
              || shortages.overQuota(run, task).isPresent())) {
        Resources defaults = step.state().placementRules().defaults(quota, old);
        tasks.set(task, withRequestOf(job.spec().tasks().get(index), old, defaults));
      }
    }
    if (!tasks.equals(run.spec().tasks())) {
      step.emit(new RunEvent.RequestsChanged(run.id(), run.spec().withTasks(tasks)));
      String warning =
          "no worker could meet the requests of its tasks, so they have the resources and labels of version "
              + job.latest().number();
      step.emit(
          new RunEvent.InputsRead(
              run.id(),
              RunMetadata.warned(run.submission(), WarningCode.RUN_REQUESTS.of(warning))
                  .origin()
                  .details()));
    }
  }

  private static TaskSpec withRequestOf(TaskSpec corrected, TaskSpec old, Resources defaults) {
    TaskSpec task =
        old.with(TaskOption.RESOURCES, corrected.get(TaskOption.RESOURCES))
            .with(TaskOption.MEMORY_MAX, corrected.get(TaskOption.MEMORY_MAX));
    // The labels of a container also select its engine, which the run has bound already.
    boolean keepsLabels =
        !old.container().isNone()
            || !corrected.container().isNone()
            || Engines.isInPod(old)
            || Engines.isInPod(corrected);
    return TaskResources.withDefaults(
        keepsLabels ? task : task.withRunsOn(corrected.runsOn().toArray(String[]::new)), defaults);
  }
}
