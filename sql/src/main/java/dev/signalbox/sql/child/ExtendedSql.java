package dev.signalbox.sql.child;

import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.sql.SQLException;

/** Runs SQL extensions such as TO TRAIN. Implemented by module {@code ml}, loaded lazily. */
public interface ExtendedSql {
  /**
   * What a statement can use.
   *
   * @param source the whole statement, as it was written
   * @param results writes a result to the program's output; a statement may have several
   * @param log for progress and metrics
   * @param store has the models and result tables; the same as {@code database}, unless the task
   *     names another
   * @param run the id of the run; empty if it is unknown
   */
  record Context(
      Database database,
      Statement source,
      Database.ResultReader results,
      StderrLog log,
      Cancellation cancellation,
      ExtendedStatement statement,
      Database store,
      String run) {
    public boolean storesElsewhere() {
      return !store.equals(database);
    }
  }

  /** Fails if the statement cannot create its tables in the database for models and results. */
  void checkStore(Context context) throws SQLException, IOException;

  /**
   * Runs a statement whose syntax and attributes have been checked.
   *
   * @return the number of rows returned or written; -1 if that does not apply
   * @throws SQLException if the database fails, or the statement is cancelled
   * @throws IOException if the output is closed
   */
  long run(ExtendedStatement statement, Context context) throws SQLException, IOException;
}
