package dev.signalbox.sql.database;

import dev.signalbox.core.output.Value;
import dev.signalbox.sql.split.Dialect;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.copy.CopyManager;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.BaseStatement;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.TransactionState;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** PostgreSQL, and what speaks its protocol. */
public final class Postgres extends JdbcDatabase {
  /**
   * Statements that may give many rows and may run in a transaction: the driver reads rows by a
   * cursor only in one. All others run as they are, for some refuse one (VACUUM, CALL).
   */
  private static final Set<String> BY_CURSOR =
      Set.of("SELECT", "WITH", "VALUES", "TABLE", "EXECUTE", "FETCH", "(");

  /**
   * As those, if they give rows; a transaction of their own would be one more way there and back.
   */
  private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");

  private static final Pattern RETURNING = Pattern.compile("(?i)\\bRETURNING\\b");

  private static final Map<String, String> DRIVER_NAMES =
      Map.of("application_name", "ApplicationName", "connect_timeout", "connectTimeout");

  /** One that the server does with a file of its own is a statement like any other. */
  private static final Pattern COPY =
      Pattern.compile("(?is)COPY\\b.*\\b(FROM\\s+STDIN|TO\\s+STDOUT)\\b.*");

  private static final Pattern COPY_IN = Pattern.compile("(?i)\\bFROM\\s+STDIN\\b");
  private static final int COPY_BYTES = 32 * 1024;

  private static final Pattern DATE_STYLE = Pattern.compile("DateStyle.*, (DMY|MDY|YMD)");

  private static final int FIRST_ROWS = 4;
  private static final int LONG_ROW_CHARS = 1024 * 1024;

  private final BaseConnection base;
  private final Notices notices;
  private volatile boolean copying;
  private boolean ownTransaction;

  private Postgres(Connection connection, StderrLog terminal) throws SQLException {
    super(connection);
    this.base = connection.unwrap(BaseConnection.class);
    this.notices = new Notices(terminal);
  }

  static Postgres open(Source source, SourceUrl url, StderrLog terminal) throws SQLException {
    Properties settings = source.settings(url);
    DRIVER_NAMES.forEach(
        (libpq, name) -> {
          Object given = settings.remove(libpq);
          if (given != null) {
            settings.putIfAbsent(name, given);
          }
        });
    settings.putIfAbsent("ApplicationName", "signalbox");
    settings.putIfAbsent("connectTimeout", "20");
    settings.putIfAbsent("tcpKeepAlive", "true");
    // Values come in the database's own text, which loses nothing.
    settings.put("binaryTransfer", "false");
    return new Postgres(connect("jdbc:postgresql:" + url.rest(), settings), terminal);
  }

  /** With the settings of role, database and server, as psql has them. */
  private static Connection connect(String url, Properties settings) throws SQLException {
    @Nullable Connection connection;
    try {
      connection = new Driver().connect(url, settings);
    } catch (SQLException e) {
      Matcher order = DATE_STYLE.matcher(String.valueOf(e.getMessage()));
      if (!order.find()) {
        throw e;
      }
      // The driver bears dates in the ISO form alone; their fields may have any order.
      String iso = "-c DateStyle=ISO," + order.group(1);
      settings.merge("options", iso, (given, more) -> given + " " + more);
      connection = new Driver().connect(url, settings);
    }
    if (connection == null) {
      throw new SQLException("the URL is not one of PostgreSQL");
    }
    return connection;
  }

  @Override
  public boolean hasReadOnlyTransactions() {
    return true;
  }

  @Override
  public Dialect dialect() {
    return Dialect.POSTGRES;
  }

  /** As settings: {@code current_setting('signalbox.name')}. */
  @Override
  public void declare(Map<String, String> params) throws SQLException {
    for (Map.Entry<String, String> param : params.entrySet()) {
      try (PreparedStatement set =
          connection().prepareStatement("select set_config(?, ?, false)")) {
        set.setString(1, "signalbox." + param.getKey());
        set.setString(2, param.getValue());
        set.execute();
      }
    }
  }

  @Override
  public Statement statement(String body) throws SQLException {
    boolean idle = base.getTransactionState() == TransactionState.IDLE;
    ownTransaction = idle && mayGiveManyRows(body);
    // Within a transaction of the program's own this is a flag of the driver and changes nothing.
    connection().setAutoCommit(idle && !ownTransaction);
    Statement statement = super.statement(body);
    statement.setFetchSize(FIRST_ROWS);
    return statement;
  }

  /** How long rows are is seen only when some have come, and each may have 64 MiB. */
  @Override
  public void passed(ResultSet rows, List<Value> row, long count) throws SQLException {
    long chars = 0;
    for (Value value : row) {
      chars +=
          switch (value) {
            case Value.Text text -> text.value().length();
            case Value.Bytes bytes -> bytes.value().length;
            default -> 0;
          };
    }
    if (chars > LONG_ROW_CHARS) {
      rows.setFetchSize(FIRST_ROWS);
    } else if (count == FIRST_ROWS) {
      rows.setFetchSize(FETCH_ROWS);
    }
  }

