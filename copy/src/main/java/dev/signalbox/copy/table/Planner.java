package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.ExistingTable;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.table.Plan.Route;
import dev.signalbox.copy.type.Release04Types;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SourceColumn.Evidence;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.TypeId;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides whether a copy creates its table, keeps it, widens it, or creates it again. */
final class Planner {
  private static final Pattern TEXT =
      Pattern.compile("(?i)((long)?text|(var|bp)?char|jsonb?)([ (].*)?");
  private static final Set<TypeId> NUMBERS = Set.of(TypeId.BIGINT, TypeId.DECIMAL, TypeId.DOUBLE);
  private static final Set<TypeId> TIMESTAMPS =
      Set.of(TypeId.DATE, TypeId.TIMESTAMP, TypeId.TIMESTAMPTZ);

  private final Session session;
  private final Product product;
  private final CopySpec spec;
  private final TableName target;
  private final boolean exists;

  /** The existing table; set only in replace mode. */
  private final @Nullable ExistingTable old;

  /** Whether a staging table can replace the existing one without losing grants or triggers. */
  private final boolean swappable;

  /**
   * Whether release 0.4's rule may apply to the existing table: a table without keys, indexes,
   * triggers or partitions was dropped if the new rows had different columns.
   */
  private final boolean disposable;

  /** Columns that are text only because an earlier file had no values to infer a type from. */
  private final Set<String> untyped = new HashSet<>();

  /** The caller must hold the target table's lock, which excludes other copies. */
  Planner(Session session, CopySpec spec, TableName target) throws SQLException {
    this.session = session;
    this.product = session.product();
    this.spec = spec;
    this.target = target;
    this.exists = !new Catalog(session).columns(target).isEmpty();
    this.old =
        (exists && spec.mode() == Mode.REPLACE) ? ExistingTable.inspect(session, target) : null;
    this.disposable =
        old != null && session.rules().mayBeOld() && !new Catalog(session).isCustomized(target);
    this.swappable =
        old != null
            && (product == Product.POSTGRES
                ? (old.plain() && ExistingTable.isRecreatedAlike(session))
                : (product == Product.MYSQL
                    && (old.marked() || disposable)
                    && !ExistingTable.hasLinksInMySql(session, target)));

    if (old != null && old.marked() && old.plain() && spec.loads()) {
      for (TargetColumn column : old.columns()) {
        if (column.type().id() == TypeId.VARCHAR && !hasValues(column)) {
          untyped.add(column.name());
        }
      }
    }
  }

  private boolean hasValues(TargetColumn column) throws SQLException {
    return !session
        .string(
            "select count(*) from (select 1 x from %s where %s is not null limit 1) one"
                .formatted(session.quote(target), session.quote(column.name())))
        .equals("0");
  }

  boolean exists() {
    return exists;
  }

  boolean choosesTypes() {
    return !exists || (old != null && old.marked());
  }

  boolean replacesAllColumns(List<SourceColumn> result) {
    ExistingTable table = old;
    return table != null && result.stream().allMatch(each -> column(table, each).isEmpty());
  }

  /** The existing table's columns if their types may be changed to fit values; else empty. */
  List<TargetColumn> adaptableColumns() {
    return (old != null && (old.marked() || old.plain())) ? old.columns() : List.of();
  }

  /** {@code unfit} names the table's columns that cannot hold all values. */
  Plan plan(List<SourceColumn> result, Set<String> unfit) {
    Route route = spec.mode() == Mode.MERGE ? Route.MERGE : Route.DIRECT;
    if (old != null) {
      return session.rules() == JobRules.V0_4
          ? replaceAsRelease04(old, result)
          : replace(old, result, unfit);
    }
    if (exists) {
      return new Plan(route, List.of(), false, List.of());
    }
    List<String> items = new ArrayList<>(result.stream().map(this::definition).toList());
    if (!spec.keys().isEmpty()) {
      List<String> keys = result.stream().map(SourceColumn::name).filter(this::isKey).toList();
      items.add("primary key (" + session.quote(keys, ", ") + ")");
    }
    boolean mysql = product == Product.MYSQL;
    return (mysql && spec.mode() == Mode.REPLACE)
        ? new Plan(Route.SWAP, create(Replacement.staging(target), items), false, List.of())
        : new Plan(route, create(target, items), mysql, List.of());
  }

