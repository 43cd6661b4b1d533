package dev.signalbox.sql.database;

import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

abstract sealed class JdbcDatabase implements Database permits Postgres, MariaDb, Sqlite, DropIn {
  /** The JDBC fetch size. It is small because a row may have a megabyte. */
  static final int FETCH_ROWS = 100;

  private final Connection connection;

  JdbcDatabase(Connection connection) {
    this.connection = connection;
  }

  @Override
  public final Connection connection() {
    return connection;
  }

  @Override
  public Statement statement(String body) throws SQLException {
    Statement statement = connection.createStatement();
    // Send braces unchanged, instead of treating them as JDBC escapes.
    statement.setEscapeProcessing(false);
    statement.setFetchSize(FETCH_ROWS);
    return statement;
  }

  /** Sends a statement, and returns whether its first result has rows. */
  boolean execute(Statement run, String body) throws SQLException {
    return run.execute(body);
  }

  /** As {@link #run}, for databases whose statements may have several results. */
  final long runAll(Statement run, dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    long returned = -1;
    long changed = -1;
    boolean isRows = execute(run, statement.body().text());
    while (true) {
      if (isRows) {
        try (ResultSet rows = run.getResultSet()) {
          returned = Math.max(0, returned) + reader.read(new JdbcRows(this, rows));
        }
      } else {
        long count = changed(run);
        if (count < 0) {
          return returned < 0 ? changed : returned;
        }
        changed = count;
      }
      // An error that follows the previous result is thrown here.
      isRows = run.getMoreResults();
    }
  }

  @Override
  public void succeeded() throws SQLException {
    // In autocommit mode there is nothing to do.
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
