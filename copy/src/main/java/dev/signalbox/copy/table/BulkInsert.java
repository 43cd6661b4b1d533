package dev.signalbox.copy.table;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Cells;
import dev.signalbox.copy.type.Conversion;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Inserts {@link Cells} by a database's bulk path, occupying the connection until closed. */
public interface BulkInsert extends AutoCloseable {
  static BulkInsert open(Session session, TableName table, List<TargetColumn> columns)
      throws SQLException {
    return switch (session.product()) {
      case DUCKDB -> new DuckDbInsert(session, table, columns);
      case POSTGRES -> new PostgresInsert(session, table, columns);
      case SQLITE, MYSQL, OTHER -> new ValuesInsert(session, table, columns);
    };
  }

  /** Adds a row, with one cell for each column. */
  void add(@Nullable Object[] row) throws SQLException;

  /** Sends the last rows, and waits until the database has accepted all. */
  void finish() throws SQLException;

  /** Releases the connection. Without {@link #finish}, the transaction must be rolled back. */
  @Override
  void close() throws SQLException;

  /** Converts and inserts all rows. A value that does not fit causes an error with its position. */
  static void copy(RowSource rows, boolean again, Conversion conversion, BulkInsert insert)
      throws SQLException, IOException {
    long[] count = {0};
    try (insert) {
      rows.read(
          conversion.targets(),
          again,
          row -> {
            count[0]++;
            insert.add(conversion.of(row));
          });
      insert.finish();
    } catch (Conversion.UnfitValueException e) {
      throw CopyErrors.unfit(rows.place(count[0]) + ", " + e.getMessage() + ". " + rows.advice());
    }
  }
}
