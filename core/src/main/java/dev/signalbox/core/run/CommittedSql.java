package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;

/**
 * Detects a SQL attempt whose statements ran, but whose rows or task outputs could not be stored. A
 * retry would repeat the writes. Detection uses error codes, which older workers report too.
 */
public final class CommittedSql {
  static final String NOT_RETRIED = ". It is not retried, because that could repeat its writes";

  /** Log replay must give the same retry decisions, so a change needs a new feature level. */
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
