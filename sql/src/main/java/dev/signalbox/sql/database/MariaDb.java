package dev.signalbox.sql.database;

import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.client.Context;
import org.mariadb.jdbc.util.constants.ServerStatus;

/** MariaDB and MySQL. */
final class MariaDb extends JdbcDatabase {
  /**
   * The server's codes for a value that it has cut (1260, 1265, 1406), replaced (1048, 1261, 1263,
   * 1264, 1301, 1364, 1366) or dropped (1262). Others, such as a duplicate that INSERT IGNORE skips
   * or a deprecation, occur in correct programs.
   */
  private static final Set<Integer> CHANGED_VALUE =
      Set.of(1048, 1260, 1261, 1262, 1263, 1264, 1265, 1301, 1364, 1366, 1406);

  private static final Pattern ROW_COUNT = Pattern.compile("(?i)row_count");

  /** Matches a SET of the character set, including in the versioned comments that dumps use. */
  private static final Pattern SETS_CHARSET =
      Pattern.compile("(?is)(/\\*M?!\\d*\\s*)?set\\b.*?(names|character[ _]set|charset)");

  /** Charsets whose characters can end with a backslash byte, defeating the driver's escaping. */
  private static final Pattern UNSAFE_CHARSET = Pattern.compile("(?i)big5|cp932|gb18030|gbk|sjis");

  private static final String DECIMAL = "DECIMAL";
  private static final Set<String> GEOMETRIES =
      Set.of(
          "GEOMETRY",
          "POINT",
          "LINESTRING",
          "POLYGON",
          "MULTIPOINT",
          "MULTILINESTRING",
          "MULTIPOLYGON",
          "GEOMETRYCOLLECTION");
  private static final Pattern CONNECTION_NUMBER = Pattern.compile("^\\(conn=-?\\d+\\) ");
  private static final Pattern PLACE =
      Pattern.compile("near '(.*)' at line (\\d+)\\s*$", Pattern.DOTALL);

  private final Dialect dialect;
  private final org.mariadb.jdbc.Connection maria;
  private final StderrLog terminal;

  private MariaDb(Connection connection, StderrLog terminal) throws SQLException {
    super(connection);
    this.maria = connection.unwrap(org.mariadb.jdbc.Connection.class);
    this.terminal = terminal;
    // Discard warnings caused by the driver's own session setup.
    connection.clearWarnings();
    boolean isMaria = connection.getMetaData().getDatabaseProductName().equals("MariaDB");
    this.dialect = isMaria ? Dialect.MARIADB : Dialect.MYSQL;
  }

  static MariaDb open(Source source, SourceUrl url, StderrLog terminal)
      throws SQLException, RejectedException {
    return new MariaDb(MariaDbLogin.connect(source, url, terminal), terminal);
  }

  @Override
  public boolean hasReadOnlyTransactions() {
    return true;
  }

  @Override
  public Dialect dialect() {
    return dialect;
  }

  /** Declares the parameters as session variables: {@code @name}. */
  @Override
  public void declare(Map<String, String> params) throws SQLException {
    for (Map.Entry<String, String> param : Values.of(params).texts().entrySet()) {
      String name = param.getKey().replace("`", "``");
      try (PreparedStatement set = connection().prepareStatement("set @`" + name + "` = ?")) {
        set.setString(1, param.getValue());
        set.execute();
      }
    }
  }

  /** Creates a statement that fetches one row at a time, so each row is forwarded immediately. */
  @Override
  public Statement statement(String body) throws SQLException {
    if (!ROW_COUNT.matcher(body).find()) {
      logWarnings();
    }
    if (SETS_CHARSET.matcher(body).lookingAt() && !UNSAFE_CHARSET.matcher(body).find()) {
      allowOtherCharsets();
    }
    Statement statement = super.statement(body);
    statement.setFetchSize(1);
    return statement;
  }

  /** Disables charset tracking: the driver disconnects if it sees a charset other than UTF-8. */
  private void allowOtherCharsets() {
    try (Statement set = connection().createStatement()) {
      set.execute(
          "set session_track_system_variables = trim(both ',' from replace(replace("
              + "concat(',', @@session_track_system_variables, ','),"
              + " ',character_set_client,', ','), ',character_set_results,', ','))");
    } catch (SQLException e) {
      // A server without this variable reports no charset changes anyway. If the connection was
      // lost, the next statement reports that.
    }
  }

