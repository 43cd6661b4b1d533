package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Conversion;
import dev.signalbox.copy.type.SourceColumn;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** Creates a table for a fully read source, in the caller's transaction or database. */
public final class NewTable {
  private NewTable() {}

  public static List<String> definitions(Session session, RowSource rows) {
    return rows.columns(session.product(), false).stream()
        .map(column -> session.quote(column.name()) + " " + column.declare(session, false))
        .toList();
  }

  /** Fills a table whose columns match the rows, and logs any column that loses its type. */
  public static void fill(Session session, TableName table, RowSource rows)
      throws SQLException, IOException {
    List<SourceColumn> sources = rows.columns(session.product(), false);
    List<TargetColumn> columns = TargetColumn.of(session, table);
    Conversion conversion = new Conversion(session, sources, columns);
    BulkInsert.copy(rows, false, conversion, BulkInsert.open(session, table, columns));
    conversion.notes(sources).forEach(session::log);
  }
}
