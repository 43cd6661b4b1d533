package dev.signalbox.sql.database;

import dev.signalbox.core.output.Value;
import dev.signalbox.sql.database.Database.ColumnReader;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Reads a DuckDB result by columns, in the chunks that the driver fetches. The driver's public
 * chunk API supports only some types, so this class reads the fields of its result set.
 */
public final class DuckDbChunks {
  private static final Field CHUNK = field("DuckDBResultSet", "currentChunk");
  private static final Field POSITION = field("DuckDBResultSet", "chunkIdx");
  private static final Field LENGTH = field("DuckDBVector", "length");
  private static final Field NULLS = field("DuckDBVector", "nullmask");
  private static final Field DATA = field("DuckDBVector", "constlen_data");

  private final Rows rows;
  private final ResultSet result;
  private final List<ColumnReader> readers;
  private Object[] vectors = {};
  private int length;

  DuckDbChunks(Rows rows, ResultSet result, List<ColumnReader> readers) {
    this.rows = rows;
    this.result = result;
    this.readers = readers;
  }

  /** Empty for other databases. No row may have been read yet. */
  public static Optional<DuckDbChunks> of(Rows rows) {
    return rows instanceof JdbcRows jdbc ? jdbc.chunks() : Optional.empty();
  }

  /** Moves to the next chunk, and returns its number of rows: 0 after the last one. */
  public int next() throws SQLException {
    moveTo(length);
    if (!rows.next()) {
      return 0;
    }
    vectors = (Object[]) get(CHUNK, result);
    length = (Integer) get(LENGTH, vectors[0]);
    return length;
  }

  /** The values of a fixed-width column, counted from 0. Valid until {@link #next}. */
  public ByteBuffer data(int column) {
    return ((ByteBuffer) get(DATA, vectors[column])).duplicate().order(ByteOrder.nativeOrder());
  }

  /** Which rows of a column are NULL. */
  public boolean[] nulls(int column) {
    return (boolean[]) get(NULLS, vectors[column]);
  }

  /** The values of a column of any type. */
  public Value[] values(int column) throws SQLException {
    Value[] values = new Value[length];
    for (int row = 0; row < length; row++) {
      moveTo(row + 1);
      values[row] = readers.get(column).read(result, column + 1);
    }
    return values;
  }

  /** The driver counts the rows of a chunk from 1. */
  private void moveTo(int position) {
    try {
      POSITION.setInt(result, position);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object get(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Field field(String type, String name) {
    try {
      Field field = Class.forName("org.duckdb." + type).getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("unsupported version of the DuckDB driver", e);
    }
  }
}