  /** Logs the previous statement's warnings. Fetching them changes ROW_COUNT(). */
  private void logWarnings() throws SQLException {
    Context context = maria.getContext();
    if (context.getWarning() == 0) {
      return;
    }
    try (Statement ask = connection().createStatement();
        ResultSet warnings = ask.executeQuery("show warnings")) {
      while (warnings.next()) {
        // Skip notes, such as the one for dropping a table that does not exist.
        String level = warnings.getString(1);
        if ("Warning".equals(level)) {
          boolean changed = CHANGED_VALUE.contains(warnings.getInt(2));
          String prefix = changed ? WarningCode.SQL_CHANGED_VALUE.prefix() : "Note: ";
          terminal.line(prefix + warnings.getString(3));
        } else if (!"Note".equals(level)) {
          terminal.line(level + ": " + warnings.getString(3));
        }
      }
    }
    context.setWarning(0);
  }

  /** A stored procedure may return several results, and fail after any of them. */
  @Override
  public long run(Statement run, dev.signalbox.sql.split.Statement statement, ResultReader reader)
      throws SQLException, IOException {
    return runAll(run, statement, reader);
  }

  @Override
  public boolean inTransaction() throws SQLException {
    logWarnings();
    // Refresh the status flags, which error replies lack. MySQL has no @@in_transaction.
    try (Statement ask = connection().createStatement()) {
      ask.execute("select 1");
    }
    return (maria.getContext().getServerStatus() & ServerStatus.IN_TRANSACTION) != 0;
  }

  /** Adds precision and scale, as in {@code DECIMAL(10,2)} or {@code DECIMAL(10,2) UNSIGNED}. */
  @Override
  public String typeName(ResultSetMetaData columns, int column) throws SQLException {
    String type = columns.getColumnTypeName(column);
    String digits = "(" + columns.getPrecision(column) + "," + columns.getScale(column) + ")";
    return type.startsWith(DECIMAL) ? DECIMAL + digits + type.substring(DECIMAL.length()) : type;
  }

  @Override
  public ColumnType logicalType(ResultSetMetaData columns, int column) throws SQLException {
    String type = typeName(columns, column);
    if (type.equals("BIT") && columns.getPrecision(column) == 1) {
      return ColumnType.of(TypeId.BOOLEAN);
    }
    return GEOMETRIES.contains(type) ? ColumnType.of(TypeId.BLOB) : ColumnType.parse(type);
  }

  @Override
  public Value value(ResultSet rows, int column, String type) throws SQLException {
    if (GEOMETRIES.contains(type)) {
      return bytes(rows, column);
    }
    String base = type.endsWith(" UNSIGNED") ? type.substring(0, type.length() - 9) : type;
    return switch (base) {
      case "BLOB", "TINYBLOB", "MEDIUMBLOB", "LONGBLOB", "BINARY", "VARBINARY" ->
          bytes(rows, column);
      case "DATETIME", "TIMESTAMP" -> timestamp(rows, column);
      case "BIT" -> bits(rows, column);
      default -> {
        String text = rows.getString(column);
        yield text == null ? Value.Null.NULL : of(text, base, rows, column);
      }
    };
  }

  private static Value of(String text, String type, ResultSet rows, int column)
      throws SQLException {
    return switch (type) {
      // BOOLEAN is TINYINT(1), which can hold values other than 0 and 1.
      case "BOOLEAN" -> {
        int number = rows.getInt(column);
        yield number == 0 || number == 1 ? new Value.Bool(number == 1) : new Value.Int(number);
      }
      case "TINYINT", "SMALLINT", "MEDIUMINT", "INTEGER", "INT", "YEAR", "BIGINT" -> whole(text);
      case "FLOAT", "DOUBLE", "REAL" -> new Value.Real(Double.parseDouble(text));
      case DECIMAL -> new Value.Text(Kind.DECIMAL, text);
      // A date with a zero month or day is invalid, and stays text.
      case "DATE" -> text.contains("-00") ? Value.Text.of(text) : new Value.Text(Kind.DATE, text);
      case "TIME" -> new Value.Text(Kind.TIME, text);
      case "JSON" -> new Value.Text(Kind.JSON, text);
      case "UUID", "uuid" -> new Value.Text(Kind.UUID, text);
      default -> Value.Text.of(text.indexOf('\uFFFD') < 0 ? text : checked(text, rows, column));
    };
  }

