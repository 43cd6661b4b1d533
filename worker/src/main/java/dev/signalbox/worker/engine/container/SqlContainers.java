package dev.signalbox.worker.engine.container;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.rows.sql.ContainerOrder;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.AttemptResources;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a SQL task into a command and a secret file, which any container engine can run.
 *
 * @param memoryBytesMax the database engine's memory limit
 * @param outputBytesMax the limit on stored output
 */
public record SqlContainers(long memoryBytesMax, long outputBytesMax) {
  /** For standalone worker processes, which run no SQL. */
  public static final SqlContainers NONE = new SqlContainers(0, 0);

  /** The command that starts the SQL process in the Signalbox image. */
  private static final Action PROGRAM = new Action.Command(List.of("signalbox-sql"));

  /** Whether {@link #asCommand} converted this request from a SQL task. */
  public static boolean isSql(AttemptOrder order) {
    return order.secretFiles().contains(ContainerOrder.VARIABLE);
  }

  /** Converts a SQL task into a command. Returns other tasks unchanged. */
  public AttemptOrder asCommand(AttemptOrder order) throws CannotRunException {
    TaskSpec task = order.task();
    if (!(task.action() instanceof Action.Database database)) {
      return order;
    }
    Action.Sql sql = database.sql();
    // The engine may be the queue's default, which is not validated for a scheduled run.
    Optional<String> problem = Engines.problem(task);
    if (problem.isPresent()) {
      throw new CannotRunException(ErrorCode.SPEC_INVALID, problem.get());
    }
    long memoryBytes = AttemptResources.sqlEngineBytes(task, memoryBytesMax);
    Map<String, String> connection = order.source().settings();
    RetryPolicy retry = sql.retryStatement() ? task.retry() : RetryPolicy.NONE;
    byte[] file =
        new ContainerOrder(sql, order.params(), connection, memoryBytes, outputBytesMax, retry)
            .toBytes();
    return order
        .withTask(task.withAction(PROGRAM).withLimits(task.limits().withoutMemory()))
        .withSecretFile(ContainerOrder.VARIABLE, file);
  }
}
