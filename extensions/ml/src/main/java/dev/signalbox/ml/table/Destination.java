package dev.signalbox.ml.table;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a statement's small result goes: the INTO table, or else the program's output. */
public final class Destination {
  private final ExtendedSql.Context context;
  private final @Nullable Name table;

  /** Fails if the table cannot be written, so call this before a long computation. */
  public Destination(ExtendedSql.Context context, @Nullable Name table)
      throws SQLException, IOException {
    this.context = context;
    this.table = table;
    if (table != null) {
      new Tables(context).check(table);
    }
  }

  /** Returns the number of rows. A table's column names are folded as unquoted identifiers. */
  public long write(List<TableColumn> columns, RowWriter.Source source)
      throws SQLException, IOException {
    if (table != null) {
      Tables tables = new Tables(context);
      return tables.replace(
          table,
          columns.stream()
              .map(each -> new TableColumn(tables.fold(each.name()), each.type()))
              .toList(),
          source);
    }
    List<List<Value>> rows = new ArrayList<>();
    source.writeTo(row -> rows.add(TableColumn.values(columns, row)));
    return context
        .results()
        .read(new ListRows(columns.stream().map(TableColumn::asResult).toList(), rows));
  }
}
