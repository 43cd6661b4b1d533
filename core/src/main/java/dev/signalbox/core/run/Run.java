package dev.signalbox.core.run;

import dev.signalbox.core.collect.SharedList;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One execution of a job. Immutable: a change makes a new one, so readers need no lock.
 *
 * @param id its number
 * @param submission what was asked for
 * @param spec what it does: the submitted job, with the tasks that were made on the way
 * @param index of the log entry that submitted it; a node that has not applied it yet does not know
 *     the run
 * @param createdMs when it was submitted, wall time of the leader, milliseconds since 1970
 * @param startedMs when its first attempt was assigned; 0 is not yet
 * @param endedMs when it ended; 0 is not yet
 * @param state where it stands
 * @param stop why it is being stopped
 * @param message for people
 * @param tasks in the order of the spec
 * @param changes its story so far; QUEUED, with which each begins, is not in it
 */
public record Run(
    RunId id,
    Submission submission,
    JobSpec spec,
    long index,
    long createdMs,
    long startedMs,
    long endedMs,
    RunState state,
    StopCause stop,
    String message,
    Tasks tasks,
    List<Change> changes) {

  public Run {
    changes = SharedList.copyOf(changes);
  }

  /** A run as it is submitted: tasks that wait for nothing are READY. */
  public static Run submitted(RunId id, Submission submission, long index, long nowMs) {
    List<TaskSpec> specs = submission.spec().tasks();
    Reuse reuse = submission.origin().reuse();
    List<Task> tasks =
        reuse != null
            ? Collections.nCopies(specs.size(), Task.WAITING)
            : specs.size() == 1
                ? List.of(atFirst(specs.getFirst()))
                : specs.stream().map(Run::atFirst).toList();
    return new Run(
        id,
        submission,
        reuse == null ? submission.spec() : reuse.applyTo(submission.spec(), 0),
        index,
        nowMs,
        0,
        0,
        RunState.QUEUED,
        StopCause.NONE,
        "",
        Tasks.of(tasks),
        List.of());
  }

  private static Task atFirst(TaskSpec task) {
    boolean waits =
        !task.needs().isEmpty()
            || !task.when().condition().isEmpty()
            || !task.fanOut().isNone()
            || task.action() instanceof Action.JobCall;
    return waits ? Task.WAITING : Task.READY;
  }

  /** The values that a task can read, by their {@code ValueNames}. */
  public Values inputs(int task) {
    return new Inputs(this, FeatureLevel.CURRENT).of(task);
  }

  /** Evaluates a task's references. Decisions use {@link RunContext#resolver} instead. */
  public Resolver resolver(int task) {
    return resolver(task, FeatureLevel.CURRENT);
  }

  /** The same at another level. */
  public Resolver resolver(int task, FeatureLevel level) {
    return new Inputs(this, level).resolver(task, List.of());
  }

  /** The parameters and variables of the job that a task belongs to, which may be nested. */
  public Values parameters(int task) {
    return nestedJobOf(task).map(Action.NestedJob::values).orElseGet(submission::effectiveValues);
  }

  /** The nested job that a task belongs to. */
  public Optional<Action.NestedJob> nestedJobOf(int task) {
    String parent = taskSpec(task).parent();
    return !parent.isEmpty()
            && taskSpec(spec.indexOf(parent)).action() instanceof Action.NestedJob job
        ? Optional.of(job)
        : Optional.empty();
  }

  /** A task's own outputs, from its last attempt or from an earlier run. */
  public Values values(int task) {
    return task(task)
        .last()
        .map(Attempt::values)
        .or(() -> Reuse.successOf(this, task).map(Reuse.Result::values))
        .orElse(Values.NONE);
  }

  /** The artifacts that a task passes on, from its own end or from an earlier run. */
  public Optional<Blob> artifacts(int task) {
    boolean always =
        task(task).state().terminal() && taskSpec(task).get(TaskOption.ARTIFACTS_ALWAYS);
    return task(task)
        .last()
        .filter(attempt -> always || attempt.state() == AttemptState.SUCCEEDED)
        .map(Attempt::artifacts)
        .or(() -> Reuse.successOf(this, task).map(Reuse.Result::artifacts));
  }

  /** The files that a task finds: those of its job, or of the job within the run. */
  public Assets assets(int task) {
    if (taskSpec(task).get(TaskOption.NO_ASSETS)) {
      return Assets.NONE;
    }
    return nestedJobOf(task).map(Action.NestedJob::assets).orElse(spec.assets());
  }

  /** As it is written down: the files of a kept job are there with the job. */
  public Run brief() {
    return submission.origin().version() > 0 ? withAssets(Assets::reference) : this;
  }

  /** With other assets instead of those that it has. */
  public Run withAssets(UnaryOperator<Assets> change) {
    return Assets.areIn(spec) ? withSpecs(job -> Assets.map(job, change)) : this;
  }

  /** See {@link TaskOption#PREDATES_LEVEL_5}. */
  public Run predatingLevel5() {
    return withSpecs(job -> job.with(TaskOption.PREDATES_LEVEL_5, true));
  }

  @SuppressWarnings("ReferenceEquality") // Most runs have what was submitted, be it ever so long.
  private Run withSpecs(UnaryOperator<JobSpec> change) {
    JobSpec submitted = change.apply(submission.spec());
    return new Run(
        id,
        submission.withFormOf(submitted),
        spec == submission.spec() ? submitted : change.apply(spec),
        index,
        createdMs,
        startedMs,
        endedMs,
        state,
        stop,
        message,
        tasks,
        changes);
  }

  public Task task(int index) {
    return tasks.get(index);
  }

  public TaskSpec taskSpec(int index) {
    return spec().tasks().get(index);
  }

  /** The attempt that is assigned or runs; there must be one. */
  public Attempt liveAttempt(int task) {
    return task(task).live().orElseThrow();
  }

  /** Whether the run is being stopped, and this task with it: some run all the same. */
  public boolean stopped(int task) {
    TriggerRule rule = taskSpec(task).when().rule();
    boolean goesOn =
        rule == TriggerRule.ALWAYS || (rule == TriggerRule.ANY_FAILED && stop == StopCause.TIMEOUT);
    return stop.requested() && (stop == StopCause.AT_ONCE || !goesOn);
  }

  /**
   * Whether the task has failed or was cancelled, and is neither optional nor in an optional job.
   */
  public boolean failsRun(int task) {
    TaskState end = task(task).state();
    for (int at = task; at >= 0 && end == TaskState.FAILED && !stopped(task); at = enclosing(at)) {
      if (taskSpec(at).get(TaskOption.OPTIONAL)) {
        return false;
      }
    }
    return end.failure();
  }

  /** The loop or the nested job that a task is part of, or -1. */
  private int enclosing(int task) {
    int loop = spec.indexOf(taskSpec(task).fanOut().of());
    return loop >= 0 && loop != task ? loop : spec.indexOf(taskSpec(task).parent());
  }

  /** Whether it was found to be late: else a run that goes on by itself has nothing to say. */
  public boolean isLate() {
    return !state.terminal() && !stop.requested() && !message.isEmpty();
  }

  /** How many attempts it has had so far; the next attempt's ordinal. */
  public int attemptsTotal() {
    return tasks.attempts();
  }

  /** The key of an attempt of this run. */
  public AttemptKey key(int task, Attempt attempt) {
    return new AttemptKey(id, taskSpec(task).name(), attempt.number(), attempt.fence());
  }

  /** What a worker needs to know of it that has one of its tasks: as if it had no other. */
  public Run only(int task) {
    Task now = task(task);
    TaskSpec one = TaskResources.forWorker(this, task);
    boolean reads =
        !one.needs().isEmpty() || !one.parent().isEmpty() || one.get(TaskOption.EXPRESSIONS);
    JobSpec alone =
        new JobSpec(
                spec.name(),
                one.parent().isEmpty() ? spec.params() : Map.of(),
                spec.queue(),
                spec.timeoutMs(),
                List.of(one.withNeeds().withFanOut(FanOut.NONE).withParent("")),
                one.parent().isEmpty() ? spec.parameters() : List.of())
            .withAssets(assets(task));
    return new Run(
        id,
        submission
            .withSpec(alone)
            .withValues(reads ? inputs(task) : submission.values())
            .withOrigin(originFor(task)),
        alone,
        index,
        createdMs,
        startedMs,
        endedMs,
        state,
        stop,
        message,
        Tasks.of(
            List.of(
                new Task(now.state(), "", 0, Adoption.attempts(now))
                    .withChildren(ChildTasks.forWorker(this, task)))),
        List.of());
  }

  /** Has what a worker cannot derive from the task alone. */
  private Origin originFor(int task) {
    RunDetails zoned = RunDetails.decode(Map.of(), submission.origin().details().zone());
    return Origin.NONE.withDetails(
        taskSpec(task).action() instanceof Action.Copy
            ? zoned.with(details -> details.appends = CopyIds.forWorker(this, task))
            : zoned);
  }

  public Run started(long ms) {
    return new Run(
        id,
        submission,
        spec,
        index,
        createdMs,
        ms,
        0,
        RunState.RUNNING,
        stop,
        message,
        tasks,
        SharedList.grown(changes, Change.of(RunState.RUNNING, ms)));
  }

  public Run stopping(StopCause cause, String why) {
    return new Run(
        id,
        submission,
        spec,
        index,
        createdMs,
        startedMs,
        endedMs,
        state,
        cause,
        why,
        tasks,
        changes);
  }

  /** With other times, which are no step of its story. */
  public Run moved(long started, List<Task> moved) {
    return new Run(
        id,
        submission,
        spec,
        index,
        createdMs,
        started,
        endedMs,
        state,
        stop,
        message,
        Tasks.of(moved),
        changes);
  }

  /** As readers see it who shall know why it waits. */
  public Run waiting(String why) {
    return stopping(stop, why);
  }

  public Run ended(RunState end, String why, long ms) {
    return new Run(
        id,
        submission,
        spec,
        index,
        createdMs,
        startedMs,
        Math.max(ms, startedMs), // The clock may have been set back.
        end,
        stop,
        why,
        tasks,
        SharedList.grown(changes, Change.of(end, ms)));
  }

  /** With more tasks at its end, which wait. */
  public Run with(JobSpec more) {
    List<Task> all = new ArrayList<>(tasks);
    while (all.size() < more.tasks().size()) {
      all.add(Task.WAITING);
    }
    return with(more, Tasks.of(all), changes);
  }

  /** With another task at the index and one more step in its story. */
  public Run with(int taskIndex, Task task, Change change) {
    return with(spec, tasks.with(taskIndex, task), SharedList.grown(changes, change));
  }

  /** With another task at the index, which is no step of the story. */
  public Run with(int taskIndex, Task task) {
    return with(spec, tasks.with(taskIndex, task), changes);
  }

  private Run with(JobSpec newSpec, Tasks newTasks, List<Change> newChanges) {
    return new Run(
        id,
        submission,
        newSpec,
        index,
        createdMs,
        startedMs,
        endedMs,
        state,
        stop,
        message,
        newTasks,
        newChanges);
  }
}
