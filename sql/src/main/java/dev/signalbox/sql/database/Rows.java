package dev.signalbox.sql.database;

import dev.signalbox.rows.column.BatchBuilder;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import java.sql.SQLException;
import java.util.List;

/** One result of a statement, read forward once. */
public interface Rows {
  List<Column> columns();

  /** Moves to the next row; false after the last one. */
  boolean next() throws SQLException;

  List<Value> values() throws SQLException;

  /** Like {@link #values}, but keeps SQLite's timestamps verbatim, as it compares their text. */
  default List<Value> storedValues() throws SQLException {
    return values();
  }

  /**
   * Appends the current row to the batch, if that is faster than {@link #values}. If it returns
   * false, the caller must discard the partly appended row.
   */
  default boolean appendTo(BatchBuilder batch) {
    return false;
  }
}
