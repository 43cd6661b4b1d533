package dev.signalbox.ml.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates or replaces tables atomically: a failure, a cancellation or a kill leaves the previous
 * table as it was. Writers of one name wait for each other.
 *
 * <p>Call {@link #check} before long work, and {@link #replace} with its result.
 */
public final class Tables {
  /** Only a model's table starts with this column. */
  public static final String MODEL_COLUMN = Catalog.MODEL_COLUMN;

  /** What a table holds. A table is only replaced by one with the same kind of content. */
  public enum Content {
    RESULT,
    MODEL
  }

  /** Creates and fills the staging table, and returns what {@code replace} returns. */
  @FunctionalInterface
  public interface Filling {
    long fill(StagingTable staging) throws SQLException, IOException;
  }

  private final Session session;
  private final Catalog catalog;
  private final ExtendedSql.Context context;
  private String training = "";

  public Tables(ExtendedSql.Context context) {
    this.context = context;
    this.session = new Session(context.store(), context.log(), context.cancellation());
    this.catalog = new Catalog(session);
  }

  /**
   * Prevents the input tables of this TRAIN statement from being mistaken for old predictions and
   * replaced. Their columns may look the same, but they hold the true labels.
   */
  public void protectSourcesOf(String trainStatement) {
    training = trainStatement;
  }

  ExtendedSql.Context context() {
    return context;
  }

  /** The connection to the database that stores the tables. */
  public Session session() {
    return session;
  }

  /** Folds an identifier's case as the database does for unquoted names. */
  public String fold(String identifier) {
    return catalog.fold(identifier);
  }

  /** Fails if a result cannot be written to this name. */
  public void check(Name name) throws SQLException, IOException {
    check(name, Content.RESULT);
  }

  /** Checks that the table can be written, by creating and discarding a staging table. */
  public void check(Name name, Content content) throws SQLException, IOException {
    probe(name, content);
  }

  /** Fails if no table can be created in the named table's schema. */
  public void checkSchema(Name name) throws IOException {
    try {
      probe(name, null);
    } catch (SQLException e) {
      throw Catalog.badTarget(
          name,
          "cannot be written: "
              + session.database().failure(e, "").message()
              + ". Use another schema, or another data source with --into-datasource or \"into\"");
    }
  }

  private void probe(Name name, @Nullable Content content) throws SQLException, IOException {
    TableName target = catalog.resolve(name);
    Replacement replacement = Replacement.of(session, target);
    SQLException cleanup = new SQLException("cannot discard the staging table of " + name.text());
    try {
      prepare(replacement, name, target);
      if (content != null) {
        replacement.excludeWriters();
        checkExisting(name, target, content);
      }
      List<TableColumn> probe = List.of(new TableColumn("probe", TableColumn.Type.BIGINT));
      new StagingTable(session, replacement.stagingTable(), target, false).write(probe, 1, _ -> {});
      replacement.rehearse();
    } finally {
      replacement.abort(cleanup);
    }
    if (cleanup.getSuppressed().length > 0) {
      throw (SQLException) cleanup.getSuppressed()[0];
    }
  }

  /** Writes a result table, and returns its number of rows. */
  public long replace(Name name, List<TableColumn> columns, RowWriter.Source rows)
      throws SQLException, IOException {
    return replace(name, Content.RESULT, staging -> staging.write(columns, 0, rows));
  }

  /** Replaces a table. For a model, other writers are locked out while the new one is filled. */
  public long replace(Name name, Content content, Filling filling)
      throws SQLException, IOException {
    TableName target = catalog.resolve(name);
    Replacement replacement = Replacement.of(session, target);
    try {
      prepare(replacement, name, target);
      if (content == Content.MODEL) {
        replacement.excludeWriters();
      }
      checkExisting(name, target, content);
      long rows =
          filling.fill(
              new StagingTable(
                  session, replacement.stagingTable(), target, !context.statement().overwrite()));
      if (content == Content.RESULT) {
        replacement.excludeWriters();
        new ReplacementGuard(context, session, name, target)
            .admit(replacement.stagingTable(), training);
      }
      if (context.log().failsTask(List.of())) {
        throw new ExtendedException(
            ErrorCode.TASK_WARNING, "the job is strict, so " + name.text() + " was not stored");
      }
      replacement.commit();
      return rows;
    } catch (SQLException | IOException | RuntimeException | Error e) {
      replacement.abort(e);
      throw e;
    }
  }

  /** The table that a query would read by this name, if there is one. */
  public Optional<TableName> find(Name name) throws SQLException {
    TableName table = catalog.resolveForReading(name);
    return catalog.columns(table).isEmpty() ? Optional.empty() : Optional.of(table);
  }

  public List<String> columns(TableName table) throws SQLException {
    return catalog.columns(table);
  }

  private void prepare(Replacement replacement, Name name, TableName target) throws SQLException {
    replacement.begin();
    if (!catalog.hasSchema(target)) {
      if (!target.schema().equalsIgnoreCase(Catalog.MODEL_SCHEMA)) {
        throw Catalog.badTarget(
            name, "is in a schema that does not exist. Create the schema first");
      }
      replacement.createSchema();
    }
  }

  private void checkExisting(Name name, TableName target, Content content) throws SQLException {
    if (catalog.isOtherObject(target)) {
      throw Catalog.badTarget(name, "exists and is not a table. Use another name");
    }
    List<String> columns = catalog.columns(target);
    if (columns.isEmpty()) {
      return;
    }
    boolean isModel = columns.getFirst().equals(MODEL_COLUMN);
    if (isModel != (content == Content.MODEL)) {
      String what = isModel ? "is a model" : "is a table that holds no model";
      throw Catalog.badTarget(name, what + ", so it is not replaced. Drop it, or use another name");
    }
    if (session.product() == Product.POSTGRES && !mayOverwriteInPostgres(target)) {
      throw Catalog.badTarget(name, "needs the INSERT and TRUNCATE privileges to be replaced");
    }
    if (content == Content.RESULT) {
      new ReplacementGuard(context, session, name, target).checkBeforeQuery();
    }
  }

  private boolean mayOverwriteInPostgres(TableName target) throws SQLException {
    String table = session.quote(target);
    String query =
        "select 1 where has_table_privilege(?, 'insert') and has_table_privilege(?, 'truncate')";
    return !session.string(query, table, table).isEmpty();
  }

  static List<String> definitions(Session session, List<TableColumn> columns) {
    List<String> items = new ArrayList<>();
    for (TableColumn column : columns) {
      items.add(
          session.quote(column.name()) + " " + column.type().sql(session.database().dialect()));
    }
    return items;
  }
}
