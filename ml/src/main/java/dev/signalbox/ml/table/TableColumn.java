package dev.signalbox.ml.table;

import dev.signalbox.sql.split.Dialect;

/** A column of a new table. Its name is used exactly as given. */
public record TableColumn(String name, Type type) {
  /** The types that every supported database has. */
  public enum Type {
    BOOLEAN,
    BIGINT,
    /** MySQL and SQLite store NaN as NULL, and MySQL also infinity. */
    DOUBLE,
    /** ASCII text of at most 64 characters, which can be part of a key. */
    KEY,
    TEXT;

    String sql(Dialect dialect) {
      boolean mysql = dialect == Dialect.MYSQL || dialect == Dialect.MARIADB;
      return switch (this) {
        case BOOLEAN, BIGINT -> name();
        case DOUBLE -> dialect == Dialect.POSTGRES ? "DOUBLE PRECISION" : "DOUBLE";
        case KEY -> "VARCHAR(64)";
        case TEXT -> mysql ? "LONGTEXT CHARACTER SET utf8mb4" : "TEXT";
      };
    }
  }
}
