package dev.signalbox.core.run;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.Engines;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Decides which resources an attempt gets, both for choosing a worker and for running it. */
public final class TaskResources {
  private TaskResources() {}

  /** The resources of the task's live attempt, or else of its next attempt. */
  public static Resources of(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    Resources asked = spec.get(TaskOption.RESOURCES);
    long maxBytes = spec.get(TaskOption.MEMORY_MAX);
    long bytes = asked.get(Resources.MEMORY);
    if (maxBytes <= bytes) {
      return asked;
    }
    for (Attempt attempt : run.task(task).attempts()) {
      bytes = attempt.usage().outOfMemory() ? Math.min(2 * bytes, maxBytes) : bytes;
    }
    return asked.with(Resources.MEMORY, bytes);
  }

  /**
   * The task spec with the memory limit of its live attempt. The limit grows after out-of-memory
   * failures, and the worker does not know the earlier attempts.
   */
  static TaskSpec forWorker(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    return spec.get(TaskOption.MEMORY_MAX) == 0
        ? spec
        : spec.with(TaskOption.RESOURCES, of(run, task)).with(TaskOption.MEMORY_MAX, 0L);
  }

  /**
   * Applies each namespace's default resources to the tasks from index {@code from}. Tasks keep
   * them if the policy changes, so an attempt releases exactly what it took.
   */
  public static JobSpec withDefaults(
      Run run, int from, BiFunction<String, TaskSpec, Resources> defaults) {
    List<TaskSpec> tasks = new ArrayList<>(run.spec().tasks());
    boolean changed = false;
    for (int task = from; task < tasks.size(); task++) {
      TaskSpec spec = tasks.get(task);
      Resources given = defaults.apply(FullName.namespace(TaskDatasets.job(run, task)), spec);
      tasks.set(task, withDefaults(spec, given));
      changed |= !given.isEmpty() && spec.action().takesSlot() && Engines.isProgram(spec);
    }
    return changed ? run.spec().withTasks(tasks) : run.spec();
  }

  public static TaskSpec withDefaults(TaskSpec spec, Resources defaults) {
    if (defaults.isEmpty() || !spec.action().takesSlot() || !Engines.isProgram(spec)) {
      return spec;
    }
    // A container's own limits replace the defaults, and so count for the quota.
    Resources ofContainer =
        Resources.NONE
            .with(Resources.MEMORY, spec.container().memoryBytes())
            .with(Resources.CPUS, spec.container().cpuMillis());
    return spec.with(
        TaskOption.RESOURCES, spec.get(TaskOption.RESOURCES).or(ofContainer).or(defaults));
  }
}
