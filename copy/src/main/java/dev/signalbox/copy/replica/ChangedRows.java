package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.report.ChangedTimes.Kind;
import dev.signalbox.core.report.ChangedTimes.Span;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the rows of a replica that a copy changes, and the times in their date columns. */
public final class ChangedRows {
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d)[:.\\d]* ?(Z|[+-]\\d\\d(?::?\\d\\d)?)?.*)?");
  private static final Pattern ANY_TIME =
      Pattern.compile("(?i)[+-]?(infinity|\\d{4,}-\\d\\d-\\d\\d.*)|");
  private static final long LAST_MS = Instant.parse("9999-12-01T00:00:00Z").toEpochMilli();
  private static final long FIRST_MS = Instant.parse("0001-02-01T00:00:00Z").toEpochMilli();

  /**
   * The hashes of a time's new rows less those of its old ones, which is 0 if they are the same.
   *
   * @param lasting of the columns that both the source and the old replica have
   */
  private record Difference(long all, long lasting) {
    Difference plus(Difference other) {
      return new Difference(all + other.all, lasting + other.lasting);
    }
  }

  private final List<String> dateColumns;
  private final Set<String> lastingColumns;

  /** An empty time stands for rows without one. */
  private final Map<Optional<Span>, Difference> differences = new HashMap<>();

  /** The cursor of a table without a date column, if its changes matter to models; else empty. */
  private final String cursor;

  private final Set<Optional<Span>> oldCursors = new HashSet<>();
  private boolean replaced;
  private boolean merged;
  private long count;

  /** {@code dateColumns} is empty if the rows are only counted. */
  public ChangedRows(List<String> dateColumns, List<String> lastingColumns, String cursor) {
    this.cursor = cursor.toLowerCase(Locale.ROOT);
    this.dateColumns = inLowerCase(dateColumns);
    this.lastingColumns = Set.copyOf(inLowerCase(lastingColumns));
  }

  private static List<String> inLowerCase(List<String> names) {
    return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
  }

  public boolean isDated() {
    return !dateColumns.isEmpty();
  }

  /** Whether the times of changed rows are needed. */
  public boolean findsTimes() {
    return isDated() || !cursor.isEmpty();
  }

  /** When the rows that a merge has changed or deleted were written before. */
  public ChangedTimes rewritten() {
    return timesOf(oldCursors, false);
  }

  /** The rows that a merge adds or changes. */
  public long count() {
    return count;
  }

  /** Compares each staged row with the one that it will replace. */
  public void beforeMerge(Session session, LoadPolicy.Merged rows, List<String> keys)
      throws SQLException, IOException {
    List<TargetColumn> columns = rows.staged();
    List<String> names = inLowerCase(TargetColumn.names(columns));
    List<String> items = new ArrayList<>();
    columns.forEach(column -> items.add(SourceTable.item(session, "s.", column)));
    columns.forEach(
        column ->
            items.add(
                TargetColumn.find(rows.existing(), column.name())
                    .map(old -> SourceTable.item(session, "t.", old))
                    .orElse("null")));
    String query =
        "select %s from %s s left join %s t on %s"
            .formatted(
                IntStream.range(0, items.size())
                    .mapToObj(i -> items.get(i) + " as c" + i)
                    .collect(Collectors.joining(", ")),
                session.quote(rows.staging()),
                session.quote(rows.table()),
                TargetColumn.match(keys, columns).stream()
                    .map(key -> "t.%1$s = s.%1$s".formatted(session.quote(key.name())))
                    .collect(Collectors.joining(" and ")));
    int key = names.indexOf(keys.getFirst().toLowerCase(Locale.ROOT));
    RowHashes.read(session, query, (_, both) -> compare(names, both, key));
    if (findsTimes() && !rows.deleted().isEmpty()) {
      RowHashes.read(
          session,
          RowHashes.select(session, rows.existing(), rows.deleted()),
          (own, row) -> add(differences, own, row, -1));
    }
    merged = true;
  }

  private void compare(List<String> names, List<Value> both, int key) {
    List<Value> next = both.subList(0, names.size());
    List<Value> old = both.subList(names.size(), both.size());
    if (RowHashes.of(names, next) != RowHashes.of(names, old)) {
      count++;
      add(differences, names, next, 1);
      if (!(old.get(key) instanceof Value.Null)) {
        add(differences, names, old, -1);
      }
    }
  }

  public void beforeReplace(Session session, TableName table) throws SQLException, IOException {
    if (!replaced && isDated()) {
      RowHashes.read(
          session, allOf(session, table), (names, row) -> add(differences, names, row, -1));
      replaced = true;
    }
  }

  private static String allOf(Session session, TableName table) throws SQLException {
    return RowHashes.select(session, TargetColumn.of(session, table), session.quote(table));
  }

  /** {@code content} is a query for the new rows, unless the table has them. */
  public ChangedTimes times(Session session, TableName table, Optional<String> content)
      throws SQLException, IOException {
    Map<Optional<Span>, Difference> found = new HashMap<>(differences);
    if (!merged) {
      // Also for a new table, whose date columns are checked this way.
      RowHashes.read(
          session,
          content.isPresent() ? content.get() : allOf(session, table),
          (names, row) -> add(found, names, row, 1));
    }
    found.values().removeIf(each -> each.all() == 0);
    // A column that comes or goes changes every day, but few jobs read it, so that starts no run.
    boolean columns = found.values().removeIf(each -> each.lasting() == 0);
    return (merged || replaced) ? timesOf(found.keySet(), columns) : ChangedTimes.ALL;
  }

  /** The times in this column of the rows that follow FROM. */
  public static ChangedTimes timesIn(Session session, TargetColumn column, String rows)
      throws SQLException, IOException {
    Set<String> texts = new HashSet<>();
    RowHashes.read(
        session,
        "select distinct %s from %s".formatted(session.quote(column.name()), rows),
        (_, row) -> texts.add(textOf(row.getFirst())));
    return texts.stream().allMatch(ChangedRows::isTime)
        ? timesOf(texts.stream().map(ChangedRows::timeOf).collect(Collectors.toSet()), false)
        : ChangedTimes.ALL;
  }

  private static ChangedTimes timesOf(Set<Optional<Span>> times, boolean columns) {
    return new ChangedTimes(
        times.stream().flatMap(Optional::stream).toList(),
        times.contains(Optional.empty()),
        false,
        columns);
  }

  /** Adds or subtracts the row at each of its times. */
  private void add(
      Map<Optional<Span>, Difference> sums, List<String> names, List<Value> row, int sign) {
    if (sign < 0 && names.contains(cursor)) {
      oldCursors.add(timeOf(textOf(row.get(names.indexOf(cursor)))));
    }
    long all = RowHashes.of(names, row);
    long lasting =
        lastingColumns.containsAll(names)
            ? all
            : RowHashes.of(names, row, lastingColumns::contains);
    for (String column : dateColumns) {
      String text = names.contains(column) ? textOf(row.get(names.indexOf(column))) : "";
      if (!isTime(text)) {
        throw CopyErrors.invalid(
            "the date column %s has %s, which is not a date or a timestamp; use \"convert\""
                .formatted(Quoting.quote(column), Quoting.quote(text)));
      }
      sums.merge(timeOf(text), new Difference(sign * all, sign * lasting), Difference::plus);
    }
  }

  private static String textOf(Value value) {
    return value instanceof Value.Null ? "" : RowHashes.text(value);
  }

  private static boolean isTime(String text) {
    return ANY_TIME.matcher(text).matches();
  }

  private static Optional<Span> timeOf(String text) {
    Matcher time = TIME.matcher(text);
    try {
      if (time.matches()) {
        Kind kind =
            time.group(2) == null
                ? Kind.DATE
                : time.group(3) == null ? Kind.LOCAL_TIME : Kind.INSTANT;
        long timeMs =
            LocalDate.parse(time.group(1))
                .atTime(kind == Kind.DATE ? LocalTime.MIDNIGHT : LocalTime.parse(time.group(2)))
                .toInstant(kind == Kind.INSTANT ? ZoneOffset.of(time.group(3)) : ZoneOffset.UTC)
                .toEpochMilli();
        long fromMs =
            Math.floorDiv(Math.clamp(timeMs, FIRST_MS, LAST_MS), kind.unitMs()) * kind.unitMs();
        return Optional.of(new Span(kind, fromMs, fromMs + kind.unitMs()));
      }
    } catch (DateTimeException e) {
      return Optional.empty(); // Such as MySQL's zero date.
    }
    return Optional.empty();
  }
}
