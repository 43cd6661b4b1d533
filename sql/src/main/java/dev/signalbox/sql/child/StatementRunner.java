package dev.signalbox.sql.child;

import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DuckDbChunks;
import dev.signalbox.sql.database.Failure;
import dev.signalbox.sql.database.LimitExceeded;
import dev.signalbox.sql.database.ReadOnlyException;
import dev.signalbox.sql.database.Rows;
import dev.signalbox.sql.database.Secrets;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs statements on one connection, one at a time. */
final class StatementRunner {
  private static final int ERROR_CHARS_MAX = 16 * 1024;

  /** The message of DuckDB's driver when rows do not fit into the JVM's heap. */
  private static final String HEAP_IS_FULL = "Java heap space";

  private final Database database;
  private final FrameOutput output;
  private final StderrLog terminal;
  private final Cancellation cancellation;
  private final SqlOutputs taskOutputs;
  private boolean hasOutput;
  private boolean allowsMissingTables;
  private @Nullable Copy copy;
  private int copiedStatement;
  private @Nullable ExtendedStatements extended;

  StatementRunner(
      Database database,
      FrameOutput output,
      SqlOutputs taskOutputs,
      StderrLog terminal,
      Cancellation cancellation) {
    this.database = database;
    this.output = output;
    this.taskOutputs = taskOutputs;
    this.terminal = terminal;
    this.cancellation = cancellation;
  }

  record Ended(Frame.StatementEnd frame, Optional<Failure> failure) {}

  /**
   * Runs a statement and writes its rows.
   *
   * @throws IOException if the output is closed
   * @throws ReadOnlyException if the statement needs a writable database
   */
  Ended run(Statement statement) throws IOException, ReadOnlyException {
    hasOutput = false;
    int number = statement.number();
    long start = System.nanoTime();
    try {
      long rows =
          statement.kind() == Statement.Kind.EXTENDED
              ? Objects.requireNonNull(extended)
                  .run(database, statement, reader(statement), terminal, cancellation)
              : runPlain(statement);
      long took = System.nanoTime() - start;
      return new Ended(new Frame.StatementEnd(number, rows, took, "", ""), Optional.empty());
    } catch (ReadOnlyException e) {
      throw e;
    } catch (ExtendedException e) {
      Failure failure = ExtendedStatements.failure(e, statement).without(terminal.secrets());
      return cancellation.cancelled() ? cancelled(number, start) : failed(number, start, failure);
    } catch (LimitExceeded e) {
      return failed(number, start, e.failure());
    } catch (OutOfMemoryError e) {
      return failed(number, start, LimitExceeded.ofMemory().failure());
    } catch (SQLException e) {
      if (String.valueOf(e.getMessage()).contains(HEAP_IS_FULL)) {
        return failed(number, start, LimitExceeded.ofMemory().failure());
      }
      boolean cancelled = cancellation.cancelled();
      Failure failure = failure(e, statement);
      return cancelled ? cancelled(number, start) : failed(number, start, failure);
    }
  }

  private long runPlain(Statement statement) throws SQLException, IOException {
    if (copy == null || statement.number() != copiedStatement) {
      try {
        return execute(database, statement, reader(statement), cancellation);
      } catch (SQLException e) {
        if (!allowsMissingTables || !isMissingTable(e)) {
          throw e;
        }
        database.failed();
        terminal.line(
            "Statement " + statement.number() + " is skipped, because its table does not exist.");
        return 0;
      }
    }
    copy.read(
        database,
        statement,
        rows -> CopiedOutputs.remove(rows, taskOutputs, statement.body().text()));
    // The row count is unknown until the copy's target commits.
    return -1;
  }

  /** DuckDB and SQLite have no SQLSTATE for it. */
  private static boolean isMissingTable(SQLException error) {
    return String.valueOf(error.getSQLState()).matches("42P01|42S02|S0002")
        || String.valueOf(error.getMessage())
            .matches(
                "(?s)(.*Catalog Error: Table with name|\\[SQLITE_ERROR][^(]*\\(no such table:).*");
  }

  void allowMissingTables(boolean allowed) {
    allowsMissingTables = allowed;
  }

  /** Sets the parsed extended statements (TO TRAIN etc.) of the SQL text that runs next. */
  void use(ExtendedStatements statements) {
    extended = statements;
  }

