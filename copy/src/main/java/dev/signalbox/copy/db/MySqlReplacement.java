package dev.signalbox.copy.db;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces a table with one atomic RENAME TABLE, because MySQL cannot roll DDL back.
 *
 * <p>A writer holds a named lock for as long as its staging table exists. The server releases the
 * lock of a killed writer, which tells the next one that it may drop the table.
 */
final class MySqlReplacement implements Replacement {
  private static final String OLD = "_old";
  private static final Pattern STAGING =
      Pattern.compile("(" + STAGING_PREFIX + "[0-9a-f]{32})(" + OLD + ")?");

  private final Session session;
  private final TableName target;
  private final TableName staging;
  private boolean locked;

  MySqlReplacement(Session session, TableName target) {
    this.session = session;
    this.target = target;
    this.staging = Replacement.staging(target);
  }

  @Override
  public TableName stagingTable() {
    return staging;
  }

  @Override
  public void begin() throws SQLException {
    if (session.database().inTransaction()
        || session.string("select @@autocommit + 0").equals("0")) {
      throw new ExtendedException(
          ErrorCode.MODEL_IN_TRANSACTION,
          "this statement creates a table, so MySQL would commit the open"
              + " transaction. Run it after COMMIT, with autocommit on.");
    }
    while (!locked) {
      session.checkCancelled();
      locked = lock(staging.table(), 1);
    }
    dropAbandonedTables();
  }

  private void dropAbandonedTables() throws SQLException {
    String query =
        "select table_name from information_schema.tables"
            + " where table_schema = ? and table_name like ?";
    for (String table : session.strings(query, List.of(target.schema(), STAGING_PREFIX + "%"))) {
      Matcher name = STAGING.matcher(table);
      if (name.matches() && lock(name.group(1), 0)) {
        try {
          session.execute(drop(target.sibling(table)));
        } finally {
          unlock(name.group(1));
        }
      }
    }
  }

  private boolean lock(String name, int timeoutSeconds) throws SQLException {
    return session.string("select get_lock(?, " + timeoutSeconds + ")", name).equals("1");
  }

  private void unlock(String name) throws SQLException {
    session.string("select release_lock(?)", name);
  }

  @Override
  public void createSchema() throws SQLException {
    session.execute("create database if not exists " + session.quote(target.schema()));
  }

  @Override
  public void commit() throws SQLException {
    TableName old = target.sibling(staging.table() + OLD);
    boolean exists = !new Catalog(session).columns(target).isEmpty();
    session.execute(
        "rename table "
            + (exists ? session.quote(target) + " to " + session.quote(old) + ", " : "")
            + (session.quote(staging) + " to " + session.quote(target)));
    try {
      session.control(drop(old));
    } catch (SQLException e) {
      // Only warn, because the target has already been replaced.
      session.log(
          WarningCode.COPY_CLEANUP.prefix()
              + "cannot drop the previous table "
              + old.table()
              + ": "
              + e.getMessage());
    }
    unlock(staging.table());
    locked = false;
  }

  @Override
  public void abort(Throwable failure) {
    if (locked) {
      session.undo(drop(staging), failure);
      try {
        unlock(staging.table());
      } catch (SQLException e) {
        failure.addSuppressed(e);
      }
    }
  }

  private String drop(TableName table) {
    return "drop table if exists " + session.quote(table);
  }
}
