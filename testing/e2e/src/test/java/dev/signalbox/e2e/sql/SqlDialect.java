package dev.signalbox.e2e.sql;

import java.util.HexFormat;

/** Formats SQL literals for each database. */
enum SqlDialect {
  DUCKDB(2_000),
  SQLITE(2_000),
  POSTGRES(1_600),
  MARIADB(2_000);

  /** The maximum number of columns in a result. */
  final int columnsMax;

  SqlDialect(int columnsMax) {
    this.columnsMax = columnsMax;
  }

  String integer(long value) {
    String type = this == MARIADB ? "signed" : this == SQLITE ? "integer" : "bigint";
    return "cast('" + value + "' as " + type + ")";
  }

  String text(String value) {
    String quoted = "'" + value.replace("'", "''") + "'";
    return this == POSTGRES ? quoted + "::text" : quoted;
  }

  String repeated(String part, int times) {
    return this == SQLITE
        ? "replace(hex(zeroblob(" + times + ")), '00', " + text(part) + ")"
        : "repeat(" + text(part) + ", " + times + ")";
  }

  String bytes(byte[] value) {
    HexFormat hex = HexFormat.of();
    return switch (this) {
      case DUCKDB -> "'" + hex.withPrefix("\\x").formatHex(value) + "'::blob";
      case POSTGRES -> "'\\x" + hex.formatHex(value) + "'::bytea";
      case SQLITE, MARIADB -> "x'" + hex.formatHex(value) + "'";
    };
  }

  boolean hasDecimalsAndDates() {
    return this != SQLITE;
  }

  boolean hasBooleansAndArrays() {
    return this == DUCKDB || this == POSTGRES;
  }

  String array(long first, long last) {
    String values = "[" + first + ", null, " + last + "]";
    return this == POSTGRES ? "array" + values : values;
  }
}
