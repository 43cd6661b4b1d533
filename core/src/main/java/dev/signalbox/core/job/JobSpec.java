package dev.signalbox.core.job;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One immutable version of a job. Whether it makes sense as a whole is {@code SpecCheck}'s to say.
 *
 * @param name of the job, with its namespace: see {@link FullName}
 * @param params defaults of its parameters
 * @param queue the line it waits in, by its full name
 * @param timeoutMs of the whole run, from its first attempt's assignment; 0 is none
 * @param tasks in the order they were written; at least one
 * @param parameters those of which more is said than a default
 * @param assets files that its tasks find
 * @param limits how many of its runs go on at a time
 */
public record JobSpec(
    String name,
    Map<String, String> params,
    String queue,
    long timeoutMs,
    TaskGraph tasks,
    List<Parameter> parameters,
    Assets assets,
    RunLimits limits) {
  public static final String QUEUE_DEFAULT = "default";

  public JobSpec {
    FullName.require("job", name);
    FullName.require("queue", queue);
    params = Bounds.copy(params);
    parameters = List.copyOf(parameters);
    if (tasks.isEmpty() || tasks.size() > Bounds.TASKS_MAX) {
      throw new IllegalArgumentException("a job has 1 to " + Bounds.TASKS_MAX + " tasks");
    }
  }

  public JobSpec(
      String name,
      Map<String, String> params,
      String queue,
      long timeoutMs,
      List<TaskSpec> tasks,
      List<Parameter> parameters) {
    this(
        name,
        params,
        queue,
        timeoutMs,
        TaskGraph.of(tasks),
        parameters,
        Assets.NONE,
        RunLimits.NONE);
  }

  /** A job that says no more of its parameters than their defaults. */
  public JobSpec(
      String name, Map<String, String> params, String queue, long timeoutMs, List<TaskSpec> tasks) {
    this(name, params, queue, timeoutMs, tasks, List.of());
  }

  /** A job with nothing but tasks. */
  public static JobSpec of(String name, TaskSpec... tasks) {
    return new JobSpec(name, Map.of(), QUEUE_DEFAULT, 0, List.of(tasks));
  }

  /** The same work under another name, in another queue, or with another timeout. */
  public JobSpec as(String otherName, String otherQueue, long otherTimeoutMs) {
    return new JobSpec(
        otherName, params, otherQueue, otherTimeoutMs, tasks, parameters, assets, limits);
  }

  public JobSpec withTasks(List<TaskSpec> others) {
    TaskGraph graph = TaskGraph.of(others);
    return new JobSpec(name, params, queue, timeoutMs, graph, parameters, assets, limits);
  }

  /** With this option in every task. */
  public <T> JobSpec with(TaskOption<T> option, T value) {
    return withTasks(tasks.stream().map(task -> task.with(option, value)).toList());
  }

  public JobRules rules() {
    return JobRules.of(tasks.getFirst());
  }

  /** See {@link TaskOption#PREDATES_LEVEL_5}. */
  public boolean predatesLevel5() {
    return tasks.getFirst().get(TaskOption.PREDATES_LEVEL_5);
  }

  public JobSpec withAssets(Assets others) {
    return new JobSpec(name, params, queue, timeoutMs, tasks, parameters, others, limits);
  }

  public JobSpec withLimits(RunLimits others) {
    return new JobSpec(name, params, queue, timeoutMs, tasks, parameters, assets, others);
  }

  /** The names of the jobs that its tasks run. */
  public List<String> subJobs() {
    return tasks.stream()
        .flatMap(task -> task.action() instanceof Action.JobCall job ? Stream.of(job.name()) : null)
        .distinct()
        .toList();
  }

  /** The index of the task of this name, or -1. */
  public int indexOf(String task) {
    return tasks.place(task);
  }
}