  private boolean isKey(String column) {
    return spec.keys().stream().anyMatch(column::equalsIgnoreCase);
  }

  private String definition(SourceColumn column) {
    return session.quote(column.name()) + " " + column.declare(session, isKey(column.name()));
  }

  private List<String> create(TableName table, List<String> items) {
    String start = "create table " + session.quote(table) + " (";
    String columns = String.join(", ", items) + ")";
    String mark = ExistingTable.mark(target);
    return switch (product) {
      case SQLITE -> List.of(start + "/* " + mark + " */ " + columns);
      case MYSQL -> List.of(start + columns + " comment = '" + mark + "'");
      case DUCKDB, POSTGRES, OTHER -> List.of(start + columns, comment(table));
    };
  }

  private String comment(TableName table) {
    return "comment on table " + session.quote(table) + " is '" + ExistingTable.mark(target) + "'";
  }

  /** In release 0.4, a table without a key, index or trigger got the result's columns. */
  private Plan replaceAsRelease04(ExistingTable table, List<SourceColumn> result) {
    boolean untypedFile =
        spec.loads() && !spec.load().toLowerCase(Locale.ROOT).endsWith(".parquet");
    boolean same =
        table.columns().size() == result.size()
            && result.stream()
                .allMatch(
                    each ->
                        column(table, each)
                            .filter(
                                column ->
                                    untypedFile
                                        || Release04Types.suits(
                                            each.type(),
                                            column.type(),
                                            SqlTypes.of(each.type(), session, false)))
                            .isPresent());
    if (same || !disposable) {
      return keep(table, List.of());
    }
    Plan plan = recreate(table, result, result);
    return table.plain()
        ? plan
        : new Plan(
            plan.route(),
            plan.statements(),
            false,
            List.of(
                plan.notes().getFirst(),
                "Warning: its own defaults, constraints and grants are gone. With \"rules: 0.5\", a copy keeps them."));
  }

  private Plan replace(ExistingTable table, List<SourceColumn> result, Set<String> unfit) {
    List<SourceColumn> added =
        result.stream().filter(each -> column(table, each).isEmpty()).toList();
    List<TargetColumn> missing = new ArrayList<>(table.columns());
    result.forEach(each -> column(table, each).ifPresent(missing::remove));
    boolean recreatable = table.plain() && (missing.isEmpty() || !table.dependents());
    // If an earlier copy created the table, make its columns match the new rows, provided that
    // recreating it loses no constraint and breaks no dependent object.
    boolean follows = table.marked() && recreatable;
    boolean recreated = recreatable && (!added.isEmpty() || (follows && !missing.isEmpty()));
    List<SourceColumn> changed = new ArrayList<>();
    for (SourceColumn each : result) {
      column(table, each)
          .filter(
              column ->
                  unfit.contains(column.name())
                      ? mayChange(each, column, table.marked() || recreated)
                      : (follows && crossesText(each, column)))
          .ifPresent(_ -> changed.add(each));
    }
    if (recreated || (recreatable && !changed.isEmpty())) {
      return recreate(table, result, changed);
    }
    changed.removeIf(each -> !canAlter(table, each));
    // Do not alter the table if columns are both added and missing. That suggests a rename, and
    // readers would find the old column empty.
    boolean widens =
        (table.marked() || (disposable && changed.isEmpty()))
            && (added.isEmpty() ? !changed.isEmpty() : missing.isEmpty())
            && (product != Product.MYSQL || swappable);
    List<String> notes =
        missing.stream()
            .filter(column -> !table.defaulted().contains(column.name()))
            .map(this::missingNote)
            .toList();
    return widens ? alter(table, added, changed, notes) : keep(table, notes);
  }

  private String missingNote(TargetColumn column) {
    String text = Quoting.quote(column.name()) + " is not in the result, so it is NULL";
    return disposable
        ? "Warning: " + JobRules.warning("column " + text + ", where release 0.4 dropped it") + "."
        : "Column " + text + ".";
  }

  private static Optional<TargetColumn> column(ExistingTable table, SourceColumn column) {
    return TargetColumn.find(table.columns(), column.name());
  }

