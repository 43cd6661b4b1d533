package dev.signalbox.copy.db;

import java.sql.SQLException;
import java.util.UUID;

/**
 * Replaces a table on Trino or Spark with two renames. These engines have neither transactions nor
 * locks, so a writer creates an empty table as its lock. The name of that table's column says when
 * the lock expires.
 */
final class WarehouseReplacement implements Replacement {
  private static final long LOCK_MS = 600_000;
  private static final long POLL_MS = 1_000;
  private static final int UNEXPLAINED_FAILURES_MAX = 3;

  private final Session session;
  private final Warehouse warehouse;
  private final TableName target;
  private final TableName staging;
  private final TableName previous;
  private final TableName lock;
  private final String id = UUID.randomUUID().toString().replace("-", "");

  /** The column name in this writer's lock table; empty until it has tried to take the lock. */
  private String claim = "";

  WarehouseReplacement(Session session, TableName target) {
    this.session = session;
    this.warehouse = new Warehouse(session);
    this.target = target;
    // A table may be a directory, and Hadoop hides those that start with an underscore.
    String shared = Replacement.staging(target).table().substring(1);
    this.staging = target.sibling(STAGING_PREFIX.substring(1) + id);
    this.previous = target.sibling(shared + "_old");
    this.lock = target.sibling(shared + "_lock");
  }

  @Override
  public TableName stagingTable() {
    return staging;
  }

  /** Takes no lock yet, because filling a large table can take longer than a lock lasts. */
  @Override
  public void begin() {}

  @Override
  public void createSchema() throws SQLException {
    session.execute("create schema if not exists " + session.quote(target.qualifier(), "."));
  }

  /** Fails if the connector cannot rename tables. */
  @Override
  public void rehearse() throws SQLException {
    TableName renamed = staging.sibling(staging.table() + "_new");
    warehouse.rename(staging, renamed);
    session.control(drop(renamed));
  }

  @Override
  public void excludeWriters() throws SQLException {
    if (!claim.isEmpty()) {
      return;
    }
    acquire();
    if (warehouse.exists(previous)) {
      // An earlier writer was killed. Restore its backup, unless its new table is in place.
      if (warehouse.exists(target)) {
        session.execute(drop(previous));
      } else {
        warehouse.rename(previous, target);
      }
    }
  }

  private void acquire() throws SQLException {
    int unexplained = 0;
    for (boolean logged = false; ; logged = true) {
      claim = "until_" + (System.currentTimeMillis() + LOCK_MS) + "_" + id;
      try {
        session.execute("create table " + session.quote(lock) + " (" + claim + " bigint)");
        return;
      } catch (SQLException e) {
        session.checkCancelled();
        String holder = holder(e);
        unexplained = holder.isEmpty() ? unexplained + 1 : 0;
        if (unexplained == UNEXPLAINED_FAILURES_MAX) {
          throw e;
        }
        if (!holder.isEmpty()
            && Long.parseLong(holder.split("_", -1)[1]) < System.currentTimeMillis()) {
          session.execute(drop(lock));
        } else if (!logged) {
          session.log(
              "Waiting for another writer of "
                  + target.table()
                  + ". If there is none, drop the table "
                  + lock.table()
                  + ".");
        }
      }
      boolean _ = session.cancellation().await(POLL_MS);
    }
  }

  /**
   * Returns the lock table's column name, which has the expiry and the owner's id. Empty if there
   * is no lock, or it is dropped while being read.
   */
  private String holder(Throwable failure) {
    try {
      return warehouse.exists(lock) ? warehouse.firstColumn(lock) : "";
    } catch (SQLException e) {
      failure.addSuppressed(e);
      return "";
    }
  }

  @Override
  public void commit() throws SQLException {
    session.checkCancelled();
    boolean exists = warehouse.exists(target);
    SQLException lost =
        new SQLException(
            "the lock on " + target.table() + " has expired. Run the statement again.");
    if (!holder(lost).equals(claim)) {
      throw lost;
    }
    if (exists) {
      warehouse.rename(target, previous);
    }
    try {
      warehouse.rename(staging, target);
    } catch (SQLException e) {
      if (exists) {
        warehouse.rename(previous, target);
      }
      throw e;
    }
    session.control(drop(previous));
    session.control(drop(lock));
  }

  @Override
  public void abort(Throwable failure) {
    session.undo(drop(staging), failure);
    if (!claim.isEmpty() && holder(failure).equals(claim)) {
      session.undo(drop(lock), failure);
    }
  }

  private String drop(TableName table) {
    return "drop table if exists " + session.quote(table);
  }
}
