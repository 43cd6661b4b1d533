package dev.signalbox.copy.task;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A DuckDB table {@code original} with a column of every type, and random values and NULLs. */
final class GeneratedTable {
  private static final List<String> PIECES =
      List.of(
          "", " ", "NULL", "\\N", "\\", "\\.", "''", "\"", ",", "\n", "\r\n", "\t", "{", "]", "=",
          ":", "é", "😀", "007", "?");
  private static final int ROWS = 40;

  private final Random random;
  private final Map<String, Supplier<String>> columns = new LinkedHashMap<>();

  GeneratedTable(long seed) {
    random = new Random(seed);
    columns.put("BOOLEAN", () -> Boolean.toString(random.nextBoolean()));
    int bits = 8;
    for (String type : List.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT")) {
      int width = bits;
      columns.put(
          type,
          () -> quoted(new BigInteger(width, random).subtract(BigInteger.TWO.pow(width - 1))));
      columns.put("U" + type, () -> quoted(new BigInteger(width, random)));
      bits *= 2;
    }
    columns.put("FLOAT", () -> quoted(Math.scalb(random.nextFloat(), random.nextInt(-100, 100))));
    columns.put(
        "DOUBLE", () -> quoted(Math.scalb(random.nextDouble(-1, 1), random.nextInt(-900, 900))));
    columns.put("DECIMAL(12,2)", () -> quoted(BigDecimal.valueOf(random.nextInt(), 2)));
    columns.put("DECIMAL(38,10)", this::decimal);
    columns.put("VARCHAR", this::text);
    columns.put("BLOB", this::blob);
    columns.put("DATE", () -> quoted(time().toLocalDate()));
    columns.put("TIME", () -> quoted(time().toLocalTime()));
    columns.put("TIME_NS", () -> quoted(time().toLocalTime()));
    columns.put("TIMETZ", () -> quoted(time().toLocalTime() + "+05:30"));
    columns.put("TIMESTAMP", () -> quoted(time()));
    columns.put("TIMESTAMP_NS", () -> quoted(time()));
    columns.put("TIMESTAMPTZ", () -> quoted(time() + "-03:00"));
    columns.put(
        "INTERVAL",
        () ->
            "to_months(%d) + to_days(%d) + to_microseconds(%d)"
                .formatted(
                    random.nextInt(-30, 30), random.nextInt(-40, 40), 99L * random.nextInt()));
    columns.put("UUID", () -> quoted(new UUID(random.nextLong(), random.nextLong())));
    columns.put("JSON", () -> "to_json([" + text() + "])");
    columns.put("ENUM('a', 'b')", () -> "'b'");
    columns.put("VARCHAR[]", () -> "[" + text() + ", NULL, " + text() + "]");
    columns.put("BLOB[]", () -> "[" + blob() + "]");
    columns.put("TIMESTAMP[]", () -> "[" + quoted(time()) + "]");
    columns.put("VARCHAR[][]", () -> "[[], NULL, [" + text() + "]]");
    columns.put(
        "STRUCT(\"a b\" VARCHAR, d DECIMAL(38,10), l BLOB[])",
        () -> "{'a b': %s, d: %s, l: [%s]}".formatted(text(), decimal(), blob()));
    columns.put(
        "MAP(VARCHAR, STRUCT(t VARCHAR))", () -> "map {%s: {t: %s}}".formatted(text(), text()));
  }

  String sql() {
    List<String> types = List.copyOf(columns.keySet());
    StringJoiner rows = new StringJoiner(", ");
    for (int id = 0; id < ROWS; id++) {
      rows.add(
          columns.values().stream()
              .map(value -> random.nextInt(8) == 0 ? "NULL" : value.get())
              .collect(Collectors.joining(", ", "(" + id + ", ", ")")));
    }
    return IntStream.range(0, types.size())
        .mapToObj(i -> "c" + i + " " + types.get(i))
        .collect(
            Collectors.joining(
                ", ",
                "create or replace table original (id int, ",
                "); insert into original values " + rows));
  }

  private static String quoted(Object value) {
    return "'" + value + "'";
  }

  private String text() {
    return quoted(
        random
            .ints(random.nextInt(4), 0, PIECES.size())
            .mapToObj(PIECES::get)
            .collect(Collectors.joining()));
  }

  private String decimal() {
    return quoted(new BigDecimal(new BigInteger(120, random), 10));
  }

  private String blob() {
    byte[] bytes = new byte[random.nextInt(6)];
    random.nextBytes(bytes);
    return "unhex(" + quoted(HexFormat.of().formatHex(bytes)) + ")";
  }

  private LocalDateTime time() {
    return LocalDateTime.ofEpochSecond(
        random.nextInt(), 1000 * random.nextInt(1, 1_000_000), ZoneOffset.UTC);
  }
}
