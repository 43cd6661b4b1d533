package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;

/**
 * A SQL attempt whose statements have run, but whose rows or task outputs could not be kept. A
 * retry would repeat the writes. It is known by its error code, which earlier workers report too.
 */
public final class CommittedSql {
  static final String NOT_RETRIED = ". It is not retried, because that could repeat its writes";

  /** The log replays this decision: a change to the list needs a feature level. */
  private static final List<ErrorCode> CODES =
      List.of(
          ErrorCode.EXEC_OUTPUT_LIMIT,
          ErrorCode.CONTAINER_OUTPUT_LOST,
          ErrorCode.SQL_RESULT_TOO_LARGE,
          ErrorCode.TASK_OUTPUTS_INVALID,
          ErrorCode.TASK_OUTPUTS_TOO_LARGE);

  private CommittedSql() {}

  public static boolean lostItsRows(TaskSpec task, Outcome outcome) {
    return task.action() instanceof Action.Database
        && CODES.stream().anyMatch(code -> code.isCodeOf(outcome.message()));
  }
}
