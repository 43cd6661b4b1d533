package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.ReplicaOptions;
import dev.signalbox.core.job.ReplicaOptions.ZeroDates;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.Spans;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of {@code replicate}. */
public final class ReplicateKeys {
  static final KeyTable<Replication> TABLE = new KeyTable<>("replicate");
  private static final int NAME_BYTES_MAX = 512;

  private static final Type<List<String>> NAMES =
      Type.oneOrMore(
          name -> !name.text().isBlank() && Bounds.bytes(name.text()) <= NAME_BYTES_MAX, "names");

  private static final int SQL_BYTES_MAX = 4_096;
  private static final Type<Map<String, String>> SQL_BY_NAME =
      Type.STRING.map().as(Map.of(), (fields, key) -> Optional.of(sqlByName(fields, key)));

  public static final Key<Replication, List<String>> TABLES =
      TABLE
          .key(
              "tables",
              NAMES,
              "Tables or views as `NAME` or `SCHEMA.NAME`, or patterns with `*` and `?`, which match only tables. Each is copied by a task of its own.")
          .from(all -> all.lists() ? all.tables() : null);
  public static final Key<Replication, List<String>> EXCLUDE =
      TABLE
          .key("exclude", NAMES, "Names or patterns to leave out of `tables`.")
          .from(Replication::exclude);
  public static final Key<Replication, String> ONE =
      TABLE
          .key(
              "table",
              Type.text(NAME_BYTES_MAX),
              "A single table, instead of `tables`. `into.table` can give its replica another name.")
          .from(all -> all.lists() ? null : all.tables().getFirst());
  private static final Key<Replication, List<String>> CURSOR =
      TABLE
          .key(
              "cursor",
              NAMES,
              "A column that grows whenever a row is added or changed, such as `updated_at`. Of a list, each table uses the first that it has. A table without one is copied in full.")
          .from(Replication::cursors);
  private static final Key<Replication, String> OVERLAP =
      TABLE
          .key(
              "overlap",
              Type.SCALAR.as(
                  "",
                  (fields, key) ->
                      fields.checked(
                          key,
                          text -> text.matches("[0-9]{1,18}") || Spans.parse(text).isPresent(),
                          "a duration such as 10m, or a number for a cursor of numbers")),
              "How far before its position a run starts to read, to find rows that were committed late. Default: `1h`, or 1000 for a cursor of numbers.")
          .from(Replication::overlap);
  private static final Key<Replication, Boolean> DELETES =
      TABLE
          .key("deletes", Type.BOOLEAN, "Whether rows that the source has deleted are removed.")
          .byDefault(true)
          .from(Replication::deletes);
  private static final Key<Replication, Long> VERIFY =
      TABLE
          .key(
              "verify",
              Type.DURATION,
              "How often a run [compares all values](../guides/replication.md#verification) with the source, such as `7d`. Requires `cursor`.")
          .from(all -> all.options().verifyMs());
  private static final Key<Replication, List<String>> DATE_COLUMN =
      TABLE
          .key(
              "date-column",
              NAMES,
              "The date or timestamp by which models read a table, as `COLUMN` or `TABLE.COLUMN`. A changed row then [outdates its window](../guides/replication.md#models). Of a list, each table uses all that it has.")
          .from(all -> all.options().dateColumns());
  private static final Key<Replication, List<String>> EXCLUDE_COLUMNS =
      TABLE
          .key(
              "exclude-columns",
              NAMES,
              "Columns to leave out, as `COLUMN` or `TABLE.COLUMN`, or patterns.")
          .from(all -> all.options().excludedColumns());
  private static final Key<Replication, Map<String, String>> WHERE =
      TABLE
          .key(
              "where",
              SQL_BY_NAME,
              "For each table or pattern, a condition in the source's SQL for the rows to copy.")
          .from(all -> all.options().filters());
  private static final Key<Replication, Map<String, String>> CONVERT =
      TABLE
          .key(
              "convert",
              SQL_BY_NAME,
              "For each `COLUMN` or `TABLE.COLUMN`, an expression in the source's SQL that gives its value.")
          .from(all -> all.options().conversions());
  private static final Key<Replication, ZeroDates> ZERO_DATES =
      TABLE
          .key(
              "zero-dates",
              Type.oneOf(List.of(ZeroDates.AS_NULL, ZeroDates.AS_TEXT)),
              "Whether MySQL's dates such as `0000-00-00` become NULL, or make their column text.")
          .from(
              all ->
                  all.options().zeroDates() == ZeroDates.UNSET ? null : all.options().zeroDates());
  private static final Key<Replication, Boolean> ROW_SECURITY =
      TABLE
          .key(
              "row-security",
              Type.BOOLEAN,
              "`true` accepts that PostgreSQL's row-level security hides rows of the source.")
          .from(all -> all.options().rowSecurity());
  public static final Key<Replication, Boolean> LIST_ONLY =
      TABLE
          .key(
              "list-only",
              Type.BOOLEAN,
              "`true` copies nothing, and gives the names that `tables` matches as the output `tables`.")
          .from(Replication::lists);

