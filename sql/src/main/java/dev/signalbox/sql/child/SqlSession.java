package dev.signalbox.sql.child;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.sql.SqlMessage;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DuckDbStatements;
import dev.signalbox.sql.database.ReadOnlyException;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.split.SplitProgram;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * An interactive session: runs each {@link SqlMessage} from the input on one connection. A failed
 * statement does not end the session. All output of a statement precedes the record that reports
 * its end.
 */
final class SqlSession {
  /** With this many statements queued, reading pauses, which also delays cancellations. */
  private static final int WAITING_MAX = 16;

  private static final int CANCEL_AGAIN_MS = 50;
  private static final int CANCEL_AGAIN_MS_MAX = 1_000;

  private final DataInputStream input;
  private final FrameOutput output;
  private final SqlOutputs taskOutputs;
  private final StderrLog terminal;
  private final Cancellation cancellation;
  private ModelLocation location = ModelLocation.OWN;

  /** The queued statements. An empty element marks the end of the input. */
  private final BlockingQueue<Optional<String>> waiting = new ArrayBlockingQueue<>(WAITING_MAX);

  private long read;
  private long ended;
  private long cancelled;

  SqlSession(
      DataInputStream input,
      FrameOutput output,
      SqlOutputs taskOutputs,
      StderrLog terminal,
      Cancellation cancellation) {
    this.input = input;
    this.output = output;
    this.taskOutputs = taskOutputs;
    this.terminal = terminal.within(output.log());
    this.cancellation = cancellation;
  }

  void storeIn(ModelLocation chosen) {
    location = chosen;
  }

  /**
   * Runs statements, numbered from {@code before + 1}, until the input ends. Returns false if the
   * session ended early. An IOException means that the output is closed.
   */
  boolean run(Database database, int before) throws SQLException, IOException {
    Thread.ofPlatform().daemon().name("input").start(this::readAll);
    StatementRunner runner =
        new StatementRunner(database, output, taskOutputs, terminal, cancellation);
    for (int number = before + 1; ; number++) {
      database.rest();
      Optional<String> text = take();
      if (text.isEmpty()) {
        return true;
      }
      boolean succeeded = runOne(runner, database, text.get(), number);
      ended();
      output.flush();
      if (database.connection().isClosed()) {
        terminal.line(
            ErrorCode.SQL_DATABASE_UNAVAILABLE.message(
                "the connection to the database is lost, and the session ends."));
        return false;
      }
      if (!succeeded) {
        database.failed();
      }
    }
  }

  /** Waits for the next statement; empty if the input ends or the program is cancelled. */
  private Optional<String> take() {
    while (true) {
      try {
        return waiting.take();
      } catch (InterruptedException e) {
        if (cancellation.ofProgram()) {
          return Optional.empty();
        }
        // The interrupt was meant for the previous statement, which had just ended.
      }
    }
  }

  private boolean runOne(StatementRunner runner, Database database, String text, int number)
      throws SQLException, IOException {
    try {
      if (isCancelled()) {
        throw new InterruptedException();
      }
      Optional<Statement> statement = statement(database, text, number);
      if (statement.isEmpty()) {
        output.write(new Frame.StatementEnd(number, 0, 0, "", ""));
        return true;
      }
      List<Statement> one = List.of(statement.get());
      ExtendedStatements extended = ExtendedStatements.check(text, one, database.dialect());
      extended.storeIn(location, one, database, terminal, cancellation);
      runner.use(extended);
      StatementRunner.Ended end = run(runner, database, statement.get());
      if (end.failure().isPresent()) {
        terminal.line(FailureReport.ofStatement(text, statement.get(), end.failure().get()));
      }
      output.write(end.frame());
      return end.failure().isEmpty();
    } catch (RejectedException e) {
      String why = String.valueOf(e.getMessage());
      terminal.line(why);
      output.write(new Frame.StatementEnd(number, -1, 0, why, ""));
    } catch (InterruptedException e) {
      terminal.line("cancelled before it ran");
      output.write(new Frame.StatementEnd(number, -1, 0, "cancelled", "57014"));
    }
    return false;
  }

  private StatementRunner.Ended run(StatementRunner runner, Database database, Statement statement)
      throws RejectedException, SQLException, IOException, InterruptedException {
    database.resume(DuckDbStatements.looksLikeQuery(statement), terminal);
    try {
      return runner.run(statement);
    } catch (ReadOnlyException e) {
      // Retry with write access, because some queries write: SELECT nextval('s').
      database.rest();
      database.resume(false, terminal);
      return runner.run(statement);
    }
  }

  /** Parses the text as one statement; empty if it has only comments. */
  private static Optional<Statement> statement(Database database, String text, int number)
      throws RejectedException {
    SplitProgram split = Splitter.split(text, database.dialect());
    OrderRunner.rejectUnrunnable(split, database.dialect());
    if (split.statements().size() > 1) {
      throw new RejectedException(
          ErrorCode.SQL_SEVERAL_STATEMENTS,
          ("the text contains %s statements; send them one at a time (the SQL prompt does so"
                  + " with --dialect %s)")
              .formatted(split.statements().size(), database.dialect().label()));
    }
    return split.statements().stream()
        .findFirst()
        .map(one -> new Statement(number, one.kind(), one.part(), one.body(), one.data()));
  }

  // The methods below run on the thread that reads the input.

  private void readAll() {
    try {
      readMessages();
      waiting.put(Optional.empty());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void readMessages() throws InterruptedException {
    try {
      for (Optional<SqlMessage> next = next(); next.isPresent(); next = next()) {
        switch (next.get().kind()) {
          case STATEMENT -> {
            counted();
            waiting.put(Optional.of(next.get().text()));
          }
          case CANCEL -> cancel();
        }
      }
    } catch (IOException | MalformedException e) {
      terminal.line(
          ErrorCode.SQL_INVALID_INPUT.message("cannot read further statements: " + e.getMessage()));
    }
  }

  private Optional<SqlMessage> next() throws IOException {
    return readMessage(input, SqlMessage.BYTES_MAX).map(SqlMessage::fromBytes);
  }

  /** Reads a length and that many bytes; empty at the end of the input. */
  static Optional<byte[]> readMessage(DataInputStream input, int bytesMax) throws IOException {
    int length;
    try {
      length = input.readInt();
    } catch (EOFException e) {
      return Optional.empty();
    }
    if (length < 1 || length > bytesMax) {
      throw new IOException("a message has " + length + " bytes, and the limit is " + bytesMax);
    }
    byte[] bytes = input.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("a message of " + length + " bytes is truncated");
    }
    return Optional.of(bytes);
  }

  private synchronized void counted() {
    read++;
  }

  /** Cancels repeatedly: a statement that is about to start misses the first cancellation. */
  private synchronized void cancel() throws InterruptedException {
    cancelled = read;
    Backoff backoff = new Backoff(CANCEL_AGAIN_MS, CANCEL_AGAIN_MS_MAX, Math::random);
    while (ended < cancelled) {
      cancellation.cancelStatement();
      wait(backoff.nextMs());
    }
  }

  private synchronized boolean isCancelled() {
    return ended < cancelled;
  }

  private synchronized void ended() {
    ended++;
    if (ended >= cancelled) {
      cancellation.nextStatement();
    }
    notifyAll();
  }
}
