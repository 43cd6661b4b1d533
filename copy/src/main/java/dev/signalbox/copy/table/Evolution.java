package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Dependents;
import dev.signalbox.copy.db.ExistingTable;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Retyping;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SourceColumn.Evidence;
import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.copy.type.TypeProfile;
import dev.signalbox.copy.type.Widening;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes a table follow its source while it keeps its rows: it adds columns, and changes types. Old
 * values pass the same conversions as new ones, so none changes unnoticed.
 */
final class Evolution {
  private static final String WARNING = WarningCode.COPY_MISSING_COLUMN.prefix() + "column ";

  private final Session session;
  private final CopyOrder order;
  private final TableName target;
  private final ColumnRules rules;
  private final List<TargetColumn> columns;
  private final List<String> notes = new ArrayList<>();

  /** The caller must hold the table's lock. */
  Evolution(Session session, CopyOrder order, TableName target, ColumnRules rules)
      throws SQLException {
    this.session = session;
    this.order = order;
    this.target = target;
    this.rules = rules;
    this.columns = TargetColumn.of(session, target);
  }

  List<TargetColumn> columns() {
    return columns;
  }

  private Optional<TargetColumn> column(SourceColumn source) {
    return TargetColumn.find(columns, source.name());
  }

  /** Whether the table needs a change whatever the values are. */
  boolean isDue(List<SourceColumn> sources) throws SQLException {
    for (SourceColumn source : sources) {
      if (column(source).isEmpty() || changesKind(source, column(source).get())) {
        return true;
      }
    }
    return false;
  }

  /** Whether a row that has not been read yet could need a wider column. */
  boolean mayBecomeDue(List<SourceColumn> sources) {
    return !sources.stream()
        .allMatch(
            source ->
                source.origin() != Origin.SQLITE
                    && !order.spec().loads()
                    && (source.type().id() != TypeId.DECIMAL || source.typeName().contains("("))
                    && column(source)
                        .filter(column -> column.type().equals(source.type()))
                        .filter(
                            column ->
                                !ColumnRules.isText(column)
                                    || column.limit() > 65_535
                                    || column.limit() == 0)
                        .isPresent());
  }

  private boolean changesKind(SourceColumn source, TargetColumn column) throws SQLException {
    if (rules.isRedeclared(source, column)) {
      return true;
    }
    boolean replicates = order.spec().replicates();
    return rules.crossesText(source, column)
        && (ColumnRules.isText(column)
            ? ((replicates || order.settings().protects()) && rules.isUntyped(column))
            : replicates);
  }

  /** Changes the table. {@code unfit} names the columns that cannot hold all values of the rows. */
  void apply(RowSource rows, List<SourceColumn> sources, Set<String> unfit, Replacement lock)
      throws SQLException, IOException {
    Map<TargetColumn, Integer> retyped = new LinkedHashMap<>();
    Map<String, String> types = new LinkedHashMap<>();
    for (int i = 0; i < sources.size(); i++) {
      SourceColumn source = sources.get(i);
      TargetColumn column = column(source).orElse(null);
      Optional<SourceColumn> wanted =
          column == null
              ? Optional.empty()
              : wanted(rows, i, source, unfit.contains(column.name()));
      if (column != null && wanted.isPresent() && canRetype(column)) {
        types.put(column.name(), rules.declare(wanted.get()));
        retyped.put(column, i);
        notes.add(ColumnRules.retypedNote(column, rules.declare(wanted.get())));
      }
    }
    if (!types.isEmpty()) {
      retyped.keySet().removeIf(column -> !ColumnRules.isText(column));
      rewrite(types, new OldRows(rows, columns, retyped), lock);
    }
    for (SourceColumn source : sources) {
      if (column(source).isEmpty()) {
        TargetName.checkLength(session, source.name());
        Retyping.execute(
            session,
            "alter table " + session.quote(target) + " add column " + rules.definition(source));
        notes.add(ColumnRules.addedNote(source));
      }
    }
    if (!types.isEmpty() || sources.stream().anyMatch(source -> column(source).isEmpty())) {
      InputGuards.warnOfChange(session, order);
    }
  }

  private boolean canRetype(TargetColumn column) throws SQLException {
    return rules.canRetype(
        column, ExistingTable.defaulted(session, target), new Catalog(session).isMarked(target));
  }

  private Optional<SourceColumn> wanted(RowSource rows, int at, SourceColumn source, boolean unfit)
      throws SQLException, IOException {
    TargetColumn column = column(source).orElseThrow();
    if (changesKind(source, column)) {
      return canReread(source, column) ? Optional.of(source) : Optional.empty();
    }
    if (!unfit || !rules.mayWiden(source, column)) {
      return Optional.empty();
    }
    // A file's amounts with one more digit must not make an exact column a double.
    boolean staysExact =
        column.type().id() == TypeId.DECIMAL
            && source.type().id() == TypeId.DOUBLE
            && source.evidence() == Evidence.GUESSED;
    ColumnType type = staysExact ? asDecimal(rows, at) : source.type();
    return Widening.of(column.type(), type).map(source::withType);
  }

