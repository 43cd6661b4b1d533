package dev.signalbox.ml.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.ml.read.Select;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes a table of a query's rows with additional columns that Java code computes.
 *
 * <p>The query runs once, into a temporary table that numbers its rows. The computed values go to a
 * second one, and the database joins the two. The selected values therefore never pass through JDBC
 * on their way to the result, and keep their exact types.
 */
public final class ComputedColumns {
  /** The column that numbers the selected rows. */
  static final String ROW = "_signalbox_row";

  /** Widens a MySQL FLOAT through text if that is lossless, so that 0.1 stays 0.1. */
  private static final String EXACT_FLOAT =
      "if(cast(concat(#) as float) = #, concat(#) + 0e0, # + 0e0) as #";

  private static final Pattern PLAIN_TYPE = Pattern.compile("[A-Z]*(\\(\\d+(, ?\\d+)?\\))?");

  @FunctionalInterface
  public interface Computation {
    /** Adds one row for each selected row, in order: the row's number, then the new values. */
    void compute(Selected selected, RowWriter rows) throws SQLException, IOException;
  }

  /** The rows that the query has returned. */
  public interface Selected {
    List<Column> columns();

    /** Leaves all other selected columns out of the result. */
    void copyOnly(List<String> names);

    /**
     * Reads each row's number, followed by the named columns.
     *
     * @param exact whether to read MySQL's FLOAT with all of its digits, unlike an ordinary query
     */
    <T> T read(List<String> names, boolean exact, Select.Reader<T> reader)
        throws SQLException, IOException;
  }

  private final class InDatabase implements Selected {
    private final List<Column> columns = new ArrayList<>();

    @Override
    public List<Column> columns() {
      return columns;
    }

    @Override
    public void copyOnly(List<String> names) {
      copied = List.copyOf(names)::contains;
    }

    @Override
    public <T> T read(List<String> names, boolean exact, Select.Reader<T> reader)
        throws SQLException, IOException {
      StringBuilder query = new StringBuilder("select " + ROW);
      for (String name : new LinkedHashSet<>(names)) {
        boolean rounded =
            exact
                && columns.stream()
                    .anyMatch(column -> column.name().equals(name) && session.rounds(column));
        query.append(", ").append((rounded ? EXACT_FLOAT : "#").replace("#", session.quote(name)));
      }
      return Select.read(context, query + " from " + session.quote(selected), reader);
    }
  }

  private final ExtendedSql.Context context;

  private final Session session;
  private final List<TableColumn> added;
  private final StagingTable staging;
  private final TableName selected;
  private final TableName computed;
  private Predicate<String> copied = _ -> true;

  private ComputedColumns(
      ExtendedSql.Context context, List<TableColumn> added, StagingTable staging) {
    this.context = context;
    this.session = staging.session();
    this.added = added;
    this.staging = staging;
    TableName temporary =
        session.product() == Product.MYSQL ? staging.name() : session.temporary("");
    this.selected = temporary.sibling("_signalbox_selected");
    this.computed = temporary.sibling("_signalbox_computed");
  }

  /**
   * Replaces a table, or without a name sends the rows to the output. Returns their number.
   *
   * @param added these come last, and replace selected columns of the same name in any case
   */
  public static long write(
      Tables tables,
      @Nullable Name name,
      String select,
      List<TableColumn> added,
      Computation computation)
      throws SQLException, IOException {
    ExtendedSql.Context context = tables.context();
    if (name == null || context.storesElsewhere() || tables.session().product() == Product.OTHER) {
      try (SpooledColumns rows = new SpooledColumns(context, added)) {
        return name == null
            ? context.results().read(rows.compute(select, computation))
            : tables.replace(
                name, Tables.Content.RESULT, staging -> rows.fill(staging, select, computation));
      }
    }
    return tables.replace(
        name,
        Tables.Content.RESULT,
        staging -> new ComputedColumns(context, added, staging).fill(select, computation));
  }

  private long fill(String select, Computation computation) throws SQLException, IOException {
    String drop =
        "drop " + (session.product() == Product.MYSQL ? "temporary " : "") + "table if exists ";
    List<String> cleanup = List.of(drop + session.quote(selected), drop + session.quote(computed));
    long rows;
    try {
      materialize(select);
      Selected described = describe();
      rows = compute(described, computation);
      join(described);
    } catch (SQLException | IOException | RuntimeException | Error e) {
      cleanup.forEach(sql -> session.undo(sql, e));
      throw e;
    }
    for (String sql : cleanup) {
      session.control(sql);
    }
    return rows;
  }

