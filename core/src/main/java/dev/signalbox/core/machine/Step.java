package dev.signalbox.core.machine;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.validation.Variables;
import java.util.function.Consumer;

/**
 * The context for deciding one command. Events apply immediately, so the next rule sees them.
 *
 * @param <S> the part of the state that the deciding feature reads
 */
public interface Step<S extends StateView> {
  S state();

  void emit(Event event);

  /** Applies an event to its run, and returns the updated run. */
  Run emit(RunEvent event);

  /** Sends a worker an instruction, in addition to those derived from events. */
  void tell(Effect effect);

  RunContext context();

  RunRules rulesOf(RunId run);

  /** Starts a run, and evaluates the conditions of its first tasks. */
  RunId submit(Submission submission, Variables variables);

  /**
   * Starts a run that no client submitted. The run fails if a variable is missing.
   *
   * @param begun receives the run's id before the run can end, which may happen immediately
   */
  RunId submit(Submission submission, Consumer<RunId> begun);

  /** Schedules a check of a task's dataset wait for the end of this command. */
  void checkWait(TaskRef task);

  /**
   * Records that the run is cancelled in favor of a newer run of its job. Dependent jobs then stop
   * waiting for it, instead of waiting for it to be retried.
   */
  void replaced(RunId run);

  Decision accepted();

  /** Accepts the command, and includes its run in the current or final state. */
  Decision accepted(RunId id);

  static Decision rejected(Decision.Reason reason, String detail) {
    return new Decision.Rejected(reason, detail);
  }

  static Decision rejected(ErrorCode code, String text) {
    return rejected(Decision.Reason.CODED, code.message(text));
  }
}