  @Override
  public long run(Statement run, dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    notices.begin(run);
    try {
      String body = statement.body().text();
      copying = COPY.matcher(body).lookingAt();
      if (copying) {
        return copy(statement, reader);
      }
      if (mayGiveManyRows(body)) {
        return super.run(run, statement, reader);
      }
      // In one message, as psql sends all: a small change takes half the time.
      int plain = QueryExecutor.QUERY_EXECUTE_AS_SIMPLE;
      return result(run, ((BaseStatement) run).executeWithFlags(body, plain), reader);
    } finally {
      copying = false;
      notices.end();
    }
  }

  /** A COPY runs beside the driver's statements, which know nothing of it. */
  @Override
  public void cancel(Statement running) throws SQLException {
    if (copying) {
      base.cancelQuery();
    } else {
      super.cancel(running);
    }
  }

  /** Between the program and the database: lines, and never SQL, whatever is in them. */
  private long copy(dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    String body = statement.body().text();
    CopyManager copies = base.getCopyAPI();
    if (COPY_IN.matcher(body).find()) {
      byte[] data = statement.data().getBytes(StandardCharsets.UTF_8);
      return copies.copyIn(body, new ByteArrayInputStream(data), COPY_BYTES);
    }
    OutputStream pieces =
        new OutputStream() {
          @Override
          public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int from, int count) throws IOException {
            reader.text(Arrays.copyOfRange(bytes, from, from + count));
          }
        };
    try (OutputStream lines = new BufferedOutputStream(pieces, COPY_BYTES)) {
      return copies.copyOut(body, lines);
    }
  }

  @Override
  public void close() throws SQLException {
    notices.close();
    super.close();
  }

  @Override
  public void succeeded() throws SQLException {
    if (ownTransaction) {
      ownTransaction = false;
      connection().commit();
    }
  }

  @Override
  public void failed() throws SQLException {
    if (ownTransaction) {
      ownTransaction = false;
      connection().rollback();
    }
  }

  /** With dblink, a function can commit on a second connection, which is not read-only. */
  @Override
  public boolean confinesFunctions() throws SQLException {
    String query = "select 1 from pg_catalog.pg_extension where extname = 'dblink'";
    try (Statement ask = statement(query);
        ResultSet rows = ask.executeQuery(query)) {
      boolean installed = rows.next();
      succeeded();
      return !installed;
    }
  }

  @Override
  public boolean inTransaction() {
    return base.getTransactionState() != TransactionState.IDLE;
  }

  /** A numeric that was declared without digits has none: it holds numbers of any. */
  @Override
  public String typeName(ResultSetMetaData columns, int column) throws SQLException {
    String type = columns.getColumnTypeName(column);
    boolean numeric = type.equals("numeric") || type.equals("_numeric");
    int precision = numeric ? columns.getPrecision(column) : 0;
    return precision == 0 ? type : type + digits(precision, columns.getScale(column));
  }

  /**
   * The type of a NUMERIC.
   *
   * @param scaleBits as the driver gives it: eleven bits, which may mean a negative number
   */
  public static String digits(int precision, int scaleBits) {
    int above = Integer.SIZE - 11;
    return "(" + precision + "," + (scaleBits << above >> above) + ")";
  }

  @Override
  public Value value(ResultSet rows, int column, String type) throws SQLException {
    String text = rows.getString(column);
    return text == null ? Value.Null.NULL : PostgresValues.of(text, type);
  }

  @Override
  public Failure failure(SQLException error, String body) {
    String state = error.getSQLState() == null ? "" : error.getSQLState();
    ServerErrorMessage told =
        error instanceof PSQLException own ? own.getServerErrorMessage() : null;
    if (told == null || told.getMessage() == null) {
      return Failure.withoutPlace(String.valueOf(error.getMessage()), state);
    }
    StringBuilder message = new StringBuilder(told.getMessage());
    append(message, "Detail", told.getDetail());
    append(message, "Hint", told.getHint());
    append(message, "Where", told.getWhere());
    int position = told.getPosition();
    if (position < 1 || position > body.codePointCount(0, body.length()) + 1) {
      return Failure.withoutPlace(message.toString(), state);
    }
    return Failure.at(message.toString(), state, body, body.offsetByCodePoints(0, position - 1));
  }

  private static void append(StringBuilder message, String what, @Nullable String text) {
    if (text != null && !text.isEmpty()) {
      message.append('\n').append(what).append(": ").append(text);
    }
  }

  private static boolean mayGiveManyRows(String body) {
    String word = firstWord(body);
    return BY_CURSOR.contains(word) || (CHANGES.contains(word) && RETURNING.matcher(body).find());
  }

  private static String firstWord(String body) {
    int end = 0;
    while (end < body.length() && Character.isLetter(body.charAt(end))) {
      end++;
    }
    return end == 0 ? body.substring(0, 1) : body.substring(0, end).toUpperCase(Locale.ROOT);
  }
}
