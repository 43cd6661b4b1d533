package dev.signalbox.core.taskstate;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.queue.Claim;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes task state. An attempt holds a {@link Claim} on its state from the read to the
 * write, and only a report with its fence can end it, so no update is lost or stale.
 */
public final class TaskStateDecisions {
  private TaskStateDecisions() {}

  /** Reads the task's state. Returns false if a condition on that state has ended the task. */
  public static boolean read(Step<? extends TaskStateView> step, Run run, int task) {
    return run.taskSpec(task).get(TaskOption.STATE).isEmpty()
        || step.rulesOf(run.id())
            .readState(task, step.state().taskStates().values(StateKey.of(run, task)));
  }

  /** The outcome, or a failure if its state cannot be stored. */
  public static Outcome checked(TaskStateView state, Run run, int task, Outcome outcome) {
    return after(state, run, task, outcome)
        .flatMap(state.taskStates()::problem)
        .map(Outcome::failed)
        .orElse(outcome);
  }

  /** The task's state after the outcome; empty if it is unchanged. */
  public static Optional<TaskStates.Stored> after(
      TaskStateView state, Run run, int task, Outcome outcome) {
    Set<String> declared = run.taskSpec(task).get(TaskOption.STATE).keySet();
    if (declared.isEmpty() || outcome.state() != AttemptState.SUCCEEDED) {
      return Optional.empty();
    }
    StateKey key = StateKey.of(run, task);
    Values.Builder changed = state.taskStates().values(key).edit();
    for (String name : declared) {
      // The maximum of no new rows is NULL, which must not reset a watermark.
      outcome
          .values()
          .find(name)
          .filter(value -> !value.isNullOrEmpty())
          .ifPresent(value -> changed.put(name, value));
    }
    Values values = changed.build();
    return values.equals(state.taskStates().values(key))
        ? Optional.empty()
        : Optional.of(new TaskStates.Stored(key, values, run.id().toString(), state.clockMs()));
  }

  public static Decision set(Step<? extends TaskStateView> step, SetTaskState set) {
    TaskStateView state = step.state();
    if (!state.lines().pools().hasRoom(Claim.onState(set.key()))) {
      return Step.rejected(
          ErrorCode.TASK_STATE_IN_USE,
          "task "
              + Quoting.quote(set.key().task())
              + " is running; wait for it, or cancel its run");
    }
    Values.Builder values =
        (set.values().isEmpty() ? Values.NONE : state.taskStates().values(set.key())).edit();
    set.values().forEach((name, text) -> values.put(name, TypedValue.untyped(text)));
    var next = new TaskStates.Stored(set.key(), values.build(), set.author(), state.clockMs());
    Optional<String> problem = state.taskStates().problem(next);
    if (problem.isPresent()) {
      return Step.rejected(Decision.Reason.CODED, problem.get());
    }
    step.emit(new TaskStateStored(next));
    return step.accepted();
  }
}
