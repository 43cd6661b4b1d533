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
 * Makes of a SQL program what every container engine can run: a command and a secret file.
 *
 * @param memoryBytesMax what a program's engine may take
 * @param outputBytesMax what is kept of its output
 */
public record SqlContainers(long memoryBytesMax, long outputBytesMax) {
  /** Of workers without a server, which get no SQL. */
  public static final SqlContainers NONE = new SqlContainers(0, 0);

  /** The SQL child in the image that the build makes. */
  private static final Action PROGRAM = new Action.Command(List.of("signalbox-sql"));

  /** Whether the order is one that {@link #asCommand} has made of a SQL program. */
  public static boolean isSql(AttemptOrder order) {
    return order.secretFiles().contains(ContainerOrder.VARIABLE);
  }

  /** Any other order stays as it is. */
  public AttemptOrder asCommand(AttemptOrder order) throws CannotRunException {
    TaskSpec task = order.task();
    if (!(task.action() instanceof Action.Database database)) {
      return order;
    }
    Action.Sql sql = database.sql();
    // Nobody has checked a run that a schedule began on its queue's default engine.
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
