package dev.signalbox.sql.database;

import dev.signalbox.core.value.Values;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.duckdb.DuckDBConnection;

/** DuckDB, in this process. */
public final class DuckDb implements Database {
  private final Instance instance;
  private final DuckDBConnection connection;

  /** Whether the statements so far have left the DuckDB instance's global state unchanged. */
  private boolean untouched = true;

  private int unfinished;
  private boolean resting;

  /** The DuckDB instance in which a database is open. */
  interface Instance {
    default boolean isReadOnly() {
      return false;
    }

    DuckDBConnection connect() throws SQLException;

    /** Closes the database, but not its sessions, if others may need it. Returns whether it did. */
    default boolean rest() throws SQLException {
      return false;
    }

    /** Waits for the lock and reopens the database. Readers may share the lock. */
    default void resume(boolean reads, StderrLog terminal)
        throws RejectedException, InterruptedException {}

    /**
     * Closes the database, after its sessions have been closed.
     *
     * @param untouched whether the instance's global state is unchanged
     */
    void leave(boolean untouched) throws SQLException;
  }

  DuckDb(Instance instance) throws SQLException {
    this.instance = instance;
    this.connection = instance.connect();
    // DuckDB returns no row until this buffer is full, so use a tenth of the default size.
    DuckDbEngine.execute(connection, "set max_streaming_buffer_size = '1MB'");
  }

  @Override
  public boolean hasReadOnlyTransactions() {
    return true;
  }

  @Override
  public Dialect dialect() {
    return Dialect.DUCKDB;
  }

  @Override
  public Connection connection() {
    return connection;
  }

  /** Declares variables for {@code getvariable('name')}. Values are bound, and names are quoted. */
  @Override
  public void declare(Map<String, String> params) throws SQLException {
    Values values = Values.of(params);
    for (Map.Entry<String, String> param : values.texts().entrySet()) {
      String name = param.getKey().replace("\"", "\"\"");
      String value =
          DuckDbVariables.placeholder(connection, values.find(param.getKey()).orElseThrow());
      try (PreparedStatement set =
          connection.prepareStatement("SET VARIABLE \"" + name + "\" = " + value)) {
        set.setString(1, param.getValue());
        set.execute();
      }
    }
  }

  @Override
  public Statement statement(String body) throws SQLException {
    untouched &= DuckDbStatements.leavesInstance(body);
    unfinished++;
    return connection.createStatement();
  }

  /**
   * Runs a statement, and drops the empty "Success" result that DuckDB returns for commands such as
   * PRAGMA.
   *
   * <p>The driver throws on a time that Java cannot represent, such as 24:00:00. If that time is
   * inside a list, it throws before this code can read the value, so the statement fails.
   */
  @Override
  public long run(Statement run, dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    String body = DuckDbCompatibility.withGroupedJsonPaths(statement.body().text());
    String verb = DuckDbStatements.verb(body);
    if (verb.equals("CREATE")) {
      body = DuckDbCompatibility.withOldColumnTypes(body, this);
    }
    if (!execute(run, body)) {
      // Earlier Signalbox releases report no count for CREATE TABLE AS.
      return verb.equals("CREATE") ? -1 : changed(run);
    }
    try (ResultSet rows = run.getResultSet()) {
      ResultSetMetaData columns = rows.getMetaData();
      boolean nothing =
          columns.getColumnCount() == 1
              && columns.getColumnName(1).equals("Success")
              && DuckDbStatements.isCommand(body);
      if (nothing) {
        rows.next(); // The statement completes once its result is consumed.
        return -1;
      }
      return reader.read(new JdbcRows(this, rows));
    } catch (DateTimeException e) {
      throw new SQLException(
          "a time or timestamp value is out of the supported range (cast it to VARCHAR): "
              + e.getMessage(),
          "22008",
          e);
    }
  }

  private boolean execute(Statement statement, String body) throws SQLException {
    try {
      return statement.execute(body);
    } catch (SQLException e) {
      throw instance.isReadOnly() && DuckDbErrors.isReadOnly(e) ? new ReadOnlyException(e) : e;
    }
  }

  /** The first two columns of an EXPLAIN or DESCRIBE. Empty if the inspected query is invalid. */
  Map<String, String> inspect(String sql) throws SQLException {
    try (Statement ask = connection.createStatement();
        ResultSet rows = ask.executeQuery(sql)) {
      Map<String, String> pairs = new LinkedHashMap<>();
      while (rows.next()) {
        pairs.put(rows.getString(1), rows.getString(2));
      }
      return pairs;
    } catch (SQLException e) {
      if (DuckDbErrors.abortsTransaction(e) && inTransaction()) {
        throw e;
      }
      return Map.of(); // Running the query will report this error, with its position.
    }
  }

  @Override
  public void succeeded() {
    unfinished--;
  }

  @Override
  public void rest() throws SQLException {
    resting = resting || (!inTransaction() && instance.rest());
  }

  @Override
  public void resume(boolean reads, StderrLog terminal)
      throws RejectedException, InterruptedException {
    if (resting) {
      instance.resume(reads, terminal);
      resting = false;
    }
  }

  /** Compares transaction ids, because a trial BEGIN would abort an open transaction. */
  @Override
  public boolean inTransaction() {
    if (resting) {
      return false;
    }
    try {
      long first = transaction();
      return transaction() == first;
    } catch (SQLException e) {
      // An aborted transaction fails every query until it is rolled back.
      return true;
    }
  }

  /** The current transaction id. Outside a transaction, each statement gets a new one. */
  private long transaction() throws SQLException {
    try (Statement ask = connection.createStatement();
        ResultSet answer = ask.executeQuery("select txid_current()")) {
      long number = 0;
      // Read to the end, because an unread result keeps the database open.
      while (answer.next()) {
        number = answer.getLong(1);
      }
      return number;
    }
  }

  @Override
  public String typeName(ResultSetMetaData columns, int column) throws SQLException {
    return DuckDbCompatibility.typeName(DuckDbText.repaired(columns.getColumnTypeName(column)));
  }

  @Override
  public ColumnReader reader(String type) {
    return switch (type) {
      case "ENUM" -> DuckDbText.labels(instance);
      case String other when DuckDbText.isMangled(other) -> DuckDbText::asText;
      default -> DuckDbValues.reader(type);
    };
  }

  @Override
  public Value value(ResultSet rows, int column, String type) throws SQLException {
    return DuckDbValues.read(rows, column, type);
  }

  @Override
  public Failure failure(SQLException error, String body) {
    return DuckDbErrors.failure(error, body);
  }

  @Override
  public void close() throws SQLException {
    try {
      connection.close();
    } finally {
      instance.leave(untouched && unfinished == 0);
    }
  }
}
