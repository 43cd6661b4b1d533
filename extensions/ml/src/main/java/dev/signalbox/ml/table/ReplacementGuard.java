package dev.signalbox.ml.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.split.TableReferences;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a result may replace an existing table. A table comment identifies the tables
 * that Signalbox wrote.
 */
final class ReplacementGuard {
  private static final int NAME_CHARS_MAX = 63;
  private static final Set<TypeId> CSV_TYPES =
      Set.of(TypeId.BOOLEAN, TypeId.BIGINT, TypeId.DOUBLE, TypeId.VARCHAR);

  private final ExtendedSql.Context context;
  private final Session session;
  private final Catalog catalog;
  private final Name name;
  private final TableName target;

  ReplacementGuard(ExtendedSql.Context context, Session session, Name name, TableName target) {
    this.context = context;
    this.session = session;
    this.catalog = new Catalog(session);
    this.name = name;
    this.target = target;
  }

  /**
   * The comment that marks a result table. It depends on the table's name, so a renamed or copied
   * result counts as a user's table.
   */
  static String mark(TableName target) {
    return "Signalbox result "
        + Hashes.sha256Hex(target.table().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8))
            .substring(0, 8);
  }

  private boolean isMarked() throws SQLException {
    return catalog.comment(target).contains(mark(target));
  }

  /**
   * Whether the target could be a result table from Signalbox 0.3 or earlier, which added no marker
   * comment. Those releases wrote results only to the queried database, and only with a built-in
   * driver.
   */
  private boolean mayBeUnmarkedResult() {
    return session.product() != Product.OTHER
        && !context.storesElsewhere()
        && !(context.statement() instanceof ExtendedStatement.Train);
  }

  /** Runs the overwrite checks that are possible before the query has run. */
  void checkBeforeQuery() throws SQLException {
    if (context.statement().overwrite()) {
      return;
    }
    if (!context.storesElsewhere()
        && isReadBy(context.statement().select(), null, new HashSet<>())) {
      throw rejection("is read by the statement's own query");
    }
    if (!mayBeUnmarkedResult() && !isMarked()) {
      throw notAResult();
    }
  }

  /**
   * Throws if the target is a user's own table. Otherwise adds the table comment that marks the
   * staging table as a replaceable result. Does neither with OVERWRITE.
   *
   * @param training the TRAIN statement whose source tables must not be mistaken for old results;
   *     may be empty
   */
  void admit(TableName staging, String training) throws SQLException {
    if (context.statement().overwrite()) {
      return; // OVERWRITE adds no result marker, so the next replacement is checked again.
    }
    if (!catalog.columns(target).isEmpty() && !isMarked()) {
      adopt(staging, training);
      if (session.product() == Product.POSTGRES) {
        // Marks the target too: if the columns are unchanged, on PostgreSQL it is refilled instead
        // of being swapped with the staging table.
        catalog.addComment(target, mark(target));
      }
    }
    try {
      catalog.addComment(staging, mark(target));
    } catch (SQLException e) {
      if (session.product() != Product.OTHER) {
        throw e;
      }
      session.log(
          WarningCode.ML_STORED_TABLE.prefix()
              + name.text()
              + " cannot have a comment, so replacing it will need OVERWRITE: "
              + e.getMessage());
    }
  }

  /**
   * Allows replacing a table that lacks the marker comment but looks like an earlier result. That
   * is a guess, so its rows are backed up.
   */
  private void adopt(TableName staging, String training) throws SQLException {
    if (!mayBeUnmarkedResult()) {
      throw notAResult();
    }
    if (!hasRow("limit 1")
        && (names(target).equals(names(staging)) || !catalog.isCustomized(target))) {
      return;
    }
    if (!looksLikeResult(staging)
        || catalog.hasPrimaryKey(target)
        || isReadBy(training, null, new HashSet<>())) {
      throw notAResult();
    }
    TableName copy = unusedCopyName();
    session.execute(
        "create table " + session.quote(copy) + " as select * from " + session.quote(target));
    session.log(
        WarningCode.ML_STORED_TABLE.prefix()
            + "%s looks like a result of an earlier release, so it is replaced. Its previous rows are in %s, which you can drop. OVERWRITE makes no such copy."
                .formatted(name.text(), copy.table()));
  }

  private TableName unusedCopyName() throws SQLException {
    for (int number = 1; ; number++) {
      String text = "signalbox_backup" + (number == 1 ? "" : number) + "_" + target.table();
      TableName copy = target.sibling(text.substring(0, Math.min(NAME_CHARS_MAX, text.length())));
      if (catalog.columns(copy).isEmpty()) {
        return copy;
      }
    }
  }

  private boolean looksLikeResult(TableName staging) throws SQLException {
    List<String> old = names(target);
    List<String> result = names(staging);
    List<TargetColumn> columns = TargetColumn.of(session, target);
    return switch (context.statement()) {
      case ExtendedStatement.Evaluate _ ->
          old.getFirst().equals("loss") && result.containsAll(old) && !hasRow("limit 1 offset 1");
      case ExtendedStatement.Explain _ ->
          old.containsAll(List.of("shap_bias", "shap_row"))
              || (old.equals(result) && (old.contains("fscore") || !hasRow("limit 1 offset 1")));
      case ExtendedStatement.Run _ ->
          old.equals(result)
              && columns.stream().allMatch(column -> CSV_TYPES.contains(column.type().id()));
      default ->
          old.stream().limit(result.size()).toList().equals(result)
              && looksComputed(
                  columns.get(result.size() - 1), TargetColumn.of(session, staging).getLast());
    };
  }

  private boolean looksComputed(TargetColumn old, TargetColumn result) throws SQLException {
    // A model in SQLFlow's schema suggests that SQLFlow wrote the old table. It gave the prediction
    // column the label's type, so the types need not match in that case.
    boolean ofSqlFlow =
        context.statement() instanceof ExtendedStatement.Predict predict
            && predict.model().text().startsWith(Catalog.MODEL_SCHEMA + ".");
    return (ofSqlFlow || old.typeName().equals(result.typeName()))
        && !hasRow("where " + session.quote(old.name()) + " is null limit 1");
  }

  private List<String> names(TableName table) throws SQLException {
    return catalog.columns(table).stream().map(column -> column.toLowerCase(Locale.ROOT)).toList();
  }

  private boolean hasRow(String clauses) throws SQLException {
    return !session.string("select 1 from " + session.quote(target) + " " + clauses).isEmpty();
  }

  /** Whether a query, which may be that of a view, reads the target directly or through views. */
  private boolean isReadBy(String query, @Nullable TableName view, Set<TableName> seen)
      throws SQLException {
    for (List<String> parts : TableReferences.in(query, session.engine())) {
      for (TableName table : meanings(parts, view)) {
        if (session.quote(table).equalsIgnoreCase(session.quote(target))
            || (seen.add(table) && isReadBy(catalog.viewQuery(table), table, seen))) {
          return true;
        }
      }
    }
    return false;
  }

  /** The tables and views that a name may stand for. */
  private List<TableName> meanings(List<String> parts, @Nullable TableName view)
      throws SQLException {
    if (parts.size() == 1
        && view != null
        && session.product() != Product.POSTGRES
        && !catalog.columns(view.sibling(parts.getFirst())).isEmpty()) {
      return List.of(view.sibling(parts.getFirst()));
    }
    TableName usual;
    try {
      usual =
          catalog.resolveForReading(
              name, parts.subList(Math.max(0, parts.size() - catalog.partsMax()), parts.size()));
    } catch (ExtendedException e) {
      return List.of(); // With no default schema, this name is a function, not a table.
    }
    boolean searches =
        parts.size() == 1
            && (session.product() == Product.DUCKDB || session.product() == Product.SQLITE);
    return (searches && catalog.columns(usual).isEmpty())
        ? List.of(usual, session.temporary(usual.table()), target.sibling(usual.table()))
        : List.of(usual);
  }

  private ExtendedException notAResult() {
    return rejection("exists, and is not the result of an extended statement");
  }

  private ExtendedException rejection(String reason) {
    return Catalog.badTarget(
        name,
        reason
            + ", so it is not replaced. Use another name, or end the statement with OVERWRITE to discard all of its rows and columns");
  }
}