  /** Rejects text that is not valid UTF-8, whose bytes the driver would silently replace. */
  private static String checked(String text, ResultSet rows, int column) throws SQLException {
    if (!Arrays.equals(rows.getBytes(column), text.getBytes(StandardCharsets.UTF_8))) {
      throw new SQLException(
          "column " + column + " is not UTF-8 text. Run SET NAMES utf8mb4 before the query",
          "22021");
    }
    return text;
  }

  /** Parses an integer. Values beyond 63 bits are kept exactly, as text. */
  private static Value whole(String filled) {
    // Strip the leading zeros of ZEROFILL columns.
    int zeros = 0;
    while (zeros < filled.length() - 1 && filled.charAt(zeros) == '0') {
      zeros++;
    }
    String text = filled.substring(zeros);
    boolean wide =
        text.length() > 19 || (text.length() == 19 && text.compareTo("9223372036854775807") > 0);
    return wide && !text.startsWith("-")
        ? new Value.Text(Kind.DECIMAL, text)
        : new Value.Int(Long.parseLong(text));
  }

  /** Avoids the driver's text form, which alters fractions and turns year 0 into year 1. */
  private static Value timestamp(ResultSet rows, int column) throws SQLException {
    try {
      @Nullable LocalDateTime time = rows.getObject(column, LocalDateTime.class);
      if (time != null) {
        return new Value.Text(Kind.TIMESTAMP, IsoText.of(time));
      }
    } catch (SQLDataException e) {
      // The month or day is zero. In that case getString returns the database's own text.
    }
    String text = rows.getString(column);
    return text == null ? Value.Null.NULL : Value.Text.of(text);
  }

  private static Value bytes(ResultSet rows, int column) throws SQLException {
    byte[] bytes = rows.getBytes(column);
    return bytes == null ? Value.Null.NULL : new Value.Bytes(bytes);
  }

  /** Reads BIT(1) as a boolean, and wider values as binary digits. */
  private static Value bits(ResultSet rows, int column) throws SQLException {
    byte[] bytes = rows.getBytes(column);
    if (bytes == null) {
      return Value.Null.NULL;
    }
    int width = rows.getMetaData().getPrecision(column);
    if (width == 1) {
      return new Value.Bool(bytes[bytes.length - 1] != 0);
    }
    StringBuilder digits = new StringBuilder();
    for (byte each : bytes) {
      digits.append(Integer.toBinaryString((each & 0xFF) | 0x100).substring(1));
    }
    return Value.Text.of(digits.substring(Math.max(0, digits.length() - width)));
  }

  @Override
  public Failure failure(SQLException error, String body) {
    String state = error.getSQLState() == null ? "" : error.getSQLState();
    String message = CONNECTION_NUMBER.matcher(String.valueOf(error.getMessage())).replaceFirst("");
    Matcher place = PLACE.matcher(message);
    if (!place.find()) {
      return Failure.withoutPlace(message, state);
    }
    int line = Integer.parseInt(place.group(2));
    int lineStart = 0;
    for (int i = 1; i < line && lineStart >= 0; i++) {
      lineStart = body.indexOf('\n', lineStart) + 1;
    }
    // The error quotes the SQL from its position on, possibly truncated. Empty means the end.
    String near = place.group(1);
    int at = near.isEmpty() ? body.length() : body.indexOf(near, lineStart);
    // The parser's lookahead can make the reported line one too high.
    at = at < 0 ? body.indexOf(near) : at;
    boolean onlyThere = near.isEmpty() || body.indexOf(near, at + 1) < 0;
    return at >= 0 && onlyThere
        ? Failure.at(message, state, body, at)
        : new Failure(message, state, line, -1);
  }
}
