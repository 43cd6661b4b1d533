package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.table.Plan.Route;
import dev.signalbox.copy.type.Conversion;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces, extends or merges a table in one transaction, on a connection of its own: {@link
 * #write} the rows, then {@link #commit}.
 */
public final class TableLoad implements AutoCloseable {
  private static final String STAGED = "_signalbox_rows";

  private final Session session;
  private final CopySpec spec;
  private final TableName target;
  private final Replacement replacement;
  private final AppendLog appends;
  private final List<String> notes = new ArrayList<>();
  private Route route = Route.DIRECT;

  /** The rows' final table: the target, or the staging table that will replace it. */
  private TableName table;

  /** Where the rows are written first. */
  private TableName destination;

  private List<SourceColumn> sources = List.of();
  private List<TargetColumn> columns = List.of();
  private boolean existed;
  private boolean choosesTypes;
  private boolean inUtc;
  private boolean open;

  /** Fails if the table cannot be written as the job asks. */
  public TableLoad(Session session, CopyOrder order, TableName target) throws SQLException {
    this.session = session;
    this.spec = order.spec();
    this.target = target;
    this.table = target;
    this.destination = target;
    this.replacement = Replacement.of(session, target);
    this.appends = new AppendLog(session, target, order);
    Catalog catalog = new Catalog(session);
    if (!catalog.hasSchema(target)) {
      throw CopyErrors.invalid(
          "the schema %s does not exist in the data source"
              .formatted(Quoting.quote(String.join(".", target.qualifier()))));
    }
    if (catalog.isOtherObject(target) || catalog.columns(target).contains(Catalog.MODEL_COLUMN)) {
      throw CopyErrors.invalid("it is a view, a model or another object, and not a table");
    }
    if (spec.atomic() && !catalog.canRollBack(target)) {
      throw CopyErrors.notAtomic("the table's storage engine has no transactions");
    }
    List<String> children = spec.mode() == Mode.REPLACE ? catalog.cascadesTo(target) : List.of();
    if (!children.isEmpty()) {
      throw CopyErrors.invalid(
          "replacing its rows would change those of "
              + children.getFirst()
              + " through a foreign key; use \"mode: merge\"");
    }
    checkSideEffects(catalog);
  }

  private void checkSideEffects(Catalog catalog) throws SQLException {
    if (session.product() == Product.POSTGRES && spec.mode() == Mode.REPLACE) {
      String heir =
          session.string(
              "select relname::text from pg_inherits join pg_class c on c.oid = inhrelid where inhparent = to_regclass(?) and not relispartition",
              session.quote(target));
      if (!heir.isEmpty()) {
        throw CopyErrors.invalid(
            "replacing its rows would empty "
                + heir
                + ", which inherits from it; use \"mode: merge\"");
      }
    }
    if (session.product() == Product.SQLITE
        && catalog.comment(target).matches("(?is).*\\bon\\s+conflict\\s+(ignore|replace)\\b.*")) {
      notes.add(
          "Warning: the table's ON CONFLICT clause applies, so it may keep fewer rows than were copied.");
    }
  }

  /**
   * Streams the rows into a table whose types are inferred from the first rows. Returns false if
   * choosing the table needs all rows. The caller must then close this load and call {@link
   * #writeComplete} on a new one.
   */
  public boolean write(RowSource rows) throws SQLException, IOException {
    Planner planner = begin();
    if (isRepeat()) {
      return true;
    }
    Plan plan = planner.plan(columnsOf(rows, planner), Set.of());
    if (plan.needsAllRows() && !rows.isComplete()) {
      return false;
    }
    boolean adaptable = existed ? !planner.adaptableColumns().isEmpty() : !rows.isComplete();
    try {
      insert(rows, adaptable, prepare(plan, sources));
    } catch (ExtendedException e) {
      if (adaptable && CopyErrors.isUnfit(e)) {
        return false;
      }
      throw e;
    }
    return planner.plan(columnsOf(rows, planner), Set.of()).equals(plan);
  }

  /** Writes a fully read source, after checking which columns can hold its values. */
  public void writeComplete(RowSource rows) throws SQLException, IOException {
    Planner planner = begin();
    if (!isRepeat()) {
      List<SourceColumn> result = columnsOf(rows, planner);
      Plan plan = planner.plan(result, unfitColumns(rows, planner.adaptableColumns()));
      insert(rows, false, prepare(plan, result));
    }
  }

  /** Locks the target table, waiting for other copies, and returns a planner for it. */
  Planner begin() throws SQLException {
    if (session.product() == Product.MYSQL) {
      session.control(
          "set autocommit = 1, default_storage_engine = InnoDB, sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION'");
    }
    open = true;
    replacement.begin();
    Planner planner = new Planner(session, spec, target);
    existed = planner.exists();
    choosesTypes = planner.choosesTypes();
    appends.open(replacement, existed);
    return planner;
  }

  private List<SourceColumn> columnsOf(RowSource rows, Planner planner) {
    boolean grows = spec.mode() != Mode.REPLACE;
    sources = rows.columns(session.product(), grows);
    if (rows.hasGuessedHeader() && planner.replacesAllColumns(sources)) {
      throw CopyErrors.invalid(
          "the file's first line names none of the table's columns. If it is not the header, set \"skip\" or \"names\" in \"load\". If it is, set \"skip: 0\"");
    }
    for (SourceColumn column : sources) {
      // Do not guess a type without any rows, because all later copies would be stuck with it.
      if (grows
          && !planner.exists()
          && rows.isComplete()
          && rows.count() == 0
          && column.type().id() == TypeId.ANY) {
        throw CopyErrors.invalid(
            "there are no rows to show the type of column "
                + Quoting.quote(column.name())
                + "; create the table first");
      }
    }
    return sources;
  }

  private Set<String> unfitColumns(RowSource rows, List<TargetColumn> old)
      throws SQLException, IOException {
    Set<String> unfit = new HashSet<>();
    if (!old.isEmpty()) {
      List<TargetColumn> matched =
          sources.stream()
              .map(
                  each ->
                      TargetColumn.find(old, each.name()).orElse(TargetColumn.text(each.name())))
              .toList();
      Conversion trial = new Conversion(session, sources, matched);
      rows.read(trial.targets(), true, row -> trial.findUnfit(row, unfit));
    }
    return unfit;
  }

  /** Runs the plan's statements, and prepares the {@link #destination}. */
  Conversion prepare(Plan plan, List<SourceColumn> result) throws SQLException {
    sources = result;
    requireNames();
    route = plan.route();
    boolean mysql = session.product() == Product.MYSQL;
    // On MySQL, defer the DELETEs: they belong in the transaction, which DDL would commit.
    List<String> deletes =
        plan.statements().stream().filter(sql -> mysql && sql.startsWith("delete ")).toList();
    for (String statement : plan.statements()) {
      if (!deletes.contains(statement)) {
        executePlanned(statement);
      }
    }
    table = route == Route.SWAP ? Replacement.staging(target) : target;
    columns =
        TargetColumn.match(
            result.stream().map(SourceColumn::name).toList(), TargetColumn.of(session, table));
    Conversion conversion = new Conversion(session, result, columns);
    notes.addAll(plan.notes());
    if (route == Route.MERGE && existed) {
      conversion.matchKeys(session, target, result, spec.keys());
    }
    inUtc = conversion.needsUtcSession();
    destination = table;
    if (route == Route.REFILL || route == Route.MERGE || inUtc) {
      createTemporaryDestination();
    }
    if (mysql) {
      session.control("begin");
    }
    for (String statement : deletes) {
      session.execute(statement);
    }
    return conversion;
  }

  private void executePlanned(String statement) throws SQLException {
    try {
      session.execute(statement);
    } catch (SQLException e) {
      session.checkCancelled();
      if (!statement.startsWith("alter table ")) {
        throw e;
      }
      throw CopyErrors.failed(
          "the rows need \"%s\", which failed: %s. Change the table, or drop it"
              .formatted(
                  statement.replace(" using null", ""),
                  session.database().failure(e, "").withState()));
    }
  }

  private void requireNames() {
    sources.forEach(column -> TargetName.checkLength(session, column.name()));
    for (String key : spec.keys()) {
      if (sources.stream().noneMatch(column -> column.name().equalsIgnoreCase(key))) {
        throw CopyErrors.invalid(
            "the key " + Quoting.quote(key) + " is not a column of the result");
      }
    }
  }

  private void createTemporaryDestination() throws SQLException {
    boolean mysql = session.product() == Product.MYSQL;
    destination = mysql ? target.sibling(STAGED) : session.temporary(STAGED);
    if (mysql) {
      session.execute("drop temporary table if exists " + session.quote(destination));
    }
    session.execute(
        "create temporary table %s%s as select %s from %s where 1 = 0"
            .formatted(
                session.quote(destination),
                session.product() == Product.POSTGRES ? " on commit drop" : "",
                session.quote(TargetColumn.names(columns), ", "),
                session.quote(table)));
    if (mysql && route == Route.MERGE) {
      MySqlMergeIndex.create(session, target, destination, spec.keys());
    }
  }

  private void insert(RowSource rows, boolean again, Conversion conversion)
      throws SQLException, IOException {
    // On MySQL, switch to UTC only while filling the temporary table, where local times could be
    // ambiguous. The target table's defaults and triggers must later see the original time zone.
    if (inUtc) {
      session.control("set @signalbox_zone = @@time_zone, time_zone = '+00:00'");
    }
    try {
      // PostgreSQL needs no background thread, because COPY does not wait for the server.
      BulkInsert.copy(
          rows,
          again,
          conversion,
          session.product() == Product.POSTGRES
              ? BulkInsert.open(session, destination, columns)
              : new BackgroundInsert(session, destination, columns));
    } finally {
      if (inUtc) {
        session.control("set time_zone = @signalbox_zone");
      }
    }
    notes.addAll(conversion.notes(rows.columns(session.product(), false)));
  }

  /** Whether an earlier attempt has appended the rows, so that none must be written. */
  boolean isRepeat() {
    return appends.earlier().isPresent();
  }

  /** Whether the table's column types were inferred from the rows, by this or an earlier copy. */
  public boolean choosesTypes() {
    return choosesTypes;
  }

  public boolean existed() {
    return existed;
  }

  TableName destination() {
    return destination;
  }

  List<TargetColumn> columns() {
    return columns;
  }

  void note(List<String> lines) {
    notes.addAll(lines);
  }

  /** Commits and returns the task outputs, or an earlier attempt's if that already appended. */
  public Map<String, String> commit(Map<String, String> outputs) throws SQLException, IOException {
    if (isRepeat()) {
      session.log("An earlier attempt has appended its rows already, so this one adds none.");
      return appends.earlier().orElseThrow();
    }
    if (route == Route.REFILL) {
      session.execute("truncate " + session.quote(target));
    }
    if (route == Route.MERGE) {
      Optional<String> others = merge();
      if (others.isPresent()) {
        insertStaged(others.get());
      }
    } else if (!destination.equals(table)) {
      insertStaged("");
    }
    if (existed) {
      notes.addAll(new Sequences(session, table).advance(columns));
    }
    appends.add(outputs);
    TargetName.warnIfMoved(session, spec.table(), target);
    if (route == Route.SWAP && session.product() == Product.MYSQL) {
      replacement.commit();
    } else {
      if (route == Route.SWAP) {
        session.execute("drop table " + session.quote(target));
        session.execute(
            "alter table " + session.quote(table) + " rename to " + session.quote(target.table()));
      }
      session.checkCancelled();
      session.control("commit");
    }
    open = false;
    notes.forEach(session::log);
    return outputs;
  }

  private Optional<String> merge() throws SQLException, IOException {
    Map<String, List<TypeId>> types = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      types.put(
          columns.get(i).name(),
          List.of(SqlTypes.family(sources.get(i).type().id()), columns.get(i).type().id()));
    }
    return new Merge(session, target, destination, types, spec).update();
  }

  private void insertStaged(String clauses) throws SQLException {
    session.execute(
        "insert into %s (%s)%s select s.* from %s s%s"
            .formatted(
                session.quote(table),
                session.quote(TargetColumn.names(columns), ", "),
                session.product() == Product.POSTGRES ? " overriding system value" : "",
                session.quote(destination),
                clauses));
  }

  /** Rolls back an uncommitted load. If that fails, closing the connection rolls it back. */
  @Override
  public void close() {
    if (open) {
      open = false;
      SQLException ignored = new SQLException("cannot roll back");
      if (session.product() == Product.MYSQL) {
        session.undo("rollback", ignored);
      }
      // After a failed rollback, dropping the staging table would commit MySQL's transaction.
      if (ignored.getSuppressed().length == 0) {
        replacement.abort(ignored);
      }
    }
  }
}
