package dev.signalbox.core.job;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One immutable version of a job. {@code SpecCheck} validates it as a whole.
 *
 * @param name a {@link FullName}, as is {@code queue}
 * @param params the parameter defaults
 * @param timeoutMs for the whole run, from its first attempt's assignment; 0 is none
 * @param tasks in the order they were written; at least one
 * @param parameters the parameters that declare more than a default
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
    if (tasks.isEmpty() || tasks.size() > Bounds.RUN_TASKS_MAX) {
      throw new IllegalArgumentException("a job has 1 to " + Bounds.RUN_TASKS_MAX + " tasks");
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

  public JobSpec(
      String name, Map<String, String> params, String queue, long timeoutMs, List<TaskSpec> tasks) {
    this(name, params, queue, timeoutMs, tasks, List.of());
  }

  public static JobSpec of(String name, TaskSpec... tasks) {
    return new JobSpec(name, Map.of(), QUEUE_DEFAULT, 0, List.of(tasks));
  }

  public JobSpec as(String otherName, String otherQueue, long otherTimeoutMs) {
    return new JobSpec(
        otherName, params, otherQueue, otherTimeoutMs, tasks, parameters, assets, limits);
  }

  public JobSpec withTasks(List<TaskSpec> others) {
    TaskGraph graph = tasks.changedTo(others);
    return new JobSpec(name, params, queue, timeoutMs, graph, parameters, assets, limits);
  }

  /** Returns a copy with the option set on every task. */
  public <T> JobSpec with(TaskOption<T> option, T value) {
    return mapTasks(task -> task.with(option, value));
  }

  /** The job's tasks and those of its inline jobs. Checks of permissions must cover all of them. */
  public List<TaskSpec> allTasks() {
    return hasInlineJobs() ? withInlineJobs().flatMap(job -> job.tasks.stream()).toList() : tasks;
  }

  /** This job, followed by its inline jobs at any depth. */
  public Stream<JobSpec> withInlineJobs() {
    return Stream.concat(
        Stream.of(this),
        tasks.stream().flatMap(task -> task.inlineJob().stream()).flatMap(JobSpec::withInlineJobs));
  }

  private boolean hasInlineJobs() {
    return tasks.stream().anyMatch(TaskSpec::callsInlineJob);
  }

  /** Changes each inline job, and then this one. */
  public JobSpec mapJobs(UnaryOperator<JobSpec> change) {
    if (!hasInlineJobs()) {
      return change.apply(this);
    }
    UnaryOperator<TaskSpec> inside =
        task ->
            task.inlineJob()
                .map(
                    job ->
                        task.withInlineJob(
                            job.within(this).mapJobs(change).withAssets(Assets.NONE)))
                .orElse(task);
    return change.apply(withTasks(tasks.stream().map(inside).toList()));
  }

  /** Changes each of {@link #allTasks}. */
  public JobSpec mapTasks(UnaryOperator<TaskSpec> change) {
    return mapJobs(job -> job.withTasks(job.tasks.stream().map(change).toList()));
  }

  /** This inline job with the name, queue and assets that it shares with its caller. */
  private JobSpec within(JobSpec caller) {
    return as(caller.name, caller.queue, timeoutMs).withAssets(caller.assets);
  }

  public JobRules rules() {
    return JobRules.of(tasks.getFirst());
  }

  /** Whether the job keeps the behavior of release 0.5, where 0.6 differs. */
  public boolean keepsRelease05() {
    return JobOrigin.isKept(tasks.getFirst());
  }

  /** Adds the marks of an upgrade that the other job has. */
  public JobSpec markedLike(JobSpec other) {
    JobSpec job = this;
    for (TaskOption<Boolean> mark : TaskOption.MARKS) {
      job = other.tasks.getFirst().get(mark) ? job.with(mark, true) : job;
    }
    return job;
  }

  /** Whether the job has any mark of an upgrade. */
  public boolean isMarked() {
    return TaskOption.MARKS.stream().anyMatch(tasks.getFirst()::get);
  }

  /** The job as it was written, without the marks of an upgrade. */
  public JobSpec unmarked() {
    return isMarked() ? mapTasks(TaskSpec::unmarked) : this;
  }

  public JobSpec withAssets(Assets others) {
    return new JobSpec(name, params, queue, timeoutMs, tasks, parameters, others, limits);
  }

  public JobSpec withLimits(RunLimits others) {
    return new JobSpec(name, params, queue, timeoutMs, tasks, parameters, assets, others);
  }

  /** The registered jobs that this one calls. */
  public List<String> nestedJobs() {
    return allTasks().stream()
        .filter(task -> !task.callsInlineJob())
        .flatMap(task -> task.action() instanceof Action.JobCall job ? Stream.of(job.name()) : null)
        .distinct()
        .toList();
  }

  /** The index of the task of this name, or -1. */
  public int indexOf(String task) {
    return tasks.place(task);
  }

  /** The pools that the job's tasks name. */
  public List<String> pools() {
    return List.copyOf(
        allTasks().stream()
            .map(task -> task.get(TaskOption.POOL).name())
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList());
  }
}
