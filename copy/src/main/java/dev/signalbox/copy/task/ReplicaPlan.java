package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.ExistingTable;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.replica.Cursor;
import dev.signalbox.copy.replica.KeyRange;
import dev.signalbox.copy.replica.Positions;
import dev.signalbox.copy.replica.Positions.Position;
import dev.signalbox.copy.replica.Replica;
import dev.signalbox.copy.replica.ReplicaRecord.Fact;
import dev.signalbox.copy.replica.SourceTable;
import dev.signalbox.copy.replica.SourceVersion;
import dev.signalbox.copy.replica.ZeroDateRows;
import dev.signalbox.copy.table.ExactQuery;
import dev.signalbox.copy.table.InputGuards;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.copy.task.ReplicaUpdate.Thoroughness;
import dev.signalbox.copy.type.RunWindow;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.ReplicaOptions.ZeroDates;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.Rows;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses which rows of a source table a pass reads, and in which mode it writes them. */
final class ReplicaPlan {
  private final Copy.Context context;
  private final CopySpec spec;
  private final Replication wanted;
  private final Session source;
  private final Replica replica;
  private final Thoroughness level;
  private final SourceTable table;
  private final List<TargetColumn> columns;
  private final List<String> keys;

  /** Selects the rows to read; empty for all. */
  private String condition = "";

  private Optional<Position> next = Optional.empty();
  private @Nullable Cursor cursor;
  private SourceVersion version = SourceVersion.NONE;
  private BigDecimal start = BigDecimal.ZERO;

  ReplicaPlan(
      Copy.Context context, Session source, TableName name, Replica replica, Thoroughness level)
      throws SQLException, IOException {
    this.context = context;
    this.spec = context.order().spec();
    this.wanted = spec.replication();
    this.source = source;
    this.replica = replica;
    this.level = level;
    if (context.targetIsSource()
        && source.quote(name).equalsIgnoreCase(source.quote(replica.table()))) {
      throw CopyErrors.invalid(
          "it would be its own replica; set \"datasource\" or \"schema\" in \"into\"");
    }
    table = SourceTable.of(source, name, wanted.options(), replica);
    columns = table.columns();
    List<String> declared = new Catalog(source).primaryKey(name);
    // Without all of its columns, the primary key is no key of the replica.
    List<String> primaryKey =
        declared.stream().allMatch(key -> column(key).isPresent()) ? declared : List.of();
    keys =
        (primaryKey.isEmpty() && spec.keys().stream().allMatch(key -> column(key).isPresent()))
            ? TargetColumn.names(TargetColumn.match(spec.keys(), columns))
            : primaryKey;
    if (keys.isEmpty() && !wanted.deletes()) {
      throw CopyErrors.invalid(
          "\"deletes: false\" needs a key, and the table has none; set \"keys\" in \"into\"");
    }
    Optional<String> lacking = keys.stream().filter(replica::lacks).findFirst();
    if (lacking.isPresent() && !wanted.deletes()) {
      throw CopyErrors.invalid(
          "the replica lacks the key column %s, so the rows that \"deletes: false\" keeps would be doubled. Rename or add that column in the replica, or drop the replica"
              .formatted(Quoting.quote(lacking.get())));
    }
    // Nothing else would notice a bad key in a row that is not read. SQLite's keys can be NULL.
    if (!keys.isEmpty()
        && (primaryKey.isEmpty() || source.product() == Product.SQLITE || table.hasHeirs(source))) {
      InputGuards.requireDistinctKeys(source, table.relation(), keys);
    }
  }

  private Optional<TargetColumn> column(String name) {
    return TargetColumn.find(columns, name);
  }

  /** {@code ranges} is the condition for the keys that a verification reads; else empty. */
  void select(String ranges) throws SQLException, IOException {
    if (spec.mode() == Mode.WINDOW) {
      TargetColumn column =
          column(spec.column())
              .orElseThrow(
                  () -> CopyErrors.invalid("it has no column " + Quoting.quote(spec.column())));
      RunWindow window = RunWindow.of(context.program().params());
      boolean local = SqlTypes.family(column.type().id()) == TypeId.TIMESTAMP;
      condition = (local ? window.localIn(source) : window).condition(source, column, false);
    } else if (!wanted.cursors().isEmpty()) {
      Optional<TargetColumn> found =
          wanted.cursors().stream().flatMap(name -> column(name).stream()).findFirst();
      if (!replica.merges()) {
        logFull("the target cannot merge rows");
      } else if (found.isEmpty()) {
        logFull(
            "the table has no cursor column \"%s\""
                .formatted(String.join("\" or \"", wanted.cursors())));
      } else if (keys.isEmpty()) {
        logFull("the table has no primary key");
      } else {
        cursor = Cursor.of(source, table.relation(), found.get());
        selectBy(cursor, ranges);
      }
    }
  }

