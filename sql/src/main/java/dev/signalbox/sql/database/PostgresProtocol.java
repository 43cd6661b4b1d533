package dev.signalbox.sql.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.CommandCompleteParser;
import org.postgresql.core.Field;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.core.TransactionState;
import org.postgresql.core.Tuple;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Sends statements and reads the replies on a connection that the JDBC driver has opened.
 *
 * <p>The driver either holds a whole result in memory or executes with a row limit, which disables
 * parallel workers. It also closes the connection when a script changes {@code client_encoding} or
 * {@code DateStyle}. The driver still handles login, TLS, cancellation and catalog lookups; it may
 * use the connection only while no reply is pending here.
 */
final class PostgresProtocol {
  private static final int COPY_BYTES = 32 * 1024;

  /** A message that the caller must act on. Notices and changed settings are handled here. */
  sealed interface Reply {}

  static final class Columns implements Reply {
    final Field[] fields;

    private Columns(Field[] fields) {
      this.fields = fields;
    }
  }

  static final class CopyOut implements Reply {
    final byte[] bytes;

    private CopyOut(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  record Row(Tuple tuple) implements Reply {}

  record Completed(long rows) implements Reply {}

  /** The server has started a COPY FROM STDIN, and waits for the data from {@link #copyIn}. */
  record CopyIn() implements Reply {}

  /** The last reply to a query or a sync. */
  record Ready() implements Reply {}

  private final QueryExecutorBase driver;
  private final PGStream stream;
  private final StderrLog log;
  private final Map<String, String> settings;
  private boolean pending;
  private boolean quiet;
  private @Nullable Thread copySender;

  PostgresProtocol(BaseConnection connection, StderrLog log) {
    this.driver = (QueryExecutorBase) connection.getQueryExecutor();
    this.log = log;
    this.settings = new HashMap<>(driver.getParameterStatuses());
    try {
      java.lang.reflect.Field field = QueryExecutorBase.class.getDeclaredField("pgStream");
      field.setAccessible(true);
      this.stream = (PGStream) field.get(driver);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("unsupported version of the PostgreSQL driver", e);
    }
    if (stream.isGssEncrypted()) {
      log.line(
          "With GSSAPI encryption, the TimeZone and DateStyle of the role, database and"
              + " server may not apply. Set them in the task's setup, or use TLS");
    }
  }

  /** The current value of a setting that the server reports; empty if it does not. */
  String setting(String name) {
    return settings.getOrDefault(name, "");
  }

  /** Sends text by the simple query protocol, as psql does. */
  void query(String sql) throws SQLException {
    send('Q', (sql + "\0").getBytes(UTF_8));
    flush();
  }

  void run(String sql) throws SQLException {
    query(sql);
    drain();
  }

  /** Flushes queued messages, and returns a statement's columns without running it. */
  Field[] describe(String sql) throws SQLException {
    parse(sql);
    send('D', new byte[] {'S', 0});
    sync();
    Field[] fields = {};
    // Suppress the parser's notices, because the server repeats them when the statement runs.
    quiet = true;
    try {
      while (pending) {
        if (next() instanceof Columns columns) {
          fields = columns.fields;
        }
      }
    } finally {
      quiet = false;
    }
    return fields;
  }

  /** Queues a statement: unnamed, without parameters, with text results and no row limit. */
  void execute(String sql) throws SQLException {
    execute(sql, new Field[0]);
  }

  /** Queues a statement, and requests each column in the format of its field. */
  void execute(String sql, Field[] fields) throws SQLException {
    parse(sql);
    ByteBuffer bind =
        ByteBuffer.allocate(8 + 2 * fields.length).position(6).putShort((short) fields.length);
    for (Field field : fields) {
      bind.putShort((short) field.getFormat());
    }
    send('B', bind.array());
    send('D', new byte[] {'P', 0});
    send('E', new byte[5]);
  }

  /** Sends the queued messages and a Sync. A pooler routes them all to one server session. */
  void sync() throws SQLException {
    send('S', new byte[0]);
    flush();
  }

  /**
   * Sends the data of a COPY FROM STDIN on another thread. The caller must keep reading replies,
   * because the server stops accepting data while its notices are unread.
   */
  void copyIn(String data) {
    copySender = Thread.ofVirtual().name("copy").start(() -> sendCopy(data.getBytes(UTF_8)));
  }

  /** Waits for the next reply. After it throws the server's error, no reply is pending. */
  Reply next() throws SQLException {
    @Nullable SQLException error = null;
    try {
      while (true) {
        int type = stream.receiveChar();
        if (type == 'E') {
          error = error == null ? new PSQLException(serverMessage()) : skipped(error);
          continue;
        }
        @Nullable Reply reply = read(type);
        if (error != null && !pending) {
          throw error;
        }
        if (error == null && reply != null) {
          return reply;
        }
      }
    } catch (IOException e) {
      SQLException lost = lost(e);
      // Prefer the server's error, which says why it closed the connection.
      throw error == null ? lost : error;
    }
  }

  void drain() throws SQLException {
    while (pending) {
      next();
    }
  }

  /** Cancels the pending statement and discards its replies. The connection stays usable. */
  void abandon() {
    if (!pending) {
      return;
    }
    try {
      driver.sendQueryCancel();
      drain();
    } catch (SQLException | OutOfMemoryError e) {
      // Ignore this error: the caller reports the original failure.
      if (pending) {
        abort();
      }
    }
  }

  private @Nullable Reply read(int type) throws IOException, SQLException {
    return switch (type) {
      case 'D' -> new Row(stream.receiveTupleV3());
      case 'T' -> new Columns(fields());
      case 'C' -> completed();
      case 'd' -> new CopyOut(body());
      case 'Z' -> ready(body()[0]);
      case 'G' -> {
        body();
        yield new CopyIn();
      }
      case 'N' -> {
        notice(serverMessage());
        yield null;
      }
      case 'S' -> {
        String[] setting = new String(body(), UTF_8).split("\0", -1);
        settings.put(setting[0], setting[1]);
        yield null;
      }
      default -> {
        body();
        yield null;
      }
    };
  }

  private Field[] fields() throws IOException {
    stream.receiveInteger4();
    Field[] fields = new Field[stream.receiveInteger2()];
    for (int i = 0; i < fields.length; i++) {
      String label = stream.receiveString();
      ByteBuffer rest = ByteBuffer.wrap(stream.receive(18));
      int table = rest.getInt();
      int position = rest.getShort();
      int type = rest.getInt();
      short length = rest.getShort();
      fields[i] = new Field(label, type, length, rest.getInt(), table, position);
      fields[i].setFormat(rest.getShort());
    }
    return fields;
  }

  private Completed completed() throws IOException, SQLException {
    byte[] tag = body();
    CommandCompleteParser parser = new CommandCompleteParser();
    parser.parse(new String(tag, 0, tag.length - 1, UTF_8));
    return new Completed(parser.getRows());
  }

  private Ready ready(byte status) throws IOException {
    driver.setTransactionState(
        switch (status) {
          case 'I' -> TransactionState.IDLE;
          case 'T' -> TransactionState.OPEN;
          default -> TransactionState.FAILED;
        });
    stream.clearResultBufferCount();
    pending = false;
    if (copySender != null) {
      try {
        copySender.join();
        copySender = null;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while sending the data of a COPY", e);
      }
    }
    return new Ready();
  }

  private void notice(ServerErrorMessage notice) {
    if (quiet) {
      return;
    }
    String detail = notice.getDetail() == null ? "" : "\nDetail: " + notice.getDetail();
    String hint = notice.getHint() == null ? "" : "\nHint: " + notice.getHint();
    log.line(notice.getSeverity() + ": " + notice.getMessage() + detail + hint);
  }

  private SQLException skipped(SQLException first) throws IOException {
    body();
    return first;
  }

  private ServerErrorMessage serverMessage() throws IOException {
    return new ServerErrorMessage(new String(body(), UTF_8));
  }

  private byte[] body() throws IOException {
    return stream.receive(stream.receiveInteger4() - Integer.BYTES);
  }

  private void parse(String sql) throws SQLException {
    send('P', ("\0" + sql + "\0\0\0").getBytes(UTF_8));
  }

  private void sendCopy(byte[] data) {
    try {
      for (int at = 0; at < data.length; at += COPY_BYTES) {
        write('d', data, at, Math.min(COPY_BYTES, data.length - at));
      }
      write('c', data, 0, 0);
      stream.flush();
    } catch (IOException e) {
      // Aborting also fails the thread that reads the replies, which reports the error.
      driver.abort();
    }
  }

  private void send(char type, byte[] body) throws SQLException {
    try {
      write(type, body, 0, body.length);
    } catch (IOException e) {
      throw lost(e);
    }
  }

  private void write(char type, byte[] bytes, int from, int count) throws IOException {
    stream.sendChar(type);
    stream.sendInteger4(count + Integer.BYTES);
    stream.send(bytes, from, count);
  }

  private void flush() throws SQLException {
    pending = true;
    try {
      stream.flush();
    } catch (IOException e) {
      throw lost(e);
    }
  }

  private SQLException lost(IOException cause) {
    abort();
    return new SQLException("the connection to the database is lost: " + cause, "08006", cause);
  }

  private void abort() {
    pending = false;
    driver.abort();
  }
}
