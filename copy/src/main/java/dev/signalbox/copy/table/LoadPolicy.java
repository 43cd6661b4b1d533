package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.RunWindow;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.rows.sql.CopyOrder;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** What a task adds to the writing of its rows. */
public interface LoadPolicy {
  CopyOrder order();

  RunWindow window();

  /** The window in the terms of a column that is filled from this source. */
  RunWindow window(SourceColumn source, TargetColumn column);

  /**
   * Keys of the source, which the table must have after a merge.
   *
   * @param all whether the source has no others, so that the table's other rows are removed
   */
  record SourceKeys(RowSource rows, boolean all) {}

  Optional<SourceKeys> sourceKeys();

  /**
   * The rows of a merge into an existing table.
   *
   * @param deleted what follows FROM in a query for the rows that are removed; empty for none
   */
  record Merged(
      TableName table,
      List<TargetColumn> existing,
      TableName staging,
      List<TargetColumn> staged,
      String deleted) {}

  /** Runs while the table still has its old rows. */
  void beforeMerge(Session session, Merged rows) throws SQLException, IOException;

  /** The same for a replace, and for any load of files. It may run more than once. */
  void beforeReplace(Session session, TableName table) throws SQLException, IOException;

  /** Runs before a window's load removes {@code rows}, which follow FROM, from other windows. */
  void beforeMove(Session session, TargetColumn column, String rows)
      throws SQLException, IOException;

  /**
   * Runs when all rows are written, and before they become visible. An exception undoes the load.
   *
   * @param content a query for the table's future rows, unless the connection already shows them
   * @param complete false if the table was missing, or lacks some of the {@link #sourceKeys}
   */
  void verify(Session session, TableName table, Optional<String> content, boolean complete)
      throws SQLException, IOException;

  /** Runs in the transaction that publishes the rows or, if there is none, just after that. */
  void record(Session session, TableName table) throws SQLException, IOException;
}
