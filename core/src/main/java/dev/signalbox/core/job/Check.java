package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A data quality check on a table that a task has written.
 *
 * @param table the name as written in SQL
 * @param dataset the dataset that records the result, without a namespace
 * @param where a SQL condition that selects the rows; empty for all
 * @param warning whether a failure is only reported
 */
public record Check(
    String name, String table, String dataset, Rule rule, String where, boolean warning) {
  /** The maximum number of checks per task. */
  public static final int COUNT_MAX = 50;

  /** The name prefix of the task outputs with each check's row count. The check's index follows. */
  public static final String COUNT_OUTPUT = "signalbox_check_";

  /** Like {@link #COUNT_OUTPUT}, for a checked table's column names and types. */
  public static final String COLUMNS_OUTPUT = "signalbox_columns_";

  /**
   * Matches a trailing semicolon and the comments after it. A quote later on its line prevents the
   * match, because the semicolon may be inside a string.
   */
  private static final Pattern LAST_SEMICOLON =
      Pattern.compile(";\\h*+(?:--[^\\n']*+)?+(?:\\s++(?:--.*+)?+)*+\\z");

  public sealed interface Rule {}

  public record NotNull(List<String> columns) implements Rule {}

  /** Rows with a NULL in these columns are ignored, as by a UNIQUE constraint. */
  public record Unique(List<String> columns) implements Rule {}

  public record Rows(long min, long max) implements Rule {}

  /** A query that must return no rows. */
  public record Query(String sql) implements Rule {}

  /** The failure message for this row count, or empty if the check passes. */
  public Optional<String> problem(long count) {
    String rows = count + (count == 1 ? " row" : " rows");
    return switch (rule) {
      case Rows(long min, long _) when count < min -> Optional.of(rows + ", fewer than " + min);
      case Rows(long _, long max) ->
          Optional.of(rows + ", more than " + max).filter(_ -> count > max);
      case NotNull _ -> Optional.of(rows + " with NULL").filter(_ -> count > 0);
      case Unique _ ->
          Optional.of(count + (count == 1 ? " repeated value" : " repeated values"))
              .filter(_ -> count > 0);
      case Query _ -> Optional.of("its query returns " + rows).filter(_ -> count > 0);
    };
  }

  /** The problem, with the table and this check's name. */
  public String describe(String problem) {
    return table + ", " + name + ": " + problem;
  }

  /** The SQL program that runs these checks. It uses only what all supported databases have. */
  static String program(List<Check> checks) {
    StringBuilder sql = new StringBuilder();
    Set<String> tables = new TreeSet<>();
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      if (tables.add(check.table)) {
        sql.append(
            "SELECT checked.*, 0 AS %s%d FROM %s checked WHERE 1 = 0;\n"
                .formatted(COLUMNS_OUTPUT, i, check.table));
      }
      String label = check.name.replaceAll("[^\\w ,.-]", "");
      sql.append(
          "SELECT '%s' AS check_name, count(*) AS %s%d FROM %s;\n"
              .formatted(label, COUNT_OUTPUT, i, check.countedRows()));
    }
    return sql.toString();
  }

  /** A query for the number that {@link #problem} judges. */
  public String countQuery() {
    return "SELECT count(*) FROM " + countedRows();
  }

  /** A query for the rows that fail the check. Empty if only their number does. */
  public Optional<String> offendingRows() {
    return switch (rule) {
      case Rows _ -> Optional.empty();
      case Unique(List<String> columns) ->
          Optional.of("SELECT * FROM " + repeated(qualified(columns, ", ") + ", ", columns));
      case NotNull _, Query _ -> Optional.of("SELECT * FROM " + countedRows());
    };
  }

  /** Returns a copy with {@code change} applied to the SQL that the user has written. */
  public Check mapSql(UnaryOperator<String> change) {
    Rule changed = rule instanceof Query(String sql) ? new Query(change.apply(sql)) : rule;
    return new Check(name, table, dataset, changed, change.apply(where), warning);
  }

  private String selected() {
    return table + " WHERE (" + (where.isEmpty() ? "1 = 1" : where + "\n") + ")";
  }

  private String repeated(String items, List<String> columns) {
    return "(SELECT %scount(*) AS copies FROM (SELECT * FROM %s) checked WHERE %s IS NOT NULL GROUP BY %s HAVING count(*) > 1) repeated"
        .formatted(
            items, selected(), qualified(columns, " IS NOT NULL AND "), qualified(columns, ", "));
  }

  // The SQL after FROM that selects the rows which this check counts. A line break follows any
  // user-written SQL, so that a trailing {@code --} comment cannot hide the closing parenthesis.
  private String countedRows() {
    return switch (rule) {
      case Rows _ -> selected();
      case NotNull(List<String> columns) ->
          "(SELECT * FROM %s) checked WHERE %s IS NULL"
              .formatted(selected(), qualified(columns, " IS NULL OR "));
      case Unique(List<String> columns) -> repeated("", columns);
      case Query(String sql) ->
          "(\n" + LAST_SEMICOLON.matcher(sql).replaceFirst("") + "\n) violations";
    };
  }

  /**
   * Prefixes each column with the table alias. Otherwise the database could read a missing column
   * such as {@code user} as the SQL function of that name, instead of reporting an error.
   */
  private static String qualified(List<String> columns, String separator) {
    return "checked." + String.join(separator + "checked.", columns);
  }

  public void write(ByteWriter out) {
    out.string(name).string(table).string(dataset);
    switch (rule) {
      case NotNull(List<String> columns) -> out.u8(1).strings(columns, columns.size());
      case Unique(List<String> columns) -> out.u8(2).strings(columns, columns.size());
      case Rows(long min, long max) -> out.u8(3).varint(min).varint(max);
      case Query(String sql) -> out.u8(4).string(sql);
    }
    out.string(where).bool(warning);
  }

  public static Check read(ByteReader in) {
    return new Check(in.string(), in.string(), in.string(), readRule(in), in.string(), in.bool());
  }

  private static Rule readRule(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new NotNull(in.strings());
      case 2 -> new Unique(in.strings());
      case 3 -> new Rows(in.varint(), in.varint());
      case 4 -> new Query(in.string());
      default -> throw new ByteReader.MalformedException("a check of kind " + kind);
    };
  }
}
