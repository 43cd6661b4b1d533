package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.copy.task.ColumnTypes.TypeCase;
import dev.signalbox.copy.task.Datum.Meaning;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.child.TestDatabase;
import dev.signalbox.sql.database.RejectedException;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Copies a table with a column of every type between two databases, and compares both sides. */
final class DatabasePair {
  private static final Pattern REJECTION =
      Pattern.compile("row (\\d+), column \"c(\\d+)\" \\(.*?\\): \"");

  /** The cells that were neither equal nor rejected. */
  final List<String> changed = new ArrayList<>();

  private final Copies copies;
  private final OwnDriver source;
  private final OwnDriver target;
  private final List<TypeCase> types;

  DatabasePair(Copies copies, OwnDriver source, OwnDriver target, List<TypeCase> types)
      throws SQLException {
    this.copies = copies;
    this.source = source;
    this.target = target;
    this.types = types;
    fill();
    source.execute("insert into work select * from original");
  }

  private static String create(String table, List<TypeCase> columns, String key) {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> "c" + i + " " + columns.get(i).declaration())
        .collect(
            Collectors.joining(", ", "create table " + table + " (id integer" + key + ", ", ")"));
  }

  private void fill() throws SQLException {
    int rows = types.stream().mapToInt(type -> type.values().size()).max().orElseThrow() + 1;
    StringJoiner values = new StringJoiner(", ", "insert into original values ", "");
    for (int row = 0; row < rows; row++) {
      StringJoiner tuple = new StringJoiner(", ", "(", ")").add(Integer.toString(row + 1));
      for (TypeCase type : types) {
        tuple.add(row < type.values().size() ? type.values().get(row) : "null");
      }
      values.add(tuple.toString());
    }
    source.execute(create("original", types, ""), values.toString(), create("work", types, ""));
  }

  /** Builds the source query. FLOAT is cast, because MariaDB would send only six digits. */
  private String query() {
    return IntStream.range(0, types.size())
        .mapToObj(
            i ->
                (source.database == TestDatabase.MARIADB && types.get(i).meaning() == Meaning.FLOAT)
                    ? "cast(c%d as double) c%1$d".formatted(i)
                    : "c" + i)
        .collect(Collectors.joining(", ", "select id, ", " from work order by id"));
  }

  /** Returns the values that were rejected. */
  List<Datum> copyIntoNewTable(Mode mode, List<TypeCase> known) throws Exception {
    List<List<Datum>> all = source.read("original", types);
    String table = "new_" + mode.name().toLowerCase(Locale.ROOT);
    List<Datum> rejected = new ArrayList<>();
    for (int[] cell : copyWithoutRejectedCells(table, mode, true)) {
      rejected.add(all.get(cell[0] - 1).get(cell[1]));
    }
    compare(table, target.declarations(table).stream().map(name -> reader(name, known)).toList());
    return rejected;
  }

  /** Finds the test case that can read a column of the declared SQL type. */
  private static TypeCase reader(String declaration, List<TypeCase> known) {
    String base =
        declaration
            .replaceFirst("(?s)^(struct|map)\\(.*|^.*\\[\\]$", "integer[]")
            .replaceFirst("^time(stamp)? with time zone", "time$1tz")
            .replaceFirst(" without time zone|\\(.*", "")
            .replaceFirst("^long|^character varying", "");
    return Stream.of(
            base,
            base.replace("timestamp", "datetime")
                .replace("bigint", "integer")
                .replace("double", "real"),
            "text")
        .flatMap(
            name ->
                known.stream()
                    .filter(type -> type.declaration().matches(Pattern.quote(name) + "([ (].*)?")))
        .findFirst()
        .orElseThrow();
  }

  void copyIntoColumnsOf(TypeCase type, Mode mode) throws Exception {
    List<TypeCase> columns = Collections.nCopies(types.size(), type);
    source.execute("delete from work", "insert into work select * from original");
    target.execute("drop table if exists t", create("t", columns, " primary key"));
    Map<Integer, Set<Integer>> unfit = copies.unfitCells(source.url, query(), target.url, "t");
    clear(unfit);
    if (mode != Mode.APPEND) {
      target.execute("insert into t (id) values (1)");
    }
    Set<Integer> rejected = new HashSet<>(unfit.keySet());
    copyWithoutRejectedCells("t", mode, false).forEach(cell -> rejected.add(cell[1]));
    compare("t", columns);
    if (source.database == target.database) {
      assertThat(rejected.stream().map(column -> types.get(column).declaration()))
          .as("refused by its own type")
          .doesNotContain(type.declaration());
    }
  }

  private void clear(Map<Integer, Set<Integer>> rowsByColumn) throws SQLException {
    source.execute(
        rowsByColumn.entrySet().stream()
            .map(
                each ->
                    "update work set c%d = null where id in (%s)"
                        .formatted(
                            each.getKey(), each.getValue().toString().replaceAll("[\\[\\]]", "")))
            .toArray(String[]::new));
  }

  /**
   * Repeats the copy, nulling each rejected cell, and returns those cells. Each error must name a
   * row, a column and a value.
   */
  private List<int[]> copyWithoutRejectedCells(String table, Mode mode, boolean create)
      throws Exception {
    List<int[]> rejected = new ArrayList<>();
    CopySpec spec =
        mode == Mode.MERGE ? into(target.url, table, mode, "id") : into(target.url, table, mode);
    while (true) {
      try {
        copies.copy(source.url, query(), spec);
        return rejected;
      } catch (RejectedException e) {
        String message = String.valueOf(e.getMessage());
        Matcher place = REJECTION.matcher(message);
        assertThat(place.find()).as(message).isTrue();
        int[] cell = {Integer.parseInt(place.group(1)), Integer.parseInt(place.group(2))};
        assertThat(rejected).as(message).doesNotContain(cell);
        rejected.add(cell);
        // A value that the database itself rejects suggests that most of the column will fail. Null
        // the column's later rows too, to avoid repeating the copy for each.
        boolean column = !create && message.matches("(?s).*(is rejected|not a value of).*");
        source.execute(
            "update work set c%d = null where id %s %d"
                .formatted(cell[1], column ? ">=" : "=", cell[0]));
      }
    }
  }

  private void compare(String table, List<TypeCase> columns) throws SQLException {
    List<List<Datum>> sent = source.read("work", types);
    List<List<Datum>> stored = target.read(table, columns);
    assertThat(stored).hasSameSizeAs(sent);
    Datum.Zones zones =
        new Datum.Zones(
            source.database == TestDatabase.MARIADB ? source.zone : ZoneOffset.UTC, target.zone);
    for (int row = 0; row < sent.size(); row++) {
      for (int column = 0; column < types.size(); column++) {
        Datum before = sent.get(row).get(column);
        if (before != null
            && before.meaning() == Meaning.FLOAT
            && source.database == TestDatabase.MARIADB) {
          before = new Datum(Meaning.DOUBLE, before.text());
        }
        // INET6 holds an IPv4 address in its mapped form (RFC 4291).
        if (before != null
            && columns.get(column).declaration().equals("inet6")
            && before.text().matches("\\d+(\\.\\d+){3}")) {
          before = new Datum(Meaning.TEXT, "::ffff:" + before.text());
        }
        Datum after = stored.get(row).get(column);
        if (!Objects.equals(before, after)
            && (before == null || after == null || !before.isStoredAs(after, zones))) {
          changed.add(
              "%s %s is %s in %s %s"
                  .formatted(
                      types.get(column).declaration(),
                      before,
                      after,
                      table,
                      columns.get(column).declaration()));
        }
      }
    }
  }
}