  private ReplicateKeys() {}

  private static Map<String, String> sqlByName(Fields fields, String key) {
    if (fields.has(key) && !fields.holds(key, YamlNode.Mapping.class)) {
      fields.report(
          key,
          ErrorCode.JOB_WRONG_TYPE,
          "must be a map of names to SQL, as in {orders: \"total > 0\"}");
    }
    Map<String, String> all = new TreeMap<>();
    for (YamlNode.Entry entry : fields.entries(key)) {
      String sql = fields.value(key, entry.value(), SQL_BYTES_MAX).orElse("");
      if (sql.isBlank() || sql.contains("${")) {
        fields.report(
            key,
            entry.value(),
            ErrorCode.JOB_INVALID_VALUE,
            "needs SQL without ${…} for each name");
      } else if (all.put(entry.key().text(), sql) != null) {
        Fields.duplicate(fields.problems(), entry.key(), key);
      }
    }
    return all;
  }

  private static ReplicaOptions options(Fields map) {
    return new ReplicaOptions(
        EXCLUDE_COLUMNS.get(map),
        WHERE.get(map),
        CONVERT.get(map),
        DATE_COLUMN.get(map),
        VERIFY.get(map),
        ZERO_DATES.isIn(map) ? ZERO_DATES.get(map) : ZeroDates.UNSET,
        ROW_SECURITY.get(map));
  }

  static Replication read(Fields task, String schema, boolean byWindow) {
    if (!TaskKeys.REPLICATE.isIn(task)) {
      return Replication.NONE;
    }
    Fields map = TABLE.open(task, TaskKeys.REPLICATE);
    List<String> tables = ONE.isIn(map) ? List.of(ONE.get(map)) : TABLES.get(map);
    boolean lists = LIST_ONLY.get(map);
    if (tables.isEmpty() || (ONE.isIn(map) && (TABLES.isIn(map) || EXCLUDE.isIn(map) || lists))) {
      if (map.isMap() && !map.hasUnknown()) {
        map.report(
            ErrorCode.JOB_MISSING_KEY, "needs either \"tables\", such as \"*\", or one \"table\"");
      }
    } else if (TABLES.isIn(map) && !lists) {
      TABLES.reject(map, "is a loop itself, so it cannot be in a loop or a hook; write \"table\"");
    } else if ((OVERLAP.isIn(map) || VERIFY.isIn(map)) && !CURSOR.isIn(map)) {
      (OVERLAP.isIn(map) ? OVERLAP : VERIFY).reject(map, "requires " + CURSOR);
    } else if (byWindow) {
      Stream.of(CURSOR, DELETES, DATE_COLUMN)
          .filter(key -> key.isIn(map))
          .forEach(key -> key.reject(map, "cannot be used with \"mode: window\""));
    }
    return new Replication(
        tables.isEmpty() ? List.of("*") : tables,
        EXCLUDE.get(map),
        lists,
        CURSOR.get(map),
        OVERLAP.get(map),
        DELETES.get(map),
        schema,
        options(map));
  }

  static @Nullable Object write(TaskSpec task) {
    return task.action() instanceof Action.Copy copy && copy.target().replicates()
        ? TABLE.write(copy.target().replication())
        : null;
  }
}