  private ColumnType asDecimal(RowSource rows, int at) throws SQLException, IOException {
    TypeProfile profile = new TypeProfile(ColumnType.of(TypeId.DECIMAL));
    List<TypeId> types =
        new ArrayList<>(
            Collections.nCopies(rows.columns(session.product(), true).size(), TypeId.VARCHAR));
    types.set(at, TypeId.DECIMAL);
    rows.read(types, true, row -> profile.add(row.get(at)));
    return profile.type();
  }

  /** Whether all text that the column holds has the type that the job now declares. */
  private boolean canReread(SourceColumn source, TargetColumn column) throws SQLException {
    Optional<String> bad = rules.unreadable(source, column);
    if (bad.isEmpty()) {
      return true;
    }
    String problem =
        "column %s cannot become %s, because the table has %s in it. Correct that row"
            .formatted(Quoting.quote(column.name()), source.type(), Quoting.quote(bad.get()));
    if (order.settings().protects() || rules.isKey(column.name())) {
      throw CopyErrors.invalid(problem);
    }
    notes.add(WarningCode.COPY_COLUMN_TYPE.prefix() + problem + ".");
    return false;
  }

  /** MySQL cannot roll a new type back, so there it takes effect at once, with all old rows. */
  private void rewrite(Map<String, String> types, OldRows reader, Replacement lock)
      throws SQLException, IOException {
    boolean mysql = session.product() == Product.MYSQL;
    boolean replicates = order.spec().replicates();
    if (!replicates) {
      requireNoLinks();
    } else if (mysql && ExistingTable.hasLinksInMySql(session, target)) {
      for (String statement : Retyping.inPlace(session, target, types)) {
        Retyping.execute(session, statement);
      }
      return;
    }
    Retyping retyping = Retyping.of(session, target, types);
    TableName table = mysql ? Replacement.staging(target) : target;
    if (session.product() == Product.POSTGRES) {
      session.execute("lock table " + session.quote(target));
    }
    Dependents dependents =
        Dependents.drop(
            session, target, replicates ? List.copyOf(types.keySet()) : List.of(), true);
    try (TypedRows stored = new TypedRows(session.spoolDirectory())) {
      String query =
          "select %s from %s"
              .formatted(session.quote(TargetColumn.names(columns), ", "), session.quote(target));
      if (mysql) {
        session.control("set @signalbox_zone = @@time_zone, time_zone = '+00:00'");
      }
      session.forgetTimeZone();
      RowSource old = ExactQuery.store(session, query, stored);
      for (String statement : retyping.before()) {
        Retyping.execute(session, statement);
      }
      reader.insert(session, old, table);
      if (mysql) {
        session.control("set time_zone = @signalbox_zone");
        session.forgetTimeZone();
        swap(lock, old.count());
      }
    }
    for (String statement : retyping.after()) {
      session.execute(statement);
    }
    dependents.restore(session);
  }

  private void swap(Replacement lock, long rows) throws SQLException {
    if (!session.string("select count(*) from " + session.quote(target)).equals("" + rows)) {
      throw CopyErrors.failed("another program wrote to the table while its types were changed");
    }
    lock.commit();
    lock.begin();
    notes.forEach(session::log);
    notes.clear();
  }

  private void requireNoLinks() throws SQLException {
    boolean linked =
        switch (session.product()) {
          case MYSQL -> ExistingTable.hasLinksInMySql(session, target);
          case POSTGRES ->
              !session
                  .string(
                      "select 1 from pg_trigger where tgrelid = to_regclass(?)",
                      session.quote(target))
                  .isEmpty();
          case DUCKDB, SQLITE, OTHER -> false;
        };
    if (linked) {
      throw CopyErrors.invalid(
          "the rows need another column type, but the table has a trigger or a foreign key. Alter it yourself");
    }
  }

  /** Lines for the log, once the table has changed. */
  List<String> notes(List<SourceColumn> sources) throws SQLException {
    List<String> missing = new ArrayList<>(TargetColumn.names(columns));
    sources.forEach(source -> column(source).ifPresent(each -> missing.remove(each.name())));
    if (!missing.isEmpty()) {
      missing.removeAll(ExistingTable.defaulted(session, target));
    }
    boolean adds = sources.stream().anyMatch(source -> column(source).isEmpty());
    List<String> all = new ArrayList<>(notes);
    for (String name : missing) {
      all.add(
          (adds && isAlwaysFilled(name) ? WARNING : missingColumn(order))
              + Quoting.quote(name)
              + " is not in the result, so it is NULL in new rows.");
    }
    return all;
  }

  /** If such a field disappears while another appears, it has probably been renamed. */
  private boolean isAlwaysFilled(String name) throws SQLException {
    return order.kind().filter(FileKind::isJson).isPresent()
        && !session
            .string(
                "select count(*) from %s having count(*) = count(%s) and count(*) >= %d"
                    .formatted(
                        session.quote(target), session.quote(name), InputGuards.REQUIRED_ROWS))
            .isEmpty();
  }

  /** Starts the note of a missing column. It is no warning for JSON, which omits empty fields. */
  static String missingColumn(CopyOrder order) {
    return order.kind().filter(FileKind::isJson).isPresent() ? "Column " : WARNING;
  }
}
