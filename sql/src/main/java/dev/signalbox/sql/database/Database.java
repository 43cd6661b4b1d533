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
 * A kind of database, with an open connection. A new kind is one more class here and one more line
 * in {@link #open}; nothing else in the program asks which kind it is. A kind's driver is loaded
 * with its class, so a program loads the one that it needs.
 */
public sealed interface Database extends AutoCloseable permits DuckDb, JdbcDatabase {
  Dialect dialect();

  /** In autocommit mode as far as its user can see. */
  Connection connection();

  /** Makes the run's parameters readable for statements, as data. */
  void declare(Map<String, String> params) throws SQLException;

  /**
   * What runs a statement. Its rows stream: they are never held whole.
   *
   * @param body the statement, from its first word
   */
  Statement statement(String body) throws SQLException;

  /**
   * Runs a statement to its end, which is the end of its last result.
   *
   * @param run of {@link #statement}
   * @return how many rows it gave or changed; -1 if the database doesn't say
   * @throws ReadOnlyException if it needs a database that can be written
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

  /** Reads what a statement gives. */
  @FunctionalInterface
  interface ResultReader {
    /**
     * Reads a result up to its end.
     *
     * @return how many rows there were
     */
    long read(Rows rows) throws SQLException, IOException;

    /** Takes a piece of text that is no result. */
    default void text(byte[] piece) throws IOException {}
  }

  /** How many rows a statement without a result has changed; -1 if the database doesn't say. */
  default long changed(Statement statement) throws SQLException {
    return statement.getLargeUpdateCount();
  }

  /**
   * What to put before a query that has failed, on a line of its own, to learn why from the error
   * of the whole, which changes nothing; empty if the error tells.
   */
  default String asksWhy(SQLException error) {
    return "";
  }

  /** Ends a statement that another thread runs; nothing if it does not run yet, or any more. */
  default void cancel(Statement running) throws SQLException {
    running.cancel();
  }

  /** The statement has run, and its rows have been read. */
  void succeeded() throws SQLException;

  /** The statement has failed: what was begun for it alone is rolled back. */
  default void failed() throws SQLException {}

  /** No statement runs for a while: gives back what others wait for, unless it is in use. */
  default void rest() throws SQLException {}

  /**
   * Takes it again, before the next statement.
   *
   * @param reads the statement looks as if it only read
   * @param terminal told if that takes long
   * @throws InterruptedException if the wait was interrupted
   */
  default void resume(boolean reads, StderrLog terminal)
      throws RefusedException, InterruptedException {}

  /** Runs a statement that begins or ends a transaction on the program's behalf. */
  default void control(String sql) throws SQLException {
    try (Statement control = statement(sql)) {
      control.execute(sql);
      succeeded();
    }
  }

  /** Whether it supports {@code START TRANSACTION READ ONLY}. */
  default boolean hasReadOnlyTransactions() {
    return false;
  }

  /** Whether a function in a retried query is unable to write to the database. */
  default boolean confinesFunctions() throws SQLException {
    return hasReadOnlyTransactions();
  }

  /** Whether a transaction is open that the program has begun. */
  boolean inTransaction() throws SQLException;

  /**
   * A column's type with all that the database knows of it, for readers.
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
   * What reads a column of a result: chosen once, for there may be a million rows.
   *
   * @param type the database's name of the column's type
   */
  default ColumnReader reader(String type) {
    return (rows, column) -> value(rows, column, type);
  }

  /** Reads a column of the current row. */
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
   * Reads the database's message.
   *
   * @param body the statement that failed, as it was sent
   */
  Failure failure(SQLException error, String body);

  /** Rolls back what is open, and leaves nothing behind: the next one begins as new. */
  @Override
  void close() throws SQLException;

  /**
   * Opens a data source; waits for its turn where only one process may have it open.
   *
   * @param reads whether the default database may be opened with others that only read it
   * @param duckDbs opens those of DuckDB
   * @throws RefusedException if there is no such data source or it does not open
   * @throws InterruptedException if the wait was interrupted
   */
  static Database open(Source source, boolean reads, DuckDbs duckDbs, StderrLog terminal)
      throws RefusedException, InterruptedException {
    if (source.url().equals(Datasource.DEFAULT)) {
      return duckDbs.openDefault(source.defaultPath(), reads, terminal);
    }
    if (!Datasource.isUrl(source.url())) {
      throw new RefusedException(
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
      throw new RefusedException(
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
