package dev.signalbox.ml.read;

import dev.signalbox.core.output.Frame.Column;
import dev.signalbox.core.output.Value;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.DuckDbChunks;
import dev.signalbox.sql.database.Rows;
import java.nio.IntBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A result that is read forward once, in batches of at most 2,048 rows. */
public final class Batches {
  private static final int ROWS_MAX = 2048;

  /** A batch of long values ends early, at about this size. */
  private static final long BYTES_MAX = 16 << 20;

  private final Rows rows;
  private final @Nullable DuckDbChunks chunks;
  private final Cancellation cancellation;
  private int rowsMax = ROWS_MAX;
  private Batch fetched = new Batch(0, List.of());
  private int position;
  private long count;
  private boolean ended;

  Batches(Rows rows, Cancellation cancellation) {
    this.rows = rows;
    this.chunks = DuckDbChunks.of(rows).orElse(null);
    this.cancellation = cancellation;
  }

  public List<Column> columns() {
    return rows.columns();
  }

  /** Makes later batches smaller, for a reader that expands each row. */
  public void limitRows(int limit) {
    rowsMax = Math.clamp(limit, 1, rowsMax);
  }

  /** How many rows have been returned. */
  public long count() {
    return count;
  }

  /**
   * The next batch, which is never empty, or null after the last one.
   *
   * @throws SQLException also if the statement is cancelled
   */
  public @Nullable Batch next() throws SQLException {
    Select.checkCancelled(cancellation);
    if (position == fetched.rows() && !ended) {
      fetched = chunks == null ? fetchRows() : fetchChunk(chunks);
      position = 0;
    }
    int from = position;
    position = Math.min(fetched.rows(), from + rowsMax);
    count += position - from;
    return from == position ? null : fetched.slice(from, position);
  }

  private Batch fetchRows() throws SQLException {
    List<List<Value>> read = new ArrayList<>();
    long bytes = 0;
    while (read.size() < rowsMax && bytes < BYTES_MAX) {
      if (!rows.next()) {
        ended = true;
        break;
      }
      List<Value> row = rows.values();
      for (Value value : row) {
        bytes += Spool.heapBytes(value);
      }
      read.add(row);
    }
    List<ColumnData> columns = new ArrayList<>();
    for (int column = 0; column < columns().size(); column++) {
      Value[] values = new Value[read.size()];
      for (int row = 0; row < values.length; row++) {
        values[row] = read.get(row).get(column);
      }
      columns.add(new ColumnData.Values(values));
    }
    return new Batch(read.size(), columns);
  }

  private Batch fetchChunk(DuckDbChunks from) throws SQLException {
    int length = from.next();
    ended = length == 0;
    List<ColumnData> columns = new ArrayList<>();
    for (int column = 0; !ended && column < columns().size(); column++) {
      columns.add(read(from, column, length));
    }
    return new Batch(length, columns);
  }

  private ColumnData read(DuckDbChunks from, int column, int length) throws SQLException {
    return switch (columns().get(column).type()) {
      case "DOUBLE" -> {
        double[] values = new double[length];
        from.data(column).asDoubleBuffer().get(values);
        yield new ColumnData.Doubles(values, from.nulls(column));
      }
      case "FLOAT" -> {
        float[] values = new float[length];
        from.data(column).asFloatBuffer().get(values);
        yield new ColumnData.Floats(values, from.nulls(column));
      }
      case "BIGINT" -> {
        long[] values = new long[length];
        from.data(column).asLongBuffer().get(values);
        yield new ColumnData.Longs(values, from.nulls(column));
      }
      case "INTEGER" -> {
        long[] values = new long[length];
        IntBuffer data = from.data(column).asIntBuffer();
        for (int row = 0; row < length; row++) {
          values[row] = data.get(row);
        }
        yield new ColumnData.Longs(values, from.nulls(column));
      }
      default -> new ColumnData.Values(from.values(column));
    };
  }
}
