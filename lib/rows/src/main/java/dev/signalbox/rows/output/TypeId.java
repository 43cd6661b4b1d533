package dev.signalbox.rows.output;

/**
 * The kind of a {@link ColumnType}. The names are those in its text, and column batches store the
 * ordinals.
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
  /** Its values are {@link Value.Array}s. */
  LIST,
  /** Its values are JSON objects, or arrays if the fields have no names. */
  STRUCT,
  /** Its values are JSON objects, with the text of each key. */
  MAP,
  /** Each value has its own type, as in SQLite. */
  ANY,
  /** A type that the model lacks. Its values are the database's text. */
  OTHER
}