  private void materialize(String select) throws SQLException {
    String create = "create temporary table " + session.quote(selected);
    switch (session.product()) {
      case OTHER -> throw new IllegalStateException("a warehouse has no temporary tables");
      case DUCKDB, POSTGRES ->
          session.executeWith(
              create + " as select row_number() over () as " + ROW + ", q.* from (", select, ") q");
      // MySQL ignores ORDER BY in a subquery, so auto_increment numbers the rows.
      case MYSQL ->
          session.executeWith(
              create + " (" + ROW + " bigint auto_increment primary key) as ", select, "");
      case SQLITE -> materializeInSqlite(create, select);
    }
  }

  /** Reads the types from a view, because CREATE TABLE AS turns types such as DATE into NUM. */
  private void materializeInSqlite(String create, String select) throws SQLException {
    TableName view = selected.sibling("_signalbox_query");
    // After a failure, the rollback removes the view.
    session.executeWith("create view " + session.quote(view) + " as ", select, "");
    List<String> columns = sqliteDefinitions(view, _ -> true);
    session.execute(
        create + " (" + ROW + " integer primary key, " + String.join(", ", columns) + ")");
    session.execute(
        "insert into " + session.quote(selected) + " select null, * from " + session.quote(view));
    session.execute("drop view " + session.quote(view));
  }

  private List<String> sqliteDefinitions(TableName table, Predicate<String> wanted)
      throws SQLException {
    List<String> arguments = table.parts().reversed();
    List<String> names = session.strings("select name from pragma_table_info(?, ?)", arguments);
    List<String> types = session.strings("select type from pragma_table_info(?, ?)", arguments);
    List<String> definitions = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      // The new table is not STRICT, so a column of type ANY would convert text to numbers.
      String type = types.get(i).equalsIgnoreCase("any") ? "" : types.get(i);
      if (wanted.test(names.get(i))) {
        String safe = PLAIN_TYPE.matcher(type).matches() ? type : session.quote(type);
        definitions.add(session.quote(names.get(i)) + " " + safe);
      }
    }
    return definitions;
  }

  private long compute(Selected described, Computation computation)
      throws SQLException, IOException {
    List<TableColumn> columns = new ArrayList<>(added);
    columns.addFirst(new TableColumn(ROW, TableColumn.Type.BIGINT));
    List<String> definitions = Tables.definitions(session, columns);
    if (session.product() == Product.SQLITE || session.product() == Product.MYSQL) {
      // These databases need an index to join in bounded memory.
      definitions.set(
          0, ROW + (session.product() == Product.MYSQL ? " bigint" : " integer") + " primary key");
    }
    session.execute(
        "create temporary table "
            + session.quote(computed)
            + " ("
            + String.join(", ", definitions)
            + ")");
    try (Spool spool = new Spool(columns)) {
      computation.compute(described, spool);
      return TableColumn.insert(session, computed, columns, spool);
    }
  }

  private Selected describe() throws SQLException, IOException {
    InDatabase described = new InDatabase();
    session.query(
        "select * from " + session.quote(selected) + " limit 0",
        rows -> {
          rows.columns().stream()
              .filter(c -> !c.name().equals(ROW))
              .forEach(described.columns::add);
          return Session.skip(rows);
        });
    return described;
  }

  private void join(Selected described) throws SQLException {
    List<String> columns = new ArrayList<>();
    for (Column column : described.columns()) {
      if (isCopied(column.name())) {
        columns.add("s." + session.quote(column.name()));
      }
    }
    added.forEach(column -> columns.add("c." + session.quote(column.name())));
    String query = "select " + String.join(", ", columns) + " from " + joinedTables();
    if (session.product() == Product.SQLITE) {
      List<String> definitions = sqliteDefinitions(selected, this::isCopied);
      definitions.addAll(Tables.definitions(session, added));
      staging.create(definitions);
      session.execute("insert into " + session.quote(staging.name()) + " " + query);
    } else {
      session.execute("create table " + session.quote(staging.name()) + " as " + query);
    }
  }

  private String joinedTables() throws SQLException {
    String left = session.quote(selected) + " s ";
    String right = "join " + session.quote(computed) + " c ";
    String sameRow = "s." + ROW + " = c." + ROW;
    if (session.product() == Product.DUCKDB
        && session.string("select current_setting('preserve_insertion_order')").equals("true")) {
      // Both tables have the same order, so a positional join streams. A hash join and a sort would
      // spill to disk.
      return (left + "positional " + right)
          + ("where case when " + sameRow + " then true else error('rows are out of order') end");
    }
    if (session.product() == Product.POSTGRES) {
      // Autovacuum cannot analyze temporary tables.
      session.execute("analyze " + session.quote(selected) + " (" + ROW + ")");
      session.execute("analyze " + session.quote(computed) + " (" + ROW + ")");
    }
    return left + right + "on " + sameRow + " order by s." + ROW;
  }

  private boolean isCopied(String column) {
    return !column.equals(ROW)
        && copied.test(column)
        && added.stream().noneMatch(c -> c.name().equalsIgnoreCase(column));
  }
}
