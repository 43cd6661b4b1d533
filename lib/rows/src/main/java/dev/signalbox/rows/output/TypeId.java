package dev.signalbox.rows.output;

/**
 * The kind of a {@link ColumnType}. The constants' names appear in a type's text form, and column
 * batches store their ordinals.
 */
public enum TypeId {
  BOOLEAN,
  TINYINT,
  SMALLINT,
  INTEGER,
  BIGINT,
  UTINYINT,
  USMALLINT,
  UINTEGER,
  UBIGINT,
  FLOAT,
  DOUBLE,
  DECIMAL,
  VARCHAR,
  BLOB,
  DATE,
  TIME,
  TIME_NS,
  TIMETZ,
  TIMESTAMP,
  TIMESTAMP_NS,
  TIMESTAMPTZ,
  INTERVAL,
  UUID,
  JSON,
  /** Values are {@link Value.Array}s. */
  LIST,
  /** Values are JSON objects, or arrays if the fields have no names. */
  STRUCT,
  /** Values are JSON objects, with each key converted to text. */
  MAP,
  /** Each value has its own type, as in SQLite. */
  ANY,
  /** A type with no logical equivalent. Its values are the database's own text form. */
  OTHER
}
