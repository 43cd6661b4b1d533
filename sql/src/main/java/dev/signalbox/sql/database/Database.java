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
 * An open connection to one kind of database; {@link #open} lists the kinds. Each loads its own
 * driver, so a program loads only the one that it needs. Column numbers start at 1, and a {@code
 * type} is the database's name of a column's type. A {@code body} is a statement's text from its
 * first word, as it is sent.
 */
public sealed interface Database extends AutoCloseable permits DuckDb, JdbcDatabase {
  Dialect dialect();

  /** The underlying JDBC connection. Callers can treat it as being in autocommit mode. */
  Connection connection();

  /** Makes the run's parameters available to statements as values, never as SQL text. */
  void declare(Map<String, String> params) throws SQLException;

  /** Creates a JDBC statement that streams its rows. */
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
    /** Reads a result to its end, and returns the number of rows. */
    long read(Rows rows) throws SQLException, IOException;

    /** Receives text output that is not a result set, such as COPY data. */
    default void text(byte[] piece) throws IOException {}
  }

  /** How many rows a statement without a result has changed; -1 if the database doesn't say. */
  default long changed(Statement statement) throws SQLException {
    return statement.getLargeUpdateCount();
  }

  /** Cancels a statement on another thread. Does nothing if it is not running. */
  default void cancel(Statement running) throws SQLException {
    running.cancel();
  }

  /** Called after a statement has succeeded and its rows have been read. */
  void succeeded() throws SQLException;

  /** Called after a statement has failed. Rolls back a transaction opened only for it. */
  default void failed() throws SQLException {}

  /** Releases the file's lock while a session waits for input, unless a transaction is open. */
  default void rest() throws SQLException {}

  /** Reacquires the lock. {@code reads} says that the next statement appears to be read-only. */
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

  /** A column's full type name, as shown to clients. */
  default String typeName(ResultSetMetaData columns, int column) throws SQLException {
    return columns.getColumnTypeName(column);
  }

  /** A value that does not fit the column's logical type still reaches readers unchanged. */
  default ColumnType logicalType(ResultSetMetaData columns, int column) throws SQLException {
    return ColumnType.parse(typeName(columns, column));
  }

  /** The column's value in the current row, without loss. */
  Value value(ResultSet rows, int column, String type) throws SQLException;

  /** Selects a column's reader once per result, to avoid a lookup for each row. */
  default ColumnReader reader(String type) {
    return (rows, column) -> value(rows, column, type);
  }

  @FunctionalInterface
  interface ColumnReader {
    Value read(ResultSet rows, int column) throws SQLException;
  }

  Failure failure(SQLException error, String body);

  /** Rolls back any open transaction, and leaves no state for the next program. */
  @Override
  void close() throws SQLException;

  /**
   * Opens a data source, and waits for its lock if only one process may have it open. With {@code
   * reads}, the default database may be shared with other readers.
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
