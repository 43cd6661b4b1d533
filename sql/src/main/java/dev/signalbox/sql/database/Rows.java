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

  /** The values of the current row. */
  List<Value> values() throws SQLException;

  /** The same, but a timestamp that SQLite stores as text keeps its spelling, which it compares. */
  default List<Value> storedValues() throws SQLException {
    return values();
  }

  /**
   * Gives each vector its value of the current row, if that is faster than {@link #values}. After
   * false, the row must be discarded.
   */
  default boolean appendTo(BatchBuilder batch) {
    return false;
  }
}
