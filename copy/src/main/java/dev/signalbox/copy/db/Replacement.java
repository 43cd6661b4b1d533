package dev.signalbox.copy.db;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.SQLException;
import java.util.Locale;
import java.util.UUID;

/**
 * The steps that replace one table: {@link #begin}, fill the staging table, then {@link #commit} or
 * {@link #abort}. Until the commit, a failure or a kill leaves the target as it was.
 */
public sealed interface Replacement
    permits TransactionalReplacement, MySqlReplacement, WarehouseReplacement {
  String STAGING_PREFIX = "_signalbox_staging_";

  static Replacement of(Session session, TableName target) {
    return switch (session.product()) {
      case MYSQL -> new MySqlReplacement(session, target);
      case OTHER -> new WarehouseReplacement(session, target);
      case DUCKDB, SQLITE, POSTGRES -> new TransactionalReplacement(session, target);
    };
  }

  /** Waits for other writers of the target. If it fails, {@link #abort} must follow. */
  void begin() throws SQLException;

  void createSchema() throws SQLException;

  TableName stagingTable();

  /** Waits for other writers, if {@link #begin} has not. */
  default void excludeWriters() throws SQLException {}

  /** Checks in advance that the staging table can be committed. Call {@link #abort} afterwards. */
  default void rehearse() throws SQLException {}

  /** Gives the staging table the target's name. */
  void commit() throws SQLException;

  /** Discards the staging table. Errors are added to the failure as suppressed. */
  void abort(Throwable failure);

  /** The name is the same for all spellings of the target, so it can also name a lock. */
  static TableName staging(TableName target) {
    byte[] name = String.join(".", target.parts()).toLowerCase(Locale.ROOT).getBytes(UTF_8);
    return target.sibling(
        STAGING_PREFIX + UUID.nameUUIDFromBytes(name).toString().replace("-", ""));
  }
}