  private void selectBy(Cursor cursor, String ranges) throws SQLException, IOException {
    Optional<BigDecimal> highest = cursor.highest(source, table.relation());
    // A wrong overlap is reported by the first run, which does not use it yet.
    highest.ifPresent(value -> cursor.start(value, wanted.overlap()));
    Position now =
        new Position(
            fingerprint(cursor),
            cursor.name(),
            keys.size() == 1 ? keys.getFirst() : "",
            highest.map(BigDecimal::toPlainString).orElse(""),
            "",
            "");
    next = Optional.of(now);
    version = SourceVersion.of(source, table.name(), replica);
    String why =
        level == Thoroughness.ALL_ROWS
            ? "the replica lacks rows from before its position. If they were committed late, raise \"overlap\""
            : replica.whyStale(now);
    if (!why.isEmpty() || version.follows(replica)) {
      logFull(why.isEmpty() ? "the source's table was altered or replaced" : why);
      return;
    }
    start = cursor.start(new BigDecimal(replica.position().value()), wanted.overlap());
    if (ranges.isEmpty()) {
      source.log("Reading the rows with " + cursor.name() + " from " + cursor.text(start) + " on.");
      condition = cursor.from(source, start);
    } else {
      // The next run reads the other rows anyway, so the position stays.
      next = Optional.of(replica.position());
      condition = ranges + " and not " + cursor.from(source, start);
    }
  }

  private void logFull(String why) {
    source.log("Reading all rows, because " + why + ".");
  }

  private String fingerprint(Cursor cursor) {
    List<String> parts =
        new ArrayList<>(
            List.of(context.source().url(), table.relation(), cursor.name(), cursor.kind().name()));
    parts.add(JsonArray.of(keys));
    if (wanted.options().zeroDates() == ZeroDates.AS_NULL) {
      parts.add("zero dates are NULL");
    }
    columns.forEach(
        each -> parts.add(each.name() + " " + each.typeName() + " " + each.declaration()));
    return Positions.hash(parts);
  }

  SourceTable table() {
    return table;
  }

  /** What the next run needs to notice a migration. */
  Map<Fact, String> sourceVersion() {
    return version.facts();
  }

  /** The first column of the key, if later runs will read only the changed rows. */
  Optional<String> incrementalKey() {
    return next.map(_ -> keys.getFirst());
  }

  /**
   * The cursor, if the rows may belong to those of a table with a date column, as order lines do.
   * Foreign keys refer to lookup tables, whose changes concern no earlier day.
   */
  String cursorOfDetails() throws SQLException {
    Cursor own = cursor;
    return (own == null
            || wanted.options().dateColumns().isEmpty()
            || ExistingTable.isReferenced(source, table.name()))
        ? ""
        : own.name();
  }

  /** Lets the report compare the rows that were not read. Kept rows would make them differ. */
  void countUnread(ReplicaReport report) throws SQLException {
    if (cursor != null
        && !isFull()
        && wanted.deletes()
        && replica.record().isPresent()
        && replica.product() != Product.OTHER
        && source.product() != Product.OTHER) {
      report.countUnread(source, table, cursor, start);
    }
  }

  /** Applies {@code zero-dates}. */
  Rows adjusted(Rows rows) {
    ZeroDates choice = wanted.options().zeroDates();
    boolean kept =
        choice == ZeroDates.AS_TEXT
            || (choice == ZeroDates.UNSET && replica.product() == Product.MYSQL);
    return (source.product() != Product.MYSQL || kept)
        ? rows
        : new ZeroDateRows(rows, source, table, choice, replica.timeColumns());
  }

  boolean isFull() {
    return condition.isEmpty();
  }

  /** A designed table is merged even in full, because other tables may refer to its rows. */
  private Mode mode() {
    if (spec.mode() == Mode.WINDOW) {
      return Mode.WINDOW;
    }
    return (keys.isEmpty() || (isFull() && wanted.deletes() && !replica.designed()))
        ? Mode.REPLACE
        : Mode.MERGE;
  }

  /** The keys of a window find rows that have moved, unless the old rows lack a key column. */
  CopySpec spec() {
    boolean unkeyed = mode() == Mode.WINDOW && keys.stream().anyMatch(replica::lacks);
    return spec.resolved(mode(), unkeyed ? List.of() : keys);
  }

  /**
   * Reads the source's keys. Call this first: a key that is missing from them was deleted, or is in
   * the rows. A verification needs none, because it follows an ordinary pass.
   */
  ReplicaUpdate update(TypedRows spool, ReplicaReport report, boolean verifies)
      throws SQLException, IOException {
    boolean incremental = mode() == Mode.MERGE && !isFull();
    Optional<KeyRange> skipped = Optional.empty();
    Optional<LoadPolicy.SourceKeys> sourceKeys = Optional.empty();
    if (mode() == Mode.MERGE && wanted.deletes() && !(verifies && incremental)) {
      if (incremental
          && level == Thoroughness.CHANGES
          && replica.keys().isPresent()
          && replica.keys().get().isIn(source, table, keys.getFirst())) {
        skipped = replica.keys();
      }
      String rest = skipped.map(range -> range.above(source, keys.getFirst())).orElse("");
      sourceKeys =
          Optional.of(
              new LoadPolicy.SourceKeys(
                  ExactQuery.store(source, query(keys, rest), spool), skipped.isEmpty()));
    }
    return new ReplicaUpdate(
        replica.positions(), replica.position(), next, sourceKeys, skipped, incremental, report);
  }

  String query() {
    return query(TargetColumn.names(columns), condition);
  }

  private String query(List<String> names, String where) {
    String items =
        TargetColumn.match(names, columns).stream()
            .map(
                column -> {
                  String name = source.quote(column.name());
                  String item = SourceTable.item(source, "", column);
                  return item.equals(name) ? name : item + " as " + name;
                })
            .collect(Collectors.joining(", "));
    return "select "
        + items
        + " from "
        + table.relation()
        + (where.isEmpty() ? "" : " where " + where);
  }
}
