package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Conversion;
import dev.signalbox.core.job.CopySpec;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** A table that rows are written to: a temporary one, or their final table. */
record Scratch(TableName name, List<TargetColumn> columns) {
  /**
   * Creates a temporary table with some columns of another. On MySQL it gets an index on {@code
   * keys}, so this must precede the transaction.
   */
  static Scratch create(
      Session session, TableName like, String name, List<TargetColumn> columns, List<String> keys)
      throws SQLException {
    boolean mysql = session.product() == Product.MYSQL;
    TableName table = mysql ? like.sibling(name) : session.temporary(name);
    if (mysql) {
      session.execute("drop temporary table if exists " + session.quote(table));
    }
    session.execute(
        "create temporary table %s%s as select %s from %s where 1 = 0"
            .formatted(
                session.quote(table),
                session.product() == Product.POSTGRES
                    ? " on commit drop"
                    : session.requiredKey().map(" (%s)"::formatted).orElse(""),
                session.quote(TargetColumn.names(columns), ", "),
                session.quote(like)));
    if (mysql && !keys.isEmpty()) {
      MySqlMergeIndex.create(session, like, table, keys);
    }
    return new Scratch(table, columns);
  }

  void fill(Session session, RowSource rows, boolean again, Conversion conversion)
      throws SQLException, IOException {
    // On MySQL, switch to UTC only while filling the temporary table, where local times could be
    // ambiguous. The target table's defaults and triggers must later see the original time zone.
    boolean inUtc = conversion.needsUtcSession();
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
              ? BulkInsert.open(session, name, columns)
              : new BackgroundInsert(session, name, columns));
    } finally {
      if (inUtc) {
        session.control("set time_zone = @signalbox_zone");
      }
    }
  }

  /** Deletes the rows of other windows whose keys this table has, and returns their number. */
  long removeMoved(Session session, TableName table, LoadPolicy policy, CopySpec spec)
      throws SQLException, IOException {
    List<String> names = TargetColumn.names(TargetColumn.match(spec.keys(), columns));
    String rows =
        "%1$s where (%2$s) in (select %2$s from %3$s)"
            .formatted(session.quote(table), session.quote(names, ", "), session.quote(name));
    policy.beforeMove(session, TargetColumn.find(columns, spec.column()).orElseThrow(), rows);
    if (session.product() != Product.MYSQL) {
      return session.change("delete from " + rows);
    }
    // The column's collation may take two keys of the source as equal.
    String matches =
        names.stream()
            .map(session::quote)
            .map("t.%1$s = s.%1$s and cast(t.%1$s as binary) = cast(s.%1$s as binary)"::formatted)
            .collect(Collectors.joining(" and "));
    return session.change(
        "delete t from %s t join %s s on %s"
            .formatted(session.quote(table), session.quote(name), matches));
  }
}
