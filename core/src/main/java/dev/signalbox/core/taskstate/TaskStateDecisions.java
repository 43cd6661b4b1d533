package dev.signalbox.core.taskstate;

import dev.signalbox.core.budget.StateBudget.Purpose;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskRenames;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.queue.Claim;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Carryover;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads and writes the values that tasks keep between runs. An attempt locks them with a {@link
 * Claim} from the read to the write. Only a report with the attempt's fencing token can end it, so
 * no update is lost or stale.
 */
public final class TaskStateDecisions {
  private TaskStateDecisions() {}

  /** Loads the task's stored values. Returns false if a condition on them has ended the task. */
  public static boolean read(Step<? extends TaskStateView> step, Run run, int task) {
    if (run.taskSpec(task).get(TaskOption.STATE).isEmpty()) {
      return true;
    }
    TaskStates states = step.state().taskStates();
    StateKey key = StateKey.of(run, task);
    states.find(run, task).ifPresent(stored -> move(step, stored, key));
    Values values =
        WorkingCopies.keyOf(step.state(), run, key)
            .flatMap(states::find)
            .map(TaskStates.Stored::values)
            .or(() -> Carryover.stateFor(run, task))
            .or(
                () ->
                    WorkingCopies.ofRetriedBackfill(step.state(), run, key)
                        .flatMap(states::find)
                        .map(TaskStates.Stored::values))
            // The latest values of a backfill without a copy are those that the task read before.
            .or(
                () ->
                    Carryover.startOf(run, task)
                        .filter(_ -> RunMetadata.hasBackfillState(run))
                        .map(Carryover.Start::first))
            .orElse(states.values(key));
    return step.rulesOf(run.id()).readState(task, values);
  }

  /** Returns the outcome, or a failure if the values to keep for later runs cannot be stored. */
  public static Outcome checked(TaskStateView state, Run run, int task, Outcome outcome) {
    List<TaskStates.Stored> changes = after(state, run, task, outcome);
    Optional<String> problem =
        changes.stream()
            .flatMap(next -> state.taskStates().problem(next, state.rules().limits()).stream())
            .findFirst();
    if (problem.isPresent() || changes.isEmpty()) {
      return problem.map(Outcome::failed).orElse(outcome);
    }
    if (WorkingCopies.hasLostBackfill(state, run, task)) {
      return outcome.withNote(
          WarningCode.STATE_BACKFILL.of(
              "the backfill has ended, so the task read the job's state, and may have repeated the backfill's work"));
    }
    Values result = changes.getFirst().values();
    Values start =
        Values.of(run.taskSpec(task).get(TaskOption.STATE)).with(run.task(task).stored());
    if (RunMetadata.hasBackfillState(run)
        && state.rules().flow().warnsOfBackfillState()
        && WorkingCopies.goesBack(result, start)) {
      return outcome.withNote(
          WarningCode.STATE_BACKFILL.of(
              "a backfill does not store the task's state, so the next run may load the same rows again; set backfill-state: true"));
    }
    return state
        .taskStates()
        .find(StateKey.of(run, task))
        .filter(now -> !now.values().equals(result) && !RunMetadata.hasBackfillState(run))
        .filter(now -> changes.stream().noneMatch(next -> next.key().equals(now.key())))
        .map(now -> outcome.withNote("the state from " + now.author() + " is kept"))
        .orElse(outcome);
  }

