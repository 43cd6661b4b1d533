package dev.signalbox.sql.child;

import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/**
 * Exchanges rows, as CSV files, with the container that a {@code SELECT … TO RUN image} statement
 * starts. Implemented in the {@code ml} extension, which has the code for writing tables.
 */
public interface TableFiles {
  /** Writes the selected rows, and returns their number. */
  long exportRows(ExtendedStatement.Run statement, Path file, ExtendedSql.Context context)
      throws SQLException, IOException;

  /** Replaces each table of the INTO clause with its CSV file, and returns the row count. */
  long importTables(ExtendedStatement.Run statement, List<Path> files, ExtendedSql.Context context)
      throws SQLException, IOException;
}
