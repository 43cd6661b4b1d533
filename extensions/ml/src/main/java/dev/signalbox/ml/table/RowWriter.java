package dev.signalbox.ml.table;

import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Takes the rows of a new table, and writes them in batches. */
public interface RowWriter {
  /** Adds a row: a Boolean, Number, String or null for each column, according to its type. */
  void add(@Nullable Object... row) throws SQLException;

  /** Produces all rows. It must not read a result on the same connection while it adds rows. */
  @FunctionalInterface
  interface Source {
    void writeTo(RowWriter rows) throws SQLException, IOException;
  }
}
