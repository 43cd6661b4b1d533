package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.Failure;
import dev.signalbox.sql.database.ReadOnlyException;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Rows;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;

/** Prepares a new connection: declares the parameters and runs the setup statements. */
final class SessionSetup {
  private final String setup;
  private final Map<String, String> params;
  private final StderrLog terminal;
  private final Cancellation cancellation;

  SessionSetup(
      String setup, Map<String, String> params, StderrLog terminal, Cancellation cancellation) {
    this.setup = setup;
    this.params = params;
    this.terminal = terminal;
    this.cancellation = cancellation;
  }

  /** Throws RejectedException if a statement fails, and InterruptedException if cancelled. */
  void run(Database database)
      throws RejectedException, SQLException, IOException, InterruptedException {
    database.declare(params);
    if (setup.isEmpty()) {
      return;
    }
    for (Statement statement : Splitter.split(setup, database.dialect()).statements()) {
      if (cancellation.cancelled()) {
        throw new InterruptedException();
      }
      runOne(database, statement);
    }
  }

  private void runOne(Database database, Statement statement)
      throws RejectedException, ReadOnlyException, IOException, InterruptedException {
    String body = statement.body().text();
    try {
      StatementRunner.execute(database, statement, SessionSetup::drain, cancellation);
    } catch (ReadOnlyException e) {
      throw e;
    } catch (SQLException e) {
      if (cancellation.cancelled()) {
        throw new InterruptedException();
      }
      Failure failure = database.failure(e, body).without(terminal.secrets());
      String subject =
          ErrorCode.SQL_SETUP_FAILED.message(
              "statement " + statement.number() + " of the setup failed");
      throw new RejectedException(FailureReport.text(subject, setup, statement, failure));
    }
  }

  /** Reads all rows, because a streaming query is complete only after its last row. */
  private static long drain(Rows rows) throws SQLException {
    long count = 0;
    while (rows.next()) {
      count++;
    }
    return count;
  }
}
