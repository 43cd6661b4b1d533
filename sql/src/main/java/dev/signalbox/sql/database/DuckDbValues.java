package dev.signalbox.sql.database;

import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.database.Database.ColumnReader;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Struct;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.duckdb.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * Converts objects from DuckDB's driver to values without loss. Requires the JVM's time zone to be
 * UTC, because the driver uses {@link Timestamp}, and other zones skip some hours.
 */
final class DuckDbValues {
  private static final LocalDate DATE_INFINITY = LocalDate.ofEpochDay(Integer.MAX_VALUE);
  private static final LocalDate DATE_MINUS_INFINITY = LocalDate.ofEpochDay(-Integer.MAX_VALUE);

  /**
   * How the driver represents infinity for TIMESTAMP, TIMESTAMP_MS and TIMESTAMP_NS. One set
   * suffices, because no type's infinity is a valid value of the other two.
   */
  private static final Set<LocalDateTime> INFINITY =
      Set.of(
          ofUnits(Long.MAX_VALUE, 1_000_000),
          ofUnits(Long.MAX_VALUE, 1_000),
          ofUnits(Long.MAX_VALUE, 1_000_000_000));

  private static final Set<LocalDateTime> MINUS_INFINITY =
      Set.of(
          ofUnits(-Long.MAX_VALUE, 1_000_000),
          ofUnits(-Long.MAX_VALUE, 1_000),
          ofUnits(-Long.MAX_VALUE, 1_000_000_000));

  /** The types that the driver returns as {@link Timestamp} by default. */
  private static final Set<String> TIMESTAMPS =
      Set.of("TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS");

  /** The first instant of year 1, in ms; before it {@link Timestamp} drops the era. */
  private static final long YEAR_ONE_MS = -62_135_769_600_000L;

  /** Deeper arrays become JSON text, because the decoder of task output rejects them. */
  private static final int ARRAY_DEPTH_MAX = 16;

  private DuckDbValues() {}

  /** Uses the driver's typed getters for common types, which avoids inspecting each value. */
  static ColumnReader reader(String type) {
    return switch (type) {
      case "BIGINT" -> (rows, column) -> orNull(rows, new Value.Int(rows.getLong(column)));
      case "INTEGER" -> (rows, column) -> orNull(rows, new Value.Int(rows.getInt(column)));
      case "DOUBLE" -> (rows, column) -> orNull(rows, new Value.Real(rows.getDouble(column)));
      case "VARCHAR" ->
          (rows, column) -> {
            String text = rows.getString(column);
            return text == null ? Value.Null.NULL : Value.Text.of(text);
          };
      default -> (rows, column) -> read(rows, column, type);
    };
  }

  private static Value orNull(ResultSet rows, Value value) throws SQLException {
    return rows.wasNull() ? Value.Null.NULL : value;
  }

  static Value read(ResultSet rows, int column, String type) throws SQLException {
    try {
      if (TIMESTAMPS.contains(type)) {
        LocalDateTime value = rows.getObject(column, LocalDateTime.class);
        return value == null ? Value.Null.NULL : timestamp(value);
      }
      return of(rows.getObject(column), type, 0);
    } catch (DateTimeException e) {
      if (type.equals("TIME")) {
        return new Value.Text(Kind.TIME, "24:00:00"); // Valid in SQL, but not in Java.
      }
      throw e;
    }
  }

  static Value of(@Nullable Object value, String type, int depth) throws SQLException {
    return switch (value) {
      case null -> Value.Null.NULL;
      case String text -> text(text, type);
      case JsonNode json -> new Value.Text(Kind.JSON, json.toString());
      case Array array -> array(array, depth);
      case Struct struct -> json(struct);
      case Map<?, ?> map -> json(map);
      case LocalDate date -> new Value.Text(Kind.DATE, date(date));
      case Timestamp timestamp -> timestamp(local(timestamp));
      case LocalDateTime timestamp -> timestamp(timestamp);
      case OffsetDateTime timestamp -> {
        String text =
            timestampText(timestamp.withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime());
        yield new Value.Text(Kind.TIMESTAMP_TZ, text.endsWith("y") ? text : text + "Z");
      }
      default -> JdbcValues.of(value, type);
    };
  }

  private static Value text(String text, String type) {
    return switch (type) {
      case "INTERVAL" -> new Value.Text(Kind.INTERVAL, IsoText.ofInterval(text));
      case "TIMESTAMPTZ_NS" -> new Value.Text(Kind.TIMESTAMP_TZ, instant(text));
      case "BIGNUM" -> new Value.Text(Kind.DECIMAL, text);
      default -> Value.Text.of(text);
    };
  }

  /** The driver has no class for TIMESTAMPTZ_NS, and returns text in the session's time zone. */
  private static String instant(String text) {
    return text.endsWith("infinity")
        ? text
        : IsoText.of(
                OffsetDateTime.parse(text.replace(' ', 'T'))
                    .withOffsetSameInstant(ZoneOffset.UTC)
                    .toLocalDateTime())
            + "Z";
  }

  private static Value array(Array array, int depth) throws SQLException {
    if (depth == ARRAY_DEPTH_MAX) {
      return json(array);
    }
    String type = array.getBaseTypeName();
    List<Value> values = new ArrayList<>();
    for (Object element : (@Nullable Object[]) array.getArray()) {
      values.add(of(element, type, depth + 1));
    }
    return new Value.Array(values);
  }

  private static Value json(Object nested) throws SQLException {
    StringBuilder json = new StringBuilder();
    DuckDbJson.append(nested, json);
    return new Value.Text(Kind.JSON, json.toString());
  }

  private static Value timestamp(LocalDateTime value) {
    return new Value.Text(Kind.TIMESTAMP, timestampText(value));
  }

  private static String timestampText(LocalDateTime value) {
    if (INFINITY.contains(value)) {
      return "infinity";
    }
    return MINUS_INFINITY.contains(value) ? "-infinity" : IsoText.of(value);
  }

  private static String date(LocalDate value) {
    if (value.equals(DATE_INFINITY)) {
      return "infinity";
    }
    return value.equals(DATE_MINUS_INFINITY) ? "-infinity" : value.toString();
  }

  private static LocalDateTime local(Timestamp value) {
    LocalDateTime local = value.toLocalDateTime();
    return value.getTime() >= YEAR_ONE_MS ? local : local.withYear(1 - local.getYear());
  }

  private static LocalDateTime ofUnits(long count, long aSecond) {
    return LocalDateTime.ofEpochSecond(
        Math.floorDiv(count, aSecond),
        (int) (Math.floorMod(count, aSecond) * (1_000_000_000 / aSecond)),
        ZoneOffset.UTC);
  }
}
