package dev.signalbox.worker.session;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.report.DatasetReport;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.OutputPlan;
import dev.signalbox.core.submission.TaskEvent;
import dev.signalbox.core.value.Values;
import dev.signalbox.worker.engine.Announcements;
import java.util.List;

/**
 * Builds the report of an attempt's end.
 *
 * @param resumable whether its outputs are reported even if it has failed
 * @param mayBeOld whether the task may be from release 0.4, which had no events
 * @param state the task state that the attempt has read, if the plan patches it
 * @param item the loop item to name in an error, if the run does not show it
 */
record EndReports(
    boolean resumable,
    boolean mayBeOld,
    FailureAdvice advice,
    OutputPlan plan,
    Values state,
    String item,
    HeapExhaustion heap) {
  private static final int ITEM_CHARS_MAX = 300;

  static final EndReports PLAIN =
      new EndReports(
          false, false, FailureAdvice.NONE, OutputPlan.NONE, Values.NONE, "", HeapExhaustion.NONE);

  static EndReports forAttempt(
      WorkerPort.Held attempt, TaskSpec task, WorkerContext.OutputFiles files) {
    boolean hidesItem =
        !attempt.run().taskSpec(attempt.task()).get(TaskOption.STORED_ITEM).isEmpty();
    OutputPlan plan = OutputPlan.in(attempt.environment());
    return new EndReports(
        task.get(TaskOption.EXPRESSIONS) || !task.get(TaskOption.SETS_VARS).isEmpty(),
        attempt.rules().mayBeOld() && task.get(TaskOption.SENDS).isEmpty(),
        FailureAdvice.of(task),
        plan,
        plan.patchesState() ? attempt.resolver().values().below("state.") : Values.NONE,
        hidesItem ? task.env().getOrDefault(FanOut.VARIABLE, "") : "",
        HeapExhaustion.of(attempt, task, files));
  }

  /** Builds the report, moving dataset updates and events out of the task outputs. */
  AttemptCommand.ReportEnded of(AttemptKey key, Outcome ended, long startedMs, double random) {
    Outcome outcome = advice.addTo(heap.markIn(ended));
    if (!item.isEmpty() && outcome.state() != AttemptState.SUCCEEDED) {
      outcome = outcome.withNote("item: " + Bounds.cut(item, ITEM_CHARS_MAX));
    }
    var plain = new AttemptCommand.ReportEnded(key, outcome, startedMs, random);
    boolean succeeded = outcome.state() == AttemptState.SUCCEEDED;
    // A failed SQL program that can resume keeps all its outputs for the next attempt.
    if (outcome.values().isEmpty() || (!succeeded && outcome.values().has(SqlSteps.RESUME_VALUE))) {
      return plain;
    }
    Outcome reported =
        outcome.with(
            (succeeded || resumable) ? Announcements.without(outcome.values()) : Values.NONE);
    try {
      Values outputs = succeeded ? outcome.values() : Values.NONE;
      return withEvents(plain.with(reported, Announcements.in(outputs.texts())), outputs);
    } catch (IllegalArgumentException e) {
      return rejected(plain, String.valueOf(e.getMessage()));
    }
  }

  /** Fails an attempt whose dataset updates or events cannot be recorded, since jobs await them. */
  static AttemptCommand.ReportEnded rejected(AttemptCommand.ReportEnded end, String why) {
    return rejected(end, end.events().isEmpty() ? "dataset updates" : "events", why);
  }

  private static AttemptCommand.ReportEnded rejected(
      AttemptCommand.ReportEnded end, String what, String why) {
    Outcome failed =
        Outcome.failed(
            ErrorCode.TASK_OUTPUTS_INVALID, "cannot record the task's " + what + ": " + why);
    Outcome reported =
        end.outcome().silent()
            ? failed.silently()
            : failed.withOutputBytes(end.outcome().outputBytes());
    return end.with(reported, DatasetReport.NONE).sending(List.of());
  }

  private AttemptCommand.ReportEnded withEvents(AttemptCommand.ReportEnded end, Values outputs) {
    try {
      return end.sending(TaskEvent.in(outputs.texts()));
    } catch (IllegalArgumentException e) {
      if (!mayBeOld) {
        return rejected(end, "events", TaskEvent.OUTPUT + ": " + e.getMessage());
      }
      // A task written for release 0.4 may use this output name for its own data. Keep it as an
      // ordinary output, without the sequence number that was appended to its name.
      Values.Builder all = end.outcome().values().edit();
      outputs
          .filter(TaskEvent::isOutput)
          .texts()
          .forEach(
              (name, text) ->
                  all.putText(
                      name.replaceFirst("^(" + TaskEvent.OUTPUT + ")_0\\p{XDigit}{3,}$", "$1"),
                      text));
      return end.with(end.outcome().with(all.build()), end.datasets());
    }
  }
}
