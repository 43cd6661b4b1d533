package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Dependents;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Retyping;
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
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces, extends or merges a table in one transaction, on a connection of its own: {@link
 * #write} the rows, then {@link #commit}.
 */
public final class TableLoad implements AutoCloseable {
  private static final String STAGED = "_signalbox_rows";

  private final Session session;
  private final LoadPolicy policy;
  private final CopySpec spec;
  private final ColumnRules rules;
  private final TableName target;
  private final Replacement replacement;
  private final AppendLog appends;
  private final Set<String> notes = new LinkedHashSet<>();
  private Route route = Route.DIRECT;

  /** The rows' final table: the target, or the staging table that will replace it. */
  private TableName table;

  /** Where the rows are written first. */
  private TableName destination;

  private List<SourceColumn> sources = List.of();
  private List<TargetColumn> columns = List.of();
  private boolean existed;
  private boolean choosesTypes;
  private boolean addsKey;

  /** Whether the table exists, and the job may not change its columns. */
  private boolean fixed;

  private @Nullable Evolution evolution;
  private @Nullable DeletedRows deleted;
  private Dependents dependents = Dependents.NONE;

  /** The condition for the rows of the run's window; empty in other modes. */
  private String window = "";

  private final boolean lacksSchema;
  private boolean open;

  /** Fails if the table cannot be written as the job asks. */
  public TableLoad(Session session, LoadPolicy policy, TableName target) throws SQLException {
    this.session = session;
    this.policy = policy;
    this.rules = new ColumnRules(session, policy.order(), target);
    this.spec = policy.order().spec();
    this.target = target;
    this.table = target;
    this.destination = target;
    this.replacement = Replacement.of(session, target);
    this.appends = new AppendLog(session, target, policy.order());
    this.lacksSchema = !new Catalog(session).hasSchema(target);
    new TargetChecks(session, spec, target).check(lacksSchema).ifPresent(notes::add);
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
    if ((plan.needsAllRows() && !rows.isComplete()) || mustEvolve(sources)) {
      return false;
    }
    boolean adaptable =
        evolution != null
            ? (rows.isComplete() || evolution.mayBecomeDue(sources))
            : existed ? !planner.adaptableColumns().isEmpty() : !rows.isComplete();
    try {
      insert(rows, adaptable, prepare(plan, sources));
    } catch (ExtendedException e) {
      if (adaptable && CopyErrors.isUnfit(e)) {
        return false;
      }
      throw e;
    }
    List<SourceColumn> planned = sources;
    return columnsOf(rows, planner).equals(planned)
        || (!mustEvolve(sources) && planner.plan(sources, Set.of()).equals(plan));
  }

  /** Whether the table must change before it takes these columns, and keep its rows. */
  boolean mustEvolve(List<SourceColumn> result) throws SQLException {
    return evolution != null && evolution.isDue(result);
  }

  /** Writes a fully read source, after checking which columns can hold its values. */
  public void writeComplete(RowSource rows) throws SQLException, IOException {
    Planner planner = begin();
    if (!isRepeat()) {
      List<SourceColumn> result = columnsOf(rows, planner);
      if (evolution != null) {
        evolution.apply(rows, result, unfitColumns(rows, evolution.columns()), replacement);
      }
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
    if (lacksSchema) {
      replacement.createSchema();
      notes.add("The schema " + Quoting.quote(target.schema()) + " was created.");
    }
    boolean rekeyed = dropOutdatedKey();
    if (rekeyed) {
      String key = spec.keys().isEmpty() ? "dropped" : "set to " + String.join(", ", spec.keys());
      notes.add("The primary key was " + key + ", as in the source.");
    }
    Planner planner = new Planner(session, policy.order(), target, rules);
    existed = planner.exists();
    choosesTypes = planner.choosesTypes();
    addsKey = !spec.keys().isEmpty() && (rekeyed || planner.addsKeyLater());
    appends.open(replacement, existed);
    if (existed
        && InputGuards.expectsRows(policy.order())
        && !new Catalog(session).hasRows(target)) {
      notes.add(InputGuards.EMPTY_TABLE);
    }
    fixed = existed && !policy.order().mayAlter(new Catalog(session).isMarked(target));
    if (!existed) {
      InputGuards.requireInitialState(session, policy.order()).ifPresent(notes::add);
    } else if (spec.mode() != Mode.REPLACE && !fixed) {
      evolution = new Evolution(session, policy.order(), target, rules);
    }
    return planner;
  }

  private boolean dropOutdatedKey() throws SQLException {
    return spec.replicates()
        && Planner.hasKey(session, spec)
        && policy.order().settings().mayAlter(true)
        && new Catalog(session).isMarked(target)
        && new ReplicaKey(session, rules).dropIfOutdated(target, spec.keys().size());
  }

  private List<SourceColumn> columnsOf(RowSource rows, Planner planner) {
    boolean grows = spec.mode() != Mode.REPLACE;
    rules.use(rows);
    sources = rows.columns(session.product(), grows);
    if (planner.sharesNoColumn(sources) && (spec.mode() == Mode.REPLACE || evolution != null)) {
      InputGuards.requireConsent(session, policy.order(), rows).ifPresent(notes::add);
    }
    for (SourceColumn column : sources) {
      // Do not guess a type without any rows, unless a later copy may correct it.
      if (grows
          && !policy.order().settings().protects()
          && !spec.replicates()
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
  Conversion prepare(Plan plan, List<SourceColumn> result) throws SQLException, IOException {
    sources = result;
    requireNames();
    if (existed && (spec.mode() == Mode.REPLACE || spec.loads())) {
      policy.beforeReplace(session, target);
    }
    dependents = Dependents.drop(session, target, plan.retyped(), false);
    route = plan.route();
    boolean mysql = session.product() == Product.MYSQL;
    // On MySQL, defer the DELETEs: they belong in the transaction, which DDL would commit.
    List<String> deletes =
        plan.statements().stream().filter(sql -> mysql && sql.startsWith("delete ")).toList();
    for (String statement : plan.statements()) {
      if (!deletes.contains(statement)) {
        Retyping.execute(session, statement);
      }
    }
    table = route == Route.SWAP ? Replacement.staging(target) : target;
    columns =
        TargetColumn.match(
            result.stream().map(SourceColumn::name).toList(),
            TargetColumn.of(session, table),
            InputGuards.alterAdvice(policy.order()));
    Conversion conversion = new Conversion(session, result, columns);
    notes.addAll(plan.notes());
    if (route == Route.MERGE && existed) {
      conversion.matchKeys(session, target, result, spec.keys());
    }
    if (evolution != null) {
      notes.addAll(evolution.notes(result));
    }
    destination = chooseDestination(conversion);
    Optional<LoadPolicy.SourceKeys> keys =
        policy.sourceKeys().filter(each -> each.all() || each.rows().count() > 0);
    if (route == Route.MERGE && existed && keys.isPresent()) {
      deleted = new DeletedRows(session, target, keys.get());
    }
    if (mysql) {
      session.control("begin");
    }
    for (String statement : deletes) {
      session.execute(statement);
    }
    if (spec.mode() == Mode.WINDOW) {
      clearWindow();
    }
    return conversion;
  }

  private TableName chooseDestination(Conversion conversion) throws SQLException {
    boolean byKeys = route == Route.MERGE || findsMovedRows();
    return (route == Route.REFILL || byKeys || conversion.needsUtcSession())
        ? Scratch.create(session, table, STAGED, columns, byKeys ? spec.keys() : List.of()).name()
        : table;
  }

  private boolean findsMovedRows() {
    return spec.mode() == Mode.WINDOW && existed && !spec.keys().isEmpty();
  }

  private void clearWindow() throws SQLException {
    TargetColumn column =
        TargetColumn.find(columns, spec.column())
            .orElseThrow(() -> notInResult("the window's column", spec.column()));
    SourceColumn source = sources.get(columns.indexOf(column));
    boolean inUtc = source.type().id() == TypeId.TIMESTAMPTZ;
    window = policy.window(source, column).condition(session, column, inUtc);
    long rows = session.change("delete from " + session.quote(target) + " where " + window);
    notes.add("Replaced the window's rows, of which there were " + rows + ".");
  }

  private static ExtendedException notInResult(String role, String column) {
    return CopyErrors.invalid(
        role + " " + Quoting.quote(column) + " is not a column of the result");
  }

  private void requireNames() {
    sources.forEach(column -> TargetName.checkLength(session, column.name()));
    for (String key : spec.keys()) {
      if (sources.stream().noneMatch(column -> column.name().equalsIgnoreCase(key))) {
        throw notInResult("the key", key);
      }
    }
  }

  private void insert(RowSource rows, boolean again, Conversion conversion)
      throws SQLException, IOException {
    try {
      new Scratch(destination, columns).fill(session, rows, again, conversion);
    } catch (ExtendedException e) {
      throw fixed ? InputGuards.withAlterAdvice(e, policy.order()) : e;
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
  public Map<String, String> commit(Map<String, String> outputs, long rows)
      throws SQLException, IOException {
    if (isRepeat()) {
      session.log("An earlier attempt has appended its rows already, so this one adds none.");
      return appends.earlier().orElseThrow();
    }
    session.requireNoWarning(notes);
    moveStaged(rows);
    // MySQL's swap is no part of the transaction.
    boolean swapsLater = route == Route.SWAP && session.product() == Product.MYSQL;
    if (route == Route.SWAP && !swapsLater) {
      session.execute("drop table " + session.quote(target));
      session.execute(
          "alter table " + session.quote(table) + " rename to " + session.quote(target.table()));
      table = target;
    }
    // On MySQL, a new key would commit the rows of the target itself.
    boolean keysLater = session.product() == Product.MYSQL && !swapsLater;
    if (addsKey && !keysLater) {
      new ReplicaKey(session, rules).add(table, sources, columns);
    }
    dependents.restore(session);
    policy.verify(
        session,
        target,
        Optional.of("select * from " + session.quote(table)).filter(_ -> swapsLater),
        existed && (deleted == null || deleted.isComplete()));
    if (existed) {
      notes.addAll(new Sequences(session, table).advance(columns));
    }
    appends.add(outputs);
    TargetName.warnIfMoved(session, spec.table(), target);
    session.requireNoWarning(notes);
    if (swapsLater) {
      replacement.commit();
      policy.record(session, target);
    } else {
      policy.record(session, target);
      session.checkCancelled();
      session.control("commit");
    }
    if (addsKey && keysLater) {
      new ReplicaKey(session, rules).add(table, sources, columns);
    }
    open = false;
    notes.forEach(session::log);
    return outputs;
  }

  /** Moves the rows from the temporary table, if there is one. */
  private void moveStaged(long rows) throws SQLException, IOException {
    if (route == Route.REFILL) {
      session.execute("truncate " + session.quote(target));
    }
    String absent = deleted == null ? "" : deleted.find();
    if (route == Route.MERGE && existed) {
      policy.beforeMerge(
          session, new LoadPolicy.Merged(target, columns, destination, columns, absent));
    }
    long removed = DeletedRows.remove(session, absent);
    if (removed > 0) {
      notes.add("Removed the rows that the source has deleted: " + removed + ".");
    }
    long moved =
        findsMovedRows()
            ? new Scratch(destination, columns).removeMoved(session, target, policy, spec)
            : 0;
    if (moved > 0) {
      notes.add("Removed the rows that have moved here from other windows: " + moved + ".");
    }
    Optional<String> clauses = route == Route.MERGE ? merge() : Optional.of("");
    if (clauses.isPresent() && !destination.equals(table)) {
      insertStaged(clauses.get());
    }
    if (!window.isEmpty()) {
      String inside =
          session.string("select count(*) from " + session.quote(target) + " where " + window);
      policy.window().requireAll(rows, Long.parseLong(inside), spec.column());
    }
  }

  private Optional<String> merge() throws SQLException, IOException {
    Map<String, List<TypeId>> types = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      types.put(
          columns.get(i).name(),
          List.of(SqlTypes.family(sources.get(i).type().id()), columns.get(i).type().id()));
    }
    return new Merge(session, target, destination, types, policy.order()).update(notes);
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