  /** Redirects the rows of the statement with this number to {@code target}. */
  void copyTo(Copy target, int statement) {
    copy = target;
    copiedStatement = statement;
  }

  boolean hasOutput() {
    return hasOutput;
  }

  static Ended cancelled(int statement, long start) {
    return failed(statement, start, Failure.withoutPlace("cancelled", "57014"));
  }

  private static Ended failed(int statement, long start, Failure failure) {
    String message = shortened(failure.message());
    long took = System.nanoTime() - start;
    return new Ended(
        new Frame.StatementEnd(statement, -1, took, message, failure.sqlState()),
        Optional.of(failure));
  }

  private Failure failure(SQLException error, Statement statement) {
    if (statement.kind() != Statement.Kind.EXTENDED) {
      return failure(error, statement.body().text());
    }
    String sql = FailedSql.of(error).orElse("");
    return Objects.requireNonNull(extended).locate(failure(error, sql), sql, statement);
  }

  private Failure failure(SQLException error, String body) {
    return database.failure(error, body).without(terminal.secrets());
  }

  static long execute(
      Database database,
      Statement statement,
      Database.ResultReader reader,
      Cancellation cancellation)
      throws SQLException, IOException {
    String body = statement.body().text();
    try (java.sql.Statement run = database.statement(body)) {
      cancellation.started(() -> database.cancel(run));
      try {
        long count = database.run(run, statement, reader);
        database.succeeded();
        return count;
      } finally {
        cancellation.ended();
      }
    }
  }

  private Database.ResultReader reader(Statement statement) {
    return new Database.ResultReader() {
      @Override
      public long read(Rows rows) throws SQLException, IOException {
        return copyRows(statement, rows);
      }

      @Override
      public void text(byte[] piece) throws IOException {
        output.write(new Frame.Log(StreamKind.STDOUT, piece));
      }
    };
  }

  private long copyRows(Statement statement, Rows rows) throws SQLException, IOException {
    List<Column> columns = rows.columns();
    Secrets secrets = terminal.secrets();
    Frame.Head head =
        new Frame.Head(
            statement.number(),
            columns.stream()
                .map(
                    each ->
                        new Column(secrets.maskResult(each.name()), each.type(), each.logical()))
                .toList());
    if (FrameCodec.toBytes(head).length > FrameCodec.FRAME_BYTES_MAX) {
      throw LimitExceeded.ofColumns(columns.size());
    }
    List<OutputColumn> outputs = taskOutputs.columns(columns, statement.body().text());
    boolean unchanged = outputs.isEmpty() && !secrets.masksResults();
    if (unchanged && output.takesBatch()) {
      try (DuckDbChunks chunks = DuckDbChunks.of(rows).orElse(null)) {
        if (chunks != null) {
          return copyChunks(head, chunks);
        }
      }
    }
    // Fetch a row before writing the header, so that an early failure leaves no output.
    boolean more = rows.next();
    hasOutput = true;
    output.write(head);
    long count = 0;
    for (; more; more = rows.next()) {
      count++;
      if (!unchanged || !output.rowFrom(rows)) {
        List<Value> row = rows.values();
        copyRow(
            secrets.masksResults() ? row.stream().map(secrets::maskResult).toList() : row,
            count,
            head.columns());
        if (!outputs.isEmpty()) {
          List<Value> stored = rows.storedValues();
          outputs.forEach(column -> column.add(stored));
        }
      }
    }
    outputs.forEach(column -> column.warning().ifPresent(terminal::line));
    taskOutputs.put(outputs);
    return count;
  }

  private long copyChunks(Frame.Head head, DuckDbChunks chunks) throws SQLException, IOException {
    ColumnBatch batch = chunks.next();
    hasOutput = true;
    output.write(head);
    long count = 0;
    for (; batch != null; batch = chunks.next()) {
      for (int row = output.batch(batch); row < batch.rows(); row++) {
        copyRow(batch.row(row), count + row + 1, head.columns());
      }
      count += batch.rows();
    }
    return count;
  }

  private void copyRow(List<Value> row, long number, List<Column> columns) throws IOException {
    try {
      output.row(row);
    } catch (LimitExceeded e) {
      throw e.at(number, columns);
    }
  }

  private static String shortened(String text) {
    return text.length() <= ERROR_CHARS_MAX
        ? text
        : text.substring(0, ERROR_CHARS_MAX) + "… (" + text.length() + " characters)";
  }
}
