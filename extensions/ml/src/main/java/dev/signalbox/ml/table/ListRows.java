package dev.signalbox.ml.table;

import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Rows;
import java.util.List;

/** A small result that is already in memory. */
public final class ListRows implements Rows {
  private final List<Column> columns;
  private final List<List<Value>> rows;
  private int position = -1;

  public ListRows(List<Column> columns, List<List<Value>> rows) {
    this.columns = columns;
    this.rows = rows;
  }

  @Override
  public List<Column> columns() {
    return columns;
  }

  @Override
  public boolean next() {
    return ++position < rows.size();
  }

  @Override
  public List<Value> values() {
    return rows.get(position);
  }
}