  /**
   * Whether the column may change to the source's type. An inferred type must not turn numbers or
   * dates into text, because one bad value could cause that.
   */
  private static boolean mayChange(SourceColumn source, TargetColumn column, boolean own) {
    TypeId from = SqlTypes.family(source.type().id());
    TypeId to = SqlTypes.family(column.type().id());
    if (source.evidence() == Evidence.DECLARED) {
      return own || !SqlTypes.suits(source.type(), column.type());
    }
    return own
        && (NUMBERS.containsAll(List.of(from, to)) || TIMESTAMPS.containsAll(List.of(from, to)));
  }

  /** Whether exactly one of the source column and the target column has a text type. */
  private boolean crossesText(SourceColumn source, TargetColumn column) {
    return (source.evidence() == Evidence.DECLARED
            || (source.evidence() == Evidence.GUESSED && untyped.contains(column.name())))
        && column.type().id() != TypeId.OTHER
        && TEXT.matcher(source.declare(session, false)).matches()
            != (column.type().id() == TypeId.VARCHAR || column.type().id() == TypeId.JSON);
  }

  private boolean canAlter(ExistingTable table, SourceColumn source) {
    // SQLite cannot change a column's type. Except on PostgreSQL, also leave columns with a default
    // or another attribute alone, because MySQL's MODIFY would drop it.
    return product != Product.SQLITE
        && (product == Product.POSTGRES
            || !table.defaulted().contains(column(table, source).orElseThrow().name()));
  }

  private Plan keep(ExistingTable table, List<String> notes) {
    if (product != Product.POSTGRES) {
      return new Plan(Route.DIRECT, List.of("delete from " + session.quote(target)), false, notes);
    }
    if (!swappable) {
      return new Plan(Route.REFILL, List.of(), false, notes);
    }
    TableName staging = Replacement.staging(target);
    String like =
        "create table %s (like %s including all)"
            .formatted(session.quote(staging), session.quote(target));
    return new Plan(
        Route.SWAP, table.marked() ? List.of(like, comment(staging)) : List.of(like), false, notes);
  }

  /** Plans to recreate the table. Columns whose values still fit keep their types. */
  private Plan recreate(
      ExistingTable table, List<SourceColumn> result, List<SourceColumn> changed) {
    List<String> items = new ArrayList<>();
    for (SourceColumn each : result) {
      items.add(
          column(table, each)
              .filter(_ -> !changed.contains(each))
              .map(column -> session.quote(each.name()) + " " + redeclare(column))
              .orElseGet(() -> definition(each)));
    }
    List<String> notes =
        List.of(
            "The result has other columns than "
                + spec.table()
                + " had, or other types, so the table was created again.");
    if (product == Product.POSTGRES || product == Product.MYSQL) {
      return new Plan(Route.SWAP, create(Replacement.staging(target), items), false, notes);
    }
    List<String> statements = new ArrayList<>(List.of("drop table " + session.quote(target)));
    statements.addAll(create(target, items));
    statements.addAll(table.companions());
    return new Plan(Route.DIRECT, statements, false, notes);
  }

  private String redeclare(TargetColumn column) {
    if (product == Product.MYSQL && column.type().id() == TypeId.JSON) {
      return "JSON";
    }
    return column.declaration() + (product == Product.MYSQL ? " NULL" : "");
  }

  private Plan alter(
      ExistingTable table, List<SourceColumn> added, List<SourceColumn> changed, List<String> own) {
    boolean mysql = product == Product.MYSQL;
    String name = session.quote(mysql ? Replacement.staging(target) : target);
    List<String> statements = new ArrayList<>();
    List<String> notes = new ArrayList<>(own);
    statements.add(
        mysql
            ? "create table " + name + " like " + session.quote(target)
            : (product == Product.POSTGRES ? "truncate " : "delete from ") + name);
    for (SourceColumn each : changed) {
      String column = session.quote(column(table, each).orElseThrow().name());
      String type = each.declare(session, false);
      statements.add(
          (mysql ? "alter table %s modify %s %s" : "alter table %s alter %s type %s using null")
              .formatted(name, column, type));
      notes.add("The column " + Quoting.quote(each.name()) + " was widened to " + type + ".");
    }
    for (SourceColumn each : added) {
      statements.add("alter table " + name + " add column " + definition(each));
      notes.add("The column " + Quoting.quote(each.name()) + " was added.");
    }
    return new Plan(
        mysql ? Route.SWAP : Route.DIRECT, statements, product == Product.POSTGRES, notes);
  }
}
