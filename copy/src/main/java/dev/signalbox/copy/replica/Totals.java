package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.rows.output.TypeId;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts and sums over the rows that a run does not read, because their cursor is too old. They
 * cost one scan, and differ between a source and its replica after most changes of such rows.
 *
 * @param sums by a word and the column's name in lower case
 */
public record Totals(long rows, Map<String, String> sums) {
  /** MySQL's TO_SECONDS counts from the year 0. */
  private static final long SECONDS_BEFORE_1970 = 62_167_219_200L;

  /** Keeps the statement within PostgreSQL's limit of 1,664 items. */
  private static final int COLUMNS_MAX = 200;

  /** The rows whose cursor is below {@code start}. Only for the built-in databases. */
  public static Totals of(
      Session session, String relation, List<TargetColumn> columns, Cursor cursor, BigDecimal start)
      throws SQLException {
    TargetColumn own = TargetColumn.find(columns, cursor.name()).orElseThrow();
    Map<String, String> items = new TreeMap<>();
    String limit = start.setScale(0, RoundingMode.FLOOR).toPlainString();
    String where = session.quote(own.name()) + " < " + limit;
    if (cursor.kind() != Cursor.Kind.NUMBER) {
      String seconds = seconds(session, own);
      items.put(
          "seconds " + cursor.name().toLowerCase(Locale.ROOT),
          session.product() == Product.POSTGRES
              ? "sum(floor(" + seconds + ")::bigint)"
              : "sum(" + seconds + ")");
      where =
          session.product() == Product.POSTGRES
              ? "%1$s < %2$s and %1$s > %3$s"
                  .formatted(
                      session.quote(own.name()),
                      timeInPostgres(own, Long.parseLong(limit)),
                      timeInPostgres(own, 0))
              : "%1$s < %2$s and %1$s > 0".formatted(seconds, limit);
    }
    for (TargetColumn column : columns.stream().limit(COLUMNS_MAX).toList()) {
      String name = session.quote(column.name());
      String key = column.name().toLowerCase(Locale.ROOT);
      if (SourceTable.isInteger(column)) {
        boolean small =
            session.product() == Product.POSTGRES && column.typeName().matches("int[24]");
        items.put("sum " + key, "sum(" + name + (small ? ")" : " % " + KeyRange.MODULUS + ")"));
      }
      // A zero date of MySQL may have become NULL.
      if (!column.equals(own)
          && (session.product() != Product.MYSQL || !SourceTable.isTime(column))) {
        items.put("count " + key, "count(" + name + ")");
      }
    }
    String list = items.values().stream().map(item -> ", " + item).collect(Collectors.joining());
    Iterator<String> row =
        session
            .rows("select count(*)%s from %s where %s".formatted(list, relation, where), List.of())
            .getFirst()
            .iterator();
    long rows = Long.parseLong(row.next());
    items.replaceAll((_, _) -> row.next());
    return new Totals(rows, items);
  }

  /** A constant, which halves the time of the scan. A column without a zone ignores the offset. */
  private static String timeInPostgres(TargetColumn column, long seconds) {
    String text = "'" + Instant.ofEpochSecond(Math.max(0, seconds)) + "'";
    return column.type().id() == TypeId.DATE ? "timestamp " + text : text;
  }

  private static String seconds(Session session, TargetColumn column) {
    String name = session.quote(column.name());
    return switch (session.product()) {
      case POSTGRES -> "date_part('epoch', " + name + ")";
      // Without the cast, TIMESTAMP_S would become nanoseconds, which end in 2262.
      case DUCKDB ->
          "floor(epoch(%s%s))::bigint"
              .formatted(name, column.type().id() == TypeId.TIMESTAMPTZ ? "" : "::timestamp");
      case MYSQL ->
          column.typeName().equals("TIMESTAMP")
              ? "floor(unix_timestamp(" + name + "))"
              : "(to_seconds(" + name + ") - " + SECONDS_BEFORE_1970 + ")";
      case SQLITE -> "unixepoch(" + name + ")";
      case OTHER -> throw new IllegalStateException("only for built-in drivers");
    };
  }

  /**
   * The columns in which these totals of a source differ from its replica's. Missing rows count as
   * a difference of the cursor. The source is counted after its rows were read, and a change since
   * then can only have taken rows away.
   */
  public List<String> differing(Totals replica, Cursor cursor) {
    if (rows != replica.rows) {
      return rows > replica.rows ? List.of(cursor.name().toLowerCase(Locale.ROOT)) : List.of();
    }
    return sums.entrySet().stream()
        .filter(
            sum -> !replica.sums.getOrDefault(sum.getKey(), sum.getValue()).equals(sum.getValue()))
        .map(sum -> sum.getKey().split(" ", 2)[1])
        .distinct()
        .toList();
  }
}
