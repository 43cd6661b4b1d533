package dev.signalbox.worker.session;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.submission.TaskEvent;
import dev.signalbox.core.value.Values;
import dev.signalbox.worker.engine.Announcements;
import java.util.List;
import java.util.Map;

/** Builds the report of an attempt's end. */
final class EndReports {
  private EndReports() {}

  /**
   * Moves the announcements out of the outputs.
   *
   * @param resumable whether its outputs are reported even if it has failed
   */
  static AttemptCommand.ReportEnded of(
      AttemptKey key, Outcome outcome, boolean resumable, long startedMs, double random) {
    var plain = new AttemptCommand.ReportEnded(key, outcome, startedMs, random);
    boolean succeeded = outcome.state() == AttemptState.SUCCEEDED;
    // A program that continues at its failed statement inherits the announcements as outputs.
    if (outcome.values().isEmpty() || (!succeeded && outcome.values().has(SqlSteps.RESUME_VALUE))) {
      return plain;
    }
    Outcome told =
        outcome.with(
            (succeeded || resumable) ? Announcements.without(outcome.values()) : Values.NONE);
    try {
      Map<String, String> outputs = succeeded ? outcome.values().texts() : Map.of();
      return plain.with(told, Announcements.in(outputs)).sending(TaskEvent.in(outputs));
    } catch (IllegalArgumentException e) {
      return refused(plain, String.valueOf(e.getMessage()));
    }
  }

  /**
   * A success whose updates or events cannot be recorded is a failure, because jobs wait for them.
   */
  static AttemptCommand.ReportEnded refused(AttemptCommand.ReportEnded end, String why) {
    String what = end.events().isEmpty() ? "dataset updates" : "events";
    Outcome failed =
        Outcome.failed(
            ErrorCode.TASK_OUTPUTS_INVALID, "cannot record the task's " + what + ": " + why);
    Outcome told =
        end.outcome().silent()
            ? failed.silently()
            : failed.withOutputBytes(end.outcome().outputBytes());
    return end.with(told, DatasetReport.NONE).sending(List.of());
  }
}
