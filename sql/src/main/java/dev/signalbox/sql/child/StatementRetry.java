package dev.signalbox.sql.child;

import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.sql.child.StatementRunner.Ended;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.Failure;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Implements {@code retry: statement}: retries a failed read-only statement on its connection.
 *
 * <p>The text of a query does not show what its views and functions do. Retries therefore run in a
 * read-only transaction, where the database itself rejects a write.
 */
final class StatementRetry {
  private static final int VALIDATION_SECONDS = 5;

  private final SqlOrder order;
  private final Database database;
  private final StatementRunner runner;
  private final StderrLog log;
  private final Cancellation cancellation;

  StatementRetry(
      SqlOrder order,
      Database database,
      StatementRunner runner,
      StderrLog log,
      Cancellation cancellation) {
    this.order = order;
    this.database = database;
    this.runner = runner;
    this.log = log;
    this.cancellation = cancellation;
  }

  /** Runs a statement that follows the {@code earlier} ones, and returns its final result. */
  Ended run(Statement statement, List<Statement> earlier) throws IOException, SQLException {
    Ended end = runner.run(statement);
    for (int tries = 1; tries <= order.statementRetry().count(); tries++) {
      if (end.failure().isEmpty() || cancellation.cancelled()) {
        break;
      }
      Optional<String> obstacle = obstacle(statement, earlier);
      if (obstacle.isPresent()) {
        logNoRetry(statement, obstacle.get());
        break;
      }
      if (!awaitRetry(statement, tries, end.failure().get())) {
        return StatementRunner.cancelled(statement.number(), System.nanoTime());
      }
      Ended next = runReadOnly(statement);
      if (next.failure().filter(StatementRetry::isRejectedWrite).isPresent()) {
        logNoRetry(statement, "it writes through a view or a function");
        break;
      }
      end = next;
    }
    return end;
  }

  /** Why the failed statement must not be retried; empty if it can be. */
  private Optional<String> obstacle(Statement statement, List<Statement> earlier) {
    if (runner.hasOutput()) {
      return Optional.of("it has already returned rows");
    }
    if (statement.kind() == Statement.Kind.EXTENDED) {
      return Optional.of("it is an extended statement");
    }
    StatementEffects effects = new StatementEffects(statement, database.dialect());
    if (!effects.looksReadOnly()) {
      return Optional.of("it is not a read-only query");
    }
    try {
      database.failed();
      if (mayHaveBegunTransaction(earlier) || database.inTransaction()) {
        return Optional.of("it may be part of a transaction");
      }
      if (!database.connection().isValid(VALIDATION_SECONDS)) {
        return Optional.of("the connection is lost");
      }
      return effects.callsOnlyStandardFunctions() || database.confinesFunctions()
          ? Optional.empty()
          : Optional.of("it calls a function that may write");
    } catch (SQLException e) {
      return Optional.of("the connection cannot be used: " + e.getMessage());
    }
  }

  /**
   * Whether the setup SQL or an earlier statement may have begun a transaction, judging by its
   * text. Asking the database is not enough, because the failure may have ended that transaction.
   */
  private boolean mayHaveBegunTransaction(List<Statement> earlier) {
    List<Statement> setup = Splitter.split(order.sql().setup(), database.dialect()).statements();
    return Stream.concat(setup.stream(), earlier.stream())
        .anyMatch(each -> new StatementEffects(each, database.dialect()).mayBeginTransaction());
  }

  /** Returns false if the program is cancelled during the delay. */
  private boolean awaitRetry(Statement statement, int tries, Failure failure) {
    RetryPolicy policy = order.statementRetry();
    long delayMs = policy.delayMs(tries, ThreadLocalRandom.current().nextDouble());
    log.line(
        "statement %d failed, try %d of %d; retrying in %d ms: %s"
            .formatted(
                statement.number(),
                tries,
                policy.count() + 1,
                delayMs,
                failure.message().lines().findFirst().orElse("")));
    return !cancellation.await(delayMs);
  }

  private Ended runReadOnly(Statement statement) throws IOException, SQLException {
    if (!database.hasReadOnlyTransactions()) {
      return runner.run(statement);
    }
    database.control("start transaction read only");
    Ended end = runner.run(statement);
    if (end.failure().isEmpty()) {
      database.control("commit");
    } else if (!database.connection().isClosed()) {
      database.control("rollback");
    }
    return end;
  }

  /** DuckDB has no SQLSTATE for this error. */
  private static boolean isRejectedWrite(Failure failure) {
    return failure.sqlState().equals("25006")
        || failure.message().contains("transaction is launched in read-only mode");
  }

  private void logNoRetry(Statement statement, String reason) {
    log.line("statement " + statement.number() + " is not retried: " + reason);
  }
}
