package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Objects;

/**
 * An open connection to one kind of database. To add a kind, add a class and a line in {@link
 * #open}; callers do not depend on the kind. Each class loads its own driver, so a program loads
 * only the driver that it needs.
 */
public sealed interface Database extends AutoCloseable permits DuckDb, JdbcDatabase {
  Dialect dialect();

  /** The underlying JDBC connection. Callers can treat it as being in autocommit mode. */
  Connection connection();

  /** Makes the run's parameters available to statements as values, never as SQL text. */
  void declare(Map<String, String> params) throws SQLException;

  /**
   * Creates a JDBC statement that streams its rows.
   *
   * @param body the SQL text, from its first word
   */
  Statement statement(String body) throws SQLException;

  /**
   * Runs a statement and reads all its results.
   *
   * @param run created by {@link #statement}
   * @return the number of rows returned or changed; -1 if unknown
   * @throws ReadOnlyException if the statement needs a writable database
   */
  default long run(Statement run, dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    if (!run.execute(statement.body().text())) {
      return changed(run);
    }
    try (ResultSet rows = run.getResultSet()) {
      return reader.read(new JdbcRows(this, rows));
    }
  }

  @FunctionalInterface
  interface ResultReader {
    /**
     * Reads a result up to its end.
     *
     * @return how many rows there were
     */
    long read(Rows rows) throws SQLException, IOException;

    /** Receives text output that is not a result set, such as COPY data. */
    default void text(byte[] piece) throws IOException {}
  }

  /** How many rows a statement without a result has changed; -1 if the database doesn't say. */
  default long changed(Statement statement) throws SQLException {
    return statement.getLargeUpdateCount();
  }

  /**
   * A line to prepend to a failed query, so that rerunning it reveals the real error without side
   * effects. Empty if the error already has the cause.
   */
  default String diagnosticPrefix(SQLException error) {
    return "";
  }

  /** Cancels a statement on another thread. Does nothing if it is not running. */
  default void cancel(Statement running) throws SQLException {
    running.cancel();
  }

  /** Called after a statement has succeeded and its rows have been read. */
  void succeeded() throws SQLException;

  /** Called after a statement has failed. Rolls back a transaction opened only for it. */
  default void failed() throws SQLException {}

  /**
   * Releases the database file's lock while an interactive session waits for input, so that other
   * processes can use the file. Keeps the lock during a transaction.
   */
  default void rest() throws SQLException {}

  /**
   * Reacquires the database lock before the next statement.
   *
   * @param reads whether the statement appears to be read-only
   * @param terminal receives a notice if the wait is long
   * @throws InterruptedException if the wait was interrupted
   */
  default void resume(boolean reads, StderrLog terminal)
      throws RejectedException, InterruptedException {}

  /** Runs a statement that begins or ends a transaction on the program's behalf. */
  default void control(String sql) throws SQLException {
    try (Statement control = statement(sql)) {
      control.execute(sql);
      succeeded();
    }
  }

  /** Whether the database supports {@code START TRANSACTION READ ONLY}. */
  default boolean hasReadOnlyTransactions() {
    return false;
  }

  /** Whether the database can prevent the functions that a retried query calls from writing. */
  default boolean confinesFunctions() throws SQLException {
    return hasReadOnlyTransactions();
  }

  /** Whether a transaction is open that the program has begun. */
  boolean inTransaction() throws SQLException;

  /**
   * A column's full type name, as shown to clients.
   *
   * @param column from 1
   */
  default String typeName(ResultSetMetaData columns, int column) throws SQLException {
    return columns.getColumnTypeName(column);
  }

  /**
   * The logical type of a column. A value that does not fit it still reaches readers unchanged.
   *
   * @param column from 1
   */
  default ColumnType logicalType(ResultSetMetaData columns, int column) throws SQLException {
    return ColumnType.parse(typeName(columns, column));
  }

  /**
   * The value of the current row, without loss.
   *
   * @param column from 1
   * @param type the database's name of the column's type
   */
  Value value(ResultSet rows, int column, String type) throws SQLException;

  /**
   * Selects a column's reader once per result, to avoid a lookup for each row.
   *
   * @param type the database's name of the column's type
   */
  default ColumnReader reader(String type) {
    return (rows, column) -> value(rows, column, type);
  }

  @FunctionalInterface
  interface ColumnReader {
    /**
     * The value, without loss.
     *
     * @param column from 1
     */
    Value read(ResultSet rows, int column) throws SQLException;
  }

  /**
   * Parses the database's error.
   *
   * @param body the statement that failed, as it was sent
   */
  Failure failure(SQLException error, String body);

  /** Rolls back any open transaction, and leaves no state for the next program. */
  @Override
  void close() throws SQLException;

  /**
   * Opens a data source, and waits for its lock if only one process may have it open.
   *
   * @param reads whether the default database may be shared with other readers
   * @param duckDbs opens DuckDB databases
   * @throws RejectedException if the data source does not exist or cannot be opened
   * @throws InterruptedException if the wait was interrupted
   */
  static Database open(Source source, boolean reads, DuckDbs duckDbs, StderrLog terminal)
      throws RejectedException, InterruptedException {
    if (source.url().equals(Datasource.DEFAULT)) {
      return duckDbs.openDefault(source.defaultPath(), reads, terminal);
    }
    if (!Datasource.isUrl(source.url())) {
      throw new RejectedException(
          ErrorCode.SQL_DATA_SOURCE_NOT_FOUND,
          "there is no data source \"" + source.url() + "\" in the server's config.");
    }
    SourceUrl url = source.parts();
    Dialect dialect = source.dialect().orElse(null);
    try {
      return switch (url.kind()) {
        case "duckdb" -> duckDbs.openUrl(source.path(), source.defaultPath(), terminal);
        case "sqlite" -> Sqlite.open(source.path());
        case "postgresql", "postgres" -> Postgres.open(source, url.withSettings(), terminal);
        case "mysql", "mariadb" -> MariaDb.open(source, url.withSettings(), terminal);
        default -> DropIn.open(source, url, dialect);
      };
    } catch (SQLException e) {
      throw new RejectedException(
          ErrorCode.SQL_DATABASE_UNAVAILABLE,
          "cannot connect to the data source "
              + source
              + ": "
              + Failure.withoutPlace(
                      String.valueOf(e.getMessage()), Objects.toString(e.getSQLState(), ""))
                  .withState());
    }
  }
}
