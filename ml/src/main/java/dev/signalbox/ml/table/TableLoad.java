package dev.signalbox.ml.table;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Replaces, extends or merges a table in one transaction, on a connection of its own: {@link
 * #begin}, write the rows, then {@link #commit}.
 */
public final class TableLoad implements AutoCloseable {
  /** DuckDB holds a row group of Parquet in memory. */
  private static final int ROW_GROUP_BYTES = 16 << 20;

  private static final int ROW_GROUP_ROWS = 122_880;

  /** How the rows reach the table. */
  private enum Route {
    DIRECT,
    /** A staging table with other columns takes its name. */
    RECREATE,
    /** The same with equal columns, on PostgreSQL. */
    SWAP,
    /** From a temporary table, so that PostgreSQL's readers wait only at the end. */
    REFILL,
    MERGE
  }

  private final Session session;
  private final Catalog catalog;
  private final CopySpec spec;
  private final TableName target;
  private final Replacement replacement;
  private final AppendLog appends;
  private final List<String> notes = new ArrayList<>();
  private Route route = Route.DIRECT;
  private TableName destination;
  private List<TargetColumn> columns = List.of();
  private boolean open;

  /** Fails if the table cannot be written as the job asks. */
  TableLoad(Session session, CopyOrder order) throws SQLException {
    this.session = session;
    this.catalog = new Catalog(session);
    this.spec = order.spec();
    this.target = catalog.resolve(new Name(spec.table(), ExtendedException.NO_OFFSET));
    this.destination = target;
    this.replacement = Replacement.of(session, target);
    this.appends = new AppendLog(session, target, order);
    if (!catalog.hasSchema(target)) {
      throw invalid("the schema " + Quoting.quote(target.schema()) + " does not exist");
    }
    if (catalog.isOtherObject(target) || catalog.columns(target).contains(Tables.MODEL_COLUMN)) {
      throw invalid("it is a view, a model or another object, and not a table");
    }
    if (spec.atomic() && !catalog.canRollBack(target)) {
      throw notAtomic("the table's storage engine has no transactions");
    }
    List<String> children = spec.mode() == Mode.REPLACE ? catalog.cascadesTo(target) : List.of();
    if (!children.isEmpty()) {
      throw invalid(
          "replacing its rows would change those of "
              + children.getFirst()
              + " through a foreign key; use \"mode: merge\"");
    }
  }

  /** Fails if {@link #write} could not start. */
  public static void check(Session session, CopyOrder order) throws SQLException {
    if (session.product() == Product.OTHER) {
      DriverLoad.check(order.spec());
    } else {
      new TableLoad(session, order).close();
    }
  }

  /** Writes a table in any database, and returns the outputs of the attempt that has committed. */
  public static Map<String, String> write(
      Session session, CopyOrder order, TypedRows rows, Map<String, String> outputs)
      throws SQLException, IOException {
    if (session.product() == Product.OTHER) {
      DriverLoad.write(session, order.spec(), rows);
      return outputs;
    }
    try (TableLoad load = new TableLoad(session, order)) {
      boolean grows = order.spec().mode() != Mode.REPLACE;
      if (grows && rows.count() == 0) {
        load.requireKnownTypes(rows.columns());
      }
      load.begin(rows.columns(), rows.declarations(session.product(), grows));
      if (!load.isRepeat()) {
        insert(session, load.destination, load.columns, rows);
      }
      return load.commit(outputs);
    }
  }

  /** A guess would decide the type of all later rows. */
  private void requireKnownTypes(List<Column> result) throws SQLException {
    for (Column column : result) {
      if (column.logicalType().id() == TypeId.ANY && catalog.columns(target).isEmpty()) {
        throw invalid(
            "there are no rows to show the type of column "
                + Quoting.quote(column.name())
                + "; create the table first");
      }
    }
  }

  /** Writes a Parquet file by way of an empty DuckDB database. */
  public static void writeParquet(Session duckDb, TypedRows rows, Path file)
      throws SQLException, IOException {
    TableName table = temporary(duckDb, "result");
    create(
        duckDb,
        table,
        rows.columns().stream()
            .map(
                column ->
                    duckDb.quote(column.name())
                        + " "
                        + SqlTypes.duckDb(column.logicalType(), duckDb, true))
            .toList(),
        "temporary ");
    List<TargetColumn> columns = TargetColumn.of(duckDb, table);
    insert(duckDb, table, columns, rows);
    duckDb.execute(
        "copy "
            + duckDb.quote(table)
            + " to '"
            + file.toString().replace("'", "''")
            + "' (format parquet, row_group_size "
            + Math.clamp(ROW_GROUP_BYTES / rows.bytesPerRow(), 1, ROW_GROUP_ROWS)
            + ")");
    notes(rows.columns(), columns).forEach(duckDb::log);
  }

  /**
   * Waits for other copies into the table, and prepares the {@link #destination}.
   *
   * @param ownTypes by column, the declarations that a new table gets instead of the usual ones
   */
  void begin(List<Column> result, Map<String, String> ownTypes) throws SQLException {
    for (String key : spec.keys()) {
      if (result.stream().noneMatch(column -> column.name().equalsIgnoreCase(key))) {
        throw invalid("the key " + Quoting.quote(key) + " is not a column of the result");
      }
    }
    boolean mysql = session.product() == Product.MYSQL;
    if (mysql) {
      configureMySql(result);
    }
    open = true;
    replacement.begin();
    boolean exists = !catalog.columns(target).isEmpty();
    appends.open(replacement, exists);
    route = route(result, exists);
    if (route == Route.RECREATE || route == Route.SWAP) {
      destination = Replacement.staging(target);
    }
    if (route == Route.SWAP) {
      session.execute(
          "create table "
              + session.quote(destination)
              + " (like "
              + session.quote(target)
              + " including all)");
    } else if (route == Route.RECREATE || !exists) {
      create(session, destination, definitions(result, ownTypes), "");
    }
    columns = TargetColumn.match(result, TargetColumn.of(session, destination));
    notes.addAll(notes(result, columns));
    if (route == Route.REFILL || route == Route.MERGE) {
      destination =
          mysql ? target.sibling("_signalbox_rows") : temporary(session, "_signalbox_rows");
      createTemporaryDestination();
    }
    if (mysql) {
      if (route == Route.MERGE) {
        MySqlMergeIndex.create(session, target, destination, spec.keys());
      }
      session.control("begin");
    }
    if (exists && route == Route.DIRECT && spec.mode() == Mode.REPLACE) {
      session.execute("delete from " + session.quote(target));
    }
  }

  private void createTemporaryDestination() throws SQLException {
    session.execute(
        "create temporary table "
            + session.quote(destination)
            + (session.product() == Product.POSTGRES ? " on commit drop" : "")
            + " as select "
            + columnList()
            + " from "
            + session.quote(target)
            + " where 1 = 0");
  }

  private void configureMySql(List<Column> result) throws SQLException {
    session.control(
        "set autocommit = 1, default_storage_engine = InnoDB, sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION'");
    if (result.stream().anyMatch(column -> column.logicalType().id() == TypeId.TIMESTAMPTZ)) {
      session.control("set time_zone = '+00:00'");
    }
  }

  private Route route(List<Column> result, boolean exists) throws SQLException {
    if (spec.mode() != Mode.REPLACE) {
      return spec.mode() == Mode.MERGE ? Route.MERGE : Route.DIRECT;
    }
    if (!exists) {
      return session.product() == Product.MYSQL ? Route.RECREATE : Route.DIRECT;
    }
    List<TargetColumn> old = TargetColumn.of(session, target);
    // A CSV file has no types of its own.
    boolean csv = spec.load().toLowerCase(Locale.ROOT).endsWith(".csv");
    boolean same =
        old.size() == result.size()
            && result.stream()
                .allMatch(
                    column ->
                        TargetColumn.find(old, column.name())
                            .filter(
                                each ->
                                    csv
                                        || each.suits(
                                            column.logicalType(),
                                            SqlTypes.of(column.logicalType(), session, false)))
                            .isPresent());
    if (!same && !catalog.isCustomized(target)) {
      notes.add(
          "The result has other columns than "
              + spec.table()
              + " had, so the table was created again.");
      return Route.RECREATE;
    }
    if (session.product() != Product.POSTGRES) {
      return Route.DIRECT;
    }
    return catalog.isBare(target) ? Route.SWAP : Route.REFILL;
  }

  private boolean isKey(String column) {
    return spec.keys().stream().anyMatch(column::equalsIgnoreCase);
  }

  private List<String> definitions(List<Column> result, Map<String, String> ownTypes) {
    List<String> items = new ArrayList<>();
    for (Column column : result) {
      items.add(
          session.quote(column.name())
              + " "
              + ownTypes.getOrDefault(
                  column.name(), SqlTypes.of(column.logicalType(), session, isKey(column.name()))));
    }
    if (!spec.keys().isEmpty()) {
      items.add(
          "primary key ("
              + session.quote(result.stream().map(Column::name).filter(this::isKey).toList(), ", ")
              + ")");
    }
    return items;
  }

  private static void create(Session session, TableName table, List<String> items, String kind)
      throws SQLException {
    session.execute(
        "create " + kind + "table " + session.quote(table) + " (" + String.join(", ", items) + ")");
  }

  static TableName temporary(Session session, String name) {
    return new TableName(
        session.product() == Product.DUCKDB
            ? List.of("temp", "main", name)
            : List.of(session.product() == Product.POSTGRES ? "pg_temp" : "temp", name));
  }

  static List<String> notes(List<Column> result, List<TargetColumn> columns) {
    return IntStream.range(0, result.size())
        .boxed()
        .flatMap(i -> columns.get(i).note(result.get(i)).stream())
        .toList();
  }

  /** DuckDB's appender does not cast, so it fills a temporary table, and an INSERT does. */
  static void insert(Session session, TableName table, List<TargetColumn> columns, TypedRows rows)
      throws SQLException, IOException {
    boolean duckDb = session.product() == Product.DUCKDB;
    TableName first = duckDb ? temporary(session, "_signalbox_values") : table;
    if (duckDb) {
      create(
          session,
          first,
          columns.stream()
              .map(column -> session.quote(column.name()) + " " + Conversion.carrier(column.type()))
              .toList(),
          "temporary ");
    }
    Conversion conversion = new Conversion(session, columns);
    BulkInsert insert = new BulkInsert(session, first, TargetColumn.names(columns));
    rows.forEach(row -> insert.add(conversion.of(row)));
    insert.flush();
    if (duckDb) {
      session.execute(
          "insert into " + session.quote(table) + " by name select * from " + session.quote(first));
      session.execute("drop table " + session.quote(first));
    }
  }

  /** Whether an earlier attempt has appended the rows, so that none must be written. */
  boolean isRepeat() {
    return appends.earlier().isPresent();
  }

  TableName destination() {
    return destination;
  }

  List<TargetColumn> columns() {
    return columns;
  }

  String columnList() {
    return session.quote(TargetColumn.names(columns), ", ");
  }

  /** Returns the task outputs of the attempt that has committed. */
  Map<String, String> commit(Map<String, String> outputs) throws SQLException, IOException {
    if (isRepeat()) {
      session.log("An earlier attempt has appended its rows already, so this one adds none.");
      return appends.earlier().orElseThrow();
    }
    String table = session.quote(target);
    switch (route) {
      case DIRECT -> appends.add(outputs);
      case RECREATE -> replacement.commit();
      case SWAP -> {
        session.execute("drop table " + table);
        session.execute(
            "alter table "
                + session.quote(destination)
                + " rename to "
                + session.quote(target.table()));
      }
      case REFILL -> {
        session.execute("truncate " + table);
        insertStaged("");
      }
      case MERGE -> merge();
    }
    if (route != Route.RECREATE) {
      session.checkCancelled();
      session.control("commit");
    }
    open = false;
    notes.forEach(session::log);
    return outputs;
  }

  private void insertStaged(String rest) throws SQLException {
    session.execute(
        "insert into "
            + session.quote(target)
            + " ("
            + columnList()
            + ")"
            + (session.product() == Product.POSTGRES ? " overriding system value" : "")
            + " select s.* from "
            + session.quote(destination)
            + " s"
            + rest);
  }

  /** Unlike an upsert, it needs no unique index, and matches by no other one. */
  private void merge() throws SQLException, IOException {
    List<String> keys = TargetColumn.names(columns).stream().filter(this::isKey).toList();
    List<String> others =
        TargetColumn.names(columns).stream().filter(name -> !isKey(name)).toList();
    String table = session.quote(target);
    String rows = session.quote(destination);
    if (session.product() == Product.POSTGRES) {
      session.execute("analyze " + rows);
    }
    session.query(
        "select %1$s from %2$s group by %1$s having count(*) > 1 or %3$s limit 1"
            .formatted(session.quote(keys, ", "), rows, each(keys, "# is null", " or ")),
        bad -> {
          if (bad.next()) {
            throw invalid(
                "the key "
                    + JsonText.TRUSTING.of(new Value.Array(bad.values()))
                    + " has a NULL, or occurs twice in the result");
          }
          return 0;
        });
    String matches = each(keys, "t.# = s.#", " and ");
    if (!others.isEmpty()) {
      session.execute(
          session.product() == Product.MYSQL
              ? "update %s t join %s s on %s set %s"
                  .formatted(table, rows, matches, each(others, "t.# = s.#", ", "))
              : "update %s as t set %s from %s s where %s"
                  .formatted(table, each(others, "# = s.#", ", "), rows, matches));
    }
    insertStaged(
        " left join "
            + table
            + " t on "
            + matches
            + " where t."
            + session.quote(keys.getFirst())
            + " is null");
  }

  private String each(List<String> names, String template, String separator) {
    return names.stream()
        .map(name -> template.replace("#", session.quote(name)))
        .collect(Collectors.joining(separator));
  }

  /** Rolls back. If that fails, closing the connection does. */
  @Override
  public void close() {
    if (open) {
      open = false;
      SQLException ignored = new SQLException("cannot roll back");
      if (session.product() == Product.MYSQL) {
        session.undo("rollback", ignored);
      }
      // On MySQL, dropping the staging table would commit a transaction that is still open.
      if (ignored.getSuppressed().length == 0) {
        replacement.abort(ignored);
      }
    }
  }

  public static ExtendedException invalid(String problem) {
    return new ExtendedException(ErrorCode.COPY_INVALID, problem);
  }

  static ExtendedException notAtomic(String reason) {
    return invalid(
        reason
            + ", so a failure could leave the table half written, and a retry could double rows. To accept that, set \"atomic: false\" in \"into\"");
  }
}
