package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Indexes the keys of a merge's staging table. MySQL and MariaDB run an UPDATE with a join as a
 * nested loop. If outdated statistics make the target look small, they choose it as the outer
 * table, and would scan all staged rows for each of its rows.
 */
final class MySqlMergeIndex {
  /** InnoDB limits an index key to 3,072 bytes, and a character takes up to four. */
  private static final int KEY_CHARACTERS = 750;

  /** The longest index prefix of a text or binary column; no row for other types. */
  private static final String PREFIX_LIMIT =
      """
      select if(data_type = 'tinytext', 63, character_maximum_length)
      from information_schema.columns
      where table_schema = ? and table_name = ? and column_name = ?
        and data_type regexp 'char|text|binary|blob'
      """;

  private MySqlMergeIndex() {}

  /** Call this before the transaction begins, because ALTER TABLE commits. */
  static void create(Session session, TableName target, TableName staging, List<String> keys)
      throws SQLException {
    List<String> parts = new ArrayList<>();
    for (String key : keys) {
      List<String> limit =
          session.strings(PREFIX_LIMIT, List.of(target.schema(), target.table(), key));
      String prefix =
          limit.isEmpty()
              ? ""
              : "("
                  + Math.min(Long.parseLong(limit.getFirst()), KEY_CHARACTERS / keys.size())
                  + ")";
      parts.add(session.quote(key) + prefix);
    }
    try {
      session.execute(
          "alter table "
              + session.quote(staging)
              + " add index ("
              + String.join(", ", parts)
              + ")");
    } catch (SQLException e) {
      // Some keys cannot be indexed, such as JSON. The result does not depend on the index.
      session.checkCancelled();
      session.log("The merge may be slow, because its keys cannot be indexed: " + e.getMessage());
    }
  }
}
