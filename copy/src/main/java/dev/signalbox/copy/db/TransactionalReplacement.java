package dev.signalbox.copy.db;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** Replaces a table in one transaction, on the databases that can roll DDL back. */
public final class TransactionalReplacement implements Replacement {
  private static final String SAVEPOINT = "savepoint signalbox_replace";

  private final Session session;
  private final TableName target;
  private final TableName staging;
  private boolean nested;
  private boolean open;

  public TransactionalReplacement(Session session, TableName target) {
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
    nested = session.database().inTransaction();
    if (!nested) {
      session.control(
          switch (session.product()) {
            // Take the write lock at once. A default SQLite transaction that reads first would fail
            // instead of waiting for another writer.
            case SQLITE -> "begin immediate";
            // Use READ COMMITTED, so that after waiting for the table's lock, catalog queries see
            // the previous writer's changes.
            case POSTGRES -> "begin isolation level read committed";
            case DUCKDB, MYSQL, OTHER -> "begin";
          });
    } else if (session.product() != Product.DUCKDB) {
      session.control(SAVEPOINT);
    }
    open = true;
    lock(staging.table());
  }

  /** Locks only on PostgreSQL, because DuckDB and SQLite allow only one writer at a time. */
  public void lock(String name) throws SQLException {
    if (session.product() == Product.POSTGRES) {
      long key =
          UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
      session.execute("select pg_catalog.pg_advisory_xact_lock(" + key + ")");
    }
  }

  @Override
  public void createSchema() throws SQLException {
    // Concurrent CREATE SCHEMA IF NOT EXISTS statements fail on PostgreSQL.
    lock(target.schema());
    session.execute("create schema if not exists " + session.quote(target.qualifier(), "."));
  }

  @Override
  public void commit() throws SQLException {
    session.checkCancelled();
    if (session.product() == Product.POSTGRES) {
      swapInPostgres();
    } else if (session.product() == Product.SQLITE) {
      swapInSqlite();
    } else {
      // Use control(), which ignores cancellation. DuckDB has no savepoints, so stopping between
      // DROP and RENAME could lose the table.
      session.control(drop());
      session.control(rename());
    }
    if (!nested) {
      session.control("commit");
    } else if (session.product() != Product.DUCKDB) {
      session.control("release " + SAVEPOINT);
    }
  }

  /** Keeps the table if possible: PostgreSQL ties views and grants to it, not to its name. */
  private void swapInPostgres() throws SQLException {
    Catalog catalog = new Catalog(session);
    String column = "attname || ' ' || pg_catalog.format_type(atttypid, atttypmod)";
    List<String> before = catalog.postgresColumns(column, target);
    if (before.equals(catalog.postgresColumns(column, staging))) {
      session.execute("truncate " + session.quote(target));
      session.execute(
          "insert into " + session.quote(target) + " select * from " + session.quote(staging));
      session.execute("drop table " + session.quote(staging));
      return;
    }
    if (!before.isEmpty()) {
      dropInPostgres();
    }
    session.execute(rename());
  }

  private void dropInPostgres() throws SQLException {
    String name = String.join(".", target.parts());
    try {
      session.execute(drop());
    } catch (SQLException e) {
      if (!"2BP01".equals(e.getSQLState())) {
        throw e;
      }
      throw new ExtendedException(
          ErrorCode.MODEL_TARGET_CONFLICT,
          ("\"%s\" would get different columns, but a view or another object depends on it. Drop"
                  + " that object first, or use another name.")
              .formatted(name));
    }
    session.log("The columns of " + name + " changed, so its grants and indexes were dropped.");
  }

  /** Without legacy_alter_table, RENAME fails if a view refers to the dropped table. */
  private void swapInSqlite() throws SQLException {
    boolean legacy = session.string("pragma legacy_alter_table").equals("1");
    session.control("pragma legacy_alter_table = 1");
    try {
      session.control(drop());
      session.control(rename());
    } finally {
      session.control("pragma legacy_alter_table = " + (legacy ? 1 : 0));
    }
  }

  private String drop() {
    return "drop table if exists " + session.quote(target);
  }

  private String rename() {
    return "alter table " + session.quote(staging) + " rename to " + session.quote(target.table());
  }

  @Override
  public void abort(Throwable failure) {
    if (!open) {
      return;
    }
    if (!nested) {
      session.undo("rollback", failure);
    } else if (session.product() == Product.DUCKDB) {
      session.undo("drop table if exists " + session.quote(staging), failure);
    } else {
      session.undo("rollback to " + SAVEPOINT, failure);
      session.undo("release " + SAVEPOINT, failure);
    }
  }
}