  /** The stored task values that this outcome changes, with their new contents. */
  public static List<TaskStates.Stored> after(
      TaskStateView state, Run run, int task, Outcome outcome) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.get(TaskOption.STATE).isEmpty() || outcome.state() != AttemptState.SUCCEEDED) {
      return List.of();
    }
    StateKey key = StateKey.of(run, task);
    List<TaskStates.Stored> changes = new ArrayList<>();
    String author = run.id().toString();
    Optional<StateKey> copy = WorkingCopies.keyOf(state, run, key);
    if (copy.isPresent()) {
      Values own = updated(spec, run.task(task).stored(), outcome.values());
      changes.add(new TaskStates.Stored(copy.get(), own, author, state.clockMs()));
      // The backfill's later runs continue from here, unless they have already moved on.
      WorkingCopies.ofRetriedBackfill(state, run, key)
          .filter(
              shared ->
                  state.taskStates().find(shared).stream()
                      .allMatch(
                          now ->
                              WorkingCopies.hasRead(run, task, now)
                                  && !WorkingCopies.goesBack(now.values(), own)))
          .ifPresent(
              shared -> changes.add(new TaskStates.Stored(shared, own, author, state.clockMs())));
    }
    Values current = state.taskStates().values(key);
    Values next = updated(spec, current, outcome.values());
    boolean rewinds =
        RunMetadata.of(run).inputs().sharesState() && WorkingCopies.goesBack(current, next);
    if (!next.equals(current)
        && !rewinds
        && (copy.isEmpty() || WorkingCopies.mayPublish(state.taskStates(), run, task, next))) {
      changes.add(new TaskStates.Stored(key, next, author, state.clockMs()));
    }
    return changes;
  }

  /** The task's stored values after a successful attempt with these outputs. */
  public static Values updated(TaskSpec task, Values state, Values outputs) {
    Values.Builder changed = state.edit();
    for (String name : task.get(TaskOption.STATE).keySet()) {
      // SQL's max() over no rows is NULL, which must not reset a stored watermark.
      outputs
          .find(name)
          .filter(value -> !value.isNullOrEmpty())
          .ifPresent(value -> changed.put(name, value));
    }
    return changed.build();
  }

  public static void renameJob(Step<? extends TaskStateView> step, String from, String to) {
    for (TaskStates.Stored stored : step.state().taskStates().ofJob(from)) {
      move(step, stored, new StateKey(to, stored.key().task()));
    }
  }

  /** Moves stored values to the tasks' new names. Calls {@code renames} only if there are any. */
  public static void renameTasks(
      Step<? extends TaskStateView> step, String job, Supplier<TaskRenames> renames) {
    List<TaskStates.Stored> states = step.state().taskStates().ofJob(job);
    if (!states.isEmpty()) {
      TaskRenames tasks = renames.get();
      for (TaskStates.Stored stored : states) {
        move(step, stored, new StateKey(job, tasks.current(stored.key().task())));
      }
    }
  }

  /** Moves stored values to another key. If that has values too, the more recent ones win. */
  private static void move(
      Step<? extends TaskStateView> step, TaskStates.Stored from, StateKey to) {
    if (step.state()
        .taskStates()
        .find(to)
        .filter(other -> other.timeMs() >= from.timeMs())
        .isEmpty()) {
      step.emit(new TaskStateStored(from.deleted()));
      step.emit(new TaskStateStored(from.withKey(to)));
    }
  }

  public static Decision clear(Step<? extends TaskStateView> step, ClearJobState clear) {
    List<TaskStates.Stored> all = step.state().taskStates().ofJob(clear.job());
    Optional<Decision> inUse =
        all.stream().flatMap(each -> inUse(step.state(), each.key()).stream()).findFirst();
    if (inUse.isPresent()) {
      return inUse.get();
    }
    all.forEach(each -> step.emit(new TaskStateStored(each.deleted())));
    return step.accepted();
  }

  private static Optional<Decision> inUse(TaskStateView state, StateKey key) {
    return state.readyQueues().pools().hasRoom(Claim.onState(key))
        ? Optional.empty()
        : Optional.of(
            Step.rejected(
                ErrorCode.TASK_STATE_IN_USE,
                "task "
                    + Quoting.quote(key.task())
                    + " is running; wait for it, or cancel its run"));
  }

  public static Decision set(Step<? extends TaskStateView> step, SetTaskState set) {
    TaskStateView state = step.state();
    Optional<Decision> inUse = inUse(state, set.key());
    if (inUse.isPresent()) {
      return inUse.get();
    }
    Values.Builder values =
        (set.values().isEmpty() ? Values.NONE : state.taskStates().values(set.key())).edit();
    set.values().forEach((name, text) -> values.put(name, TypedValue.untyped(text)));
    var next = new TaskStates.Stored(set.key(), values.build(), set.author(), state.clockMs());
    long addedBytes = state.taskStates().addedBytes(next);
    Optional<String> problem =
        state
            .taskStates()
            .problem(next, state.rules().limits())
            .or(() -> state.budget().rejection(set.key().job(), addedBytes, Purpose.REQUEST));
    if (problem.isPresent()) {
      return Step.rejected(Decision.Reason.CODED, problem.get());
    }
    step.emit(new TaskStateStored(next));
    return step.accepted();
  }
}
