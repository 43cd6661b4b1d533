package dev.signalbox.sql.database;

import dev.signalbox.core.output.Value;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.util.Map;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBResultSet;

/** DuckDB, in this process. */
public final class DuckDb implements Database {
  /** What the driver fetches rows with. */
  private static final Method FETCH = fetch();

  private final Instance instance;
  private final DuckDBConnection connection;
  private final DuckDbErrors errors = new DuckDbErrors();

  /** Whether all statements so far leave the instance as it is, but for the database. */
  private boolean untouched = true;

  private int unfinished;
  private boolean resting;

  /** A transaction was begun to learn why a statement has failed. */
  private boolean asking;

  /** What a database is open in. */
  interface Instance {
    /** Whether its database was opened to be read. */
    default boolean isReadOnly() {
      return false;
    }

    /** A new session. */
    DuckDBConnection connect() throws SQLException;

    /**
     * Closes the database until {@link #resume}, if others may be waiting for it; its sessions
     * stay.
     *
     * @return whether it did
     */
    default boolean rest() throws SQLException {
      return false;
    }

    /** Opens the database again, when it is its turn; others that only read may share it. */
    default void resume(boolean reads, StderrLog terminal)
        throws RefusedException, InterruptedException {}

    /**
     * The sessions are closed: closes the database, too.
     *
     * @param untouched whether only the database and its sessions have changed
     */
    void leave(boolean untouched) throws SQLException;
  }

  DuckDb(Instance instance) throws SQLException {
    this.instance = instance;
    this.connection = instance.connect();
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

  /** As variables: {@code getvariable('name')}. The value is bound, the name is quoted. */
  @Override
  public void declare(Map<String, String> params) throws SQLException {
    for (Map.Entry<String, String> param : params.entrySet()) {
      String name = param.getKey().replace("\"", "\"\"");
      String value = DuckDbVariables.placeholder(connection, params, param.getKey());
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
   * A statement that has nothing to give gives a result without rows, which is not passed on. Some
   * times of SQL are none of Java: the driver fails at them, in lists before they can be read.
   */
  @Override
  public long run(Statement run, dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    String body = statement.body().text();
    if (!execute(run, body)) {
      return changed(run);
    }
    try (ResultSet rows = run.getResultSet()) {
      ResultSetMetaData columns = rows.getMetaData();
      boolean nothing =
          columns.getColumnCount() == 1
              && columns.getColumnName(1).equals("Success")
              && DuckDbStatements.isCommand(body);
      if (nothing) {
        rows.next(); // It has done its work when there are no more.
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

  private static Method fetch() {
    try {
      Method fetch = DuckDBResultSet.class.getDeclaredMethod("fetchChunk");
      fetch.setAccessible(true);
      return fetch;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("another version of the driver: is this still needed?", e);
    }
  }

  /**
   * The driver takes rows that could not be made for the end of the result, if the error comes
   * while it fetches them. It only tells that the result is bad when it is asked again, which it
   * keeps others from doing.
   */
  @Override
  public void ended(ResultSet rows) throws SQLException {
    try {
      FETCH.invoke(rows.unwrap(DuckDBResultSet.class));
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof SQLException error && DuckDbErrors.isBadResult(error)) {
        throw error;
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * The driver loses the message of an error among the rows; this way there are none. What is not
   * only a query fails at the transaction.
   */
  @Override
  public String asksWhy(SQLException error) {
    asking = DuckDbErrors.isBadResult(error) && !inTransaction();
    return asking ? "begin transaction read only; explain analyze\n" : "";
  }

  @Override
  public void succeeded() {
    unfinished--;
  }

  @Override
  public void failed() throws SQLException {
    boolean asked = asking && inTransaction();
    asking = false;
    if (asked) {
      try (Statement end = connection.createStatement()) {
        end.execute("rollback");
      }
    }
  }

  @Override
  public void rest() throws SQLException {
    resting = resting || (!inTransaction() && instance.rest());
  }

  @Override
  public void resume(boolean reads, StderrLog terminal)
      throws RefusedException, InterruptedException {
    if (resting) {
      instance.resume(reads, terminal);
      resting = false;
    }
  }

  /** To try to begin one, as with others, would spoil the one that is open. */
  @Override
  public boolean inTransaction() {
    if (resting) {
      return false;
    }
    try {
      long first = transaction();
      return transaction() == first;
    } catch (SQLException e) {
      // One that has failed answers nothing until it is rolled back.
      return true;
    }
  }

  /** Its number: outside of a transaction each statement has one of its own. */
  private long transaction() throws SQLException {
    try (Statement ask = connection.createStatement();
        ResultSet answer = ask.executeQuery("select txid_current()")) {
      long number = 0;
      // To its end: what is left unread would keep the database open.
      while (answer.next()) {
        number = answer.getLong(1);
      }
      return number;
    }
  }

  @Override
  public String typeName(ResultSetMetaData columns, int column) throws SQLException {
    return DuckDbText.repaired(columns.getColumnTypeName(column));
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
    return errors.failure(error, body);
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
