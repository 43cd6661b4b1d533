package dev.signalbox.sql.database;

import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A query whose result Spark's Thrift server would damage. The server sends nested values as
 * ambiguous text without their types, and timestamps without their zone. So an outer SELECT encodes
 * those columns as words: {@code -} is NULL, brackets enclose the parts of a nested value, and
 * {@code x} precedes a scalar in hexadecimal.
 */
record SparkQuery(String query, List<Column> columns, List<ColumnType> types) {
  private static final Pattern QUERY = Pattern.compile("(?i)[(]|select|with|values|table|from");
  private static final DropInValues VALUES = new DropInValues(Dialect.SPARK);

  static boolean isQuery(String body) {
    return SqlToken.first(body, Dialect.SPARK, 1).stream()
        .anyMatch(first -> QUERY.matcher(first.text()).matches());
  }

  /** Looks up the query's column types. Empty if the query should run without rewriting. */
  static Optional<SparkQuery> describe(Statement run, String query) throws SQLException {
    // The rewritten query uses unix_micros, which Spark added in 3.1.
    if (run.getConnection()
        .getMetaData()
        .getDatabaseProductVersion()
        .matches("([12]|3\\.0)\\..*")) {
      return Optional.empty();
    }
    List<Column> columns = new ArrayList<>();
    List<ColumnType> types = new ArrayList<>();
    try (ResultSet rows = run.executeQuery("DESCRIBE QUERY " + query)) {
      while (rows.next()) {
        types.add(type(rows.getString(2)));
        columns.add(new Column(rows.getString(1), rows.getString(2), types.getLast().toString()));
      }
    } catch (SQLException e) {
      if (!String.valueOf(e.getMessage()).matches("(?s).*(Analysis|Parse)Exception.*")) {
        throw e;
      }
      return Optional.empty(); // Running the query will report this error at the right position.
    }
    return types.stream().anyMatch(SparkQuery::isEncoded)
        ? Optional.of(new SparkQuery(query, columns, types))
        : Optional.empty();
  }

  private static ColumnType type(String name) {
    ColumnType type =
        JdbcTypes.named(
            name.replaceAll("\\btimestamp(?=[,>]|$)", "timestamptz")
                .replaceAll("\\bvariant(?=[,>]|$)", "json")
                .replaceAll("\\binterval (year|month)[a-z ]*(?=[,>]|$)", "interval_year_month")
                .replaceAll("\\binterval [a-z ]+(?=[,>]|$)", "interval_day_time"),
            Dialect.SPARK);
    // A type can be unparsable: Spark abbreviates wide structs, and does not quote field names.
    return (name.contains("<") && !isKnown(type)) ? ColumnType.of(TypeId.JSON) : type;
  }

  private static boolean isKnown(ColumnType type) {
    long names =
        type.fields().stream()
            .map(field -> field.name().toLowerCase(Locale.ROOT))
            .filter(name -> !name.isEmpty())
            .distinct()
            .count();
    return type.id() != TypeId.OTHER
        && (type.id() != TypeId.STRUCT || names == type.fields().size())
        && type.fields().stream().allMatch(field -> isKnown(field.type()));
  }

  private static boolean isEncoded(ColumnType type) {
    return !type.fields().isEmpty()
        || List.of(TypeId.TIMESTAMPTZ, TypeId.JSON, TypeId.INTERVAL).contains(type.id());
  }

  /** Wraps the query in the SELECT that encodes its columns. Row order is preserved. */
  String sql() {
    List<String> names = new ArrayList<>();
    List<String> selected = new ArrayList<>();
    for (ColumnType type : types) {
      String name = "c" + names.size();
      names.add(name);
      selected.add((isEncoded(type) ? encode(name, type) : name) + " AS " + name);
    }
    return "SELECT %s FROM (\n%s\n) AS q(%s)"
        .formatted(String.join(", ", selected), query, String.join(", ", names));
  }

  private static String encode(String value, ColumnType type) {
    String list = "concat_ws(' ', '[', %s, ']')";
    String words =
        switch (type.id()) {
          case LIST ->
              list.formatted("transform(" + value + ", e -> " + encode("e", type.element()) + ")");
          case MAP ->
              list.formatted(
                  "transform(map_entries(%s), e -> concat_ws(' ', %s, %s))"
                      .formatted(
                          value,
                          encode("e.key", type.fields().getFirst().type()),
                          encode("e.value", type.element())));
          case STRUCT ->
              list.formatted(
                  type.fields().stream()
                      .map(
                          field ->
                              encode(
                                  value + ".`" + field.name().replace("`", "``") + "`",
                                  field.type()))
                      .collect(Collectors.joining(", ")));
          case BLOB -> "concat('x', hex(" + value + "))";
          case JSON -> text("to_json(" + value + ")");
          case TIMESTAMPTZ -> text("unix_micros(" + value + ")");
          // Multiplying by 1 widens the interval to its most general type, which has one text form.
          case INTERVAL -> text(value + " * 1");
          default -> text(value);
        };
    return "if(" + value + " IS NULL, '-', " + words + ")";
  }

  private static String text(String value) {
    return "concat('x', hex(string(" + value + ")))";
  }

  /** Decodes the result of {@link #sql}. */
  Rows rows(ResultSet rows) {
    return new Rows() {
      @Override
      public List<Column> columns() {
        return columns;
      }

      @Override
      public boolean next() throws SQLException {
        return rows.next();
      }

      @Override
      public List<Value> values() throws SQLException {
        List<Value> row = new ArrayList<>();
        for (ColumnType type : types) {
          int column = row.size() + 1;
          row.add(
              isEncoded(type)
                  ? VALUES.of(
                      decode(
                          new ArrayDeque<>(List.of(rows.getString(column).split(" ", -1))), type),
                      type)
                  : VALUES.read(rows, column, type));
        }
        return row;
      }
    };
  }

  private static @Nullable Object decode(Deque<String> words, ColumnType type) {
    String word = words.removeFirst();
    if (!word.equals("[")) {
      return word.equals("-")
          ? null
          : scalar(HexFormat.of().parseHex(word, 1, word.length()), type);
    }
    List<@Nullable Object> parts = new ArrayList<>();
    while (!words.getFirst().equals("]")) {
      parts.add(decode(words, type.fields().get(parts.size() % type.fields().size()).type()));
    }
    words.removeFirst();
    if (type.id() != TypeId.MAP) {
      return parts;
    }
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i < parts.size(); i += 2) {
      map.put(parts.get(i), parts.get(i + 1));
    }
    return map;
  }

  private static @Nullable Object scalar(byte[] bytes, ColumnType type) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return switch (type.id()) {
      case BLOB -> bytes;
      case BOOLEAN -> Boolean.valueOf(text);
      case BIGINT -> Long.valueOf(text);
      case DOUBLE -> Double.valueOf(text);
      case DECIMAL -> new BigDecimal(text);
      case TIMESTAMPTZ -> Instant.EPOCH.plus(Long.parseLong(text), ChronoUnit.MICROS);
      default -> DropInValues.temporal(text, type);
    };
  }
}
