package dev.signalbox.copy.file;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.core.text.Quoting;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Matches the columns of Parquet files by name, and gives each a type that changes no value. */
final class ParquetColumns {
  private final Session duckDb;
  private final Map<String, String> queries = new LinkedHashMap<>();

  /** The type of each column, by the files that have it. */
  private final Map<String, Map<String, String>> types =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  ParquetColumns(Session duckDb) {
    this.duckDb = duckDb;
  }

  /** A file may add or lack columns, but not both, because a renamed one would be half NULL. */
  void add(String file, String query) throws SQLException {
    List<List<String>> own =
        duckDb.rows("select column_name, column_type from (describe " + query + ")", List.of());
    List<String> names = own.stream().map(List::getFirst).toList();
    if (names.stream().filter(types::containsKey).count() < Math.min(own.size(), types.size())) {
      throw CopyErrors.invalid(
          "earlier files and %s have different columns: %s and %s"
              .formatted(file, types.keySet(), names));
    }
    own.forEach(
        column ->
            types
                .computeIfAbsent(column.getFirst(), _ -> new LinkedHashMap<>())
                .put(file, column.getLast()));
    queries.put(file, query);
  }

  boolean lacksColumns(String file) {
    return types.values().stream().anyMatch(byFile -> !byFile.containsKey(file));
  }

  /** The query of each file, with the common types. */
  Map<String, String> widened() throws SQLException {
    for (Map.Entry<String, Map<String, String>> column : types.entrySet()) {
      if (Set.copyOf(column.getValue().values()).size() > 1) {
        widen(column.getKey(), column.getValue());
      }
    }
    return queries;
  }

  private void widen(String name, Map<String, String> byFile) throws SQLException {
    String column = duckDb.quote(name);
    // A writer guesses the type of a column without values.
    Map<String, String> filled = new LinkedHashMap<>();
    for (Map.Entry<String, String> file : byFile.entrySet()) {
      if (hasRow(file.getKey(), column + " is not null")) {
        filled.put(file.getKey(), file.getValue());
      }
    }
    List<String> all = (filled.isEmpty() ? byFile : filled).values().stream().distinct().toList();
    String common =
        duckDb.string(
            all.stream()
                .map(type -> "select null::" + type + " as c")
                .collect(
                    Collectors.joining(" union all ", "select column_type from (describe ", ")")));
    for (Map.Entry<String, String> file : byFile.entrySet()) {
      String own = file.getValue();
      boolean converts = filled.containsKey(file.getKey());
      String changed =
          "try_cast(try_cast(%1$s as %2$s) as %3$s) is distinct from %1$s"
              .formatted(column, common, own);
      if (converts
          && !own.equals(common)
          && (!kind(own).equals(kind(common)) || hasRow(file.getKey(), changed))) {
        Map<String, String> examples = new TreeMap<>();
        filled.forEach((location, type) -> examples.putIfAbsent(type, location));
        throw CopyErrors.invalid(
            "the files have different columns, because no type holds all values of %s: %s; load them separately"
                .formatted(Quoting.quote(name), examples));
      }
      String item = "(%s)::%s as %s".formatted(converts ? column : "null", common, column);
      queries.put(
          file.getKey(),
          "select * replace (%s) from (%s)".formatted(item, queries.get(file.getKey())));
    }
  }

  private boolean hasRow(String file, String condition) throws SQLException {
    return !duckDb
        .string("select 1 from (%s) where %s limit 1".formatted(queries.get(file), condition))
        .isEmpty();
  }

  /**
   * Only types of one kind are mixed. DuckDB would also turn true into 1, and assume time zones.
   */
  private static String kind(String type) {
    return type.matches("(STRUCT|MAP)\\(.*|.*]")
        ? "nested " + type.contains("TIME ZONE")
        : type.replaceFirst(
                "^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL.*)$", "number")
            .replaceFirst("^(DATE|TIMESTAMP_.*)$", "TIMESTAMP");
  }
}
