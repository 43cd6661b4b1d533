package dev.signalbox.ml.read;

import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.ColumnView;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.DuckDbChunks;
import dev.signalbox.sql.database.Rows;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A result that is read forward once, in batches of at most 4,096 rows. */
public final class Batches {
  /** Matches the size of DuckDB's batches, so that they need not be split by copying. */
  private static final int ROWS_MAX = 4096;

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

  public Batches(Rows rows, @Nullable DuckDbChunks chunks, Cancellation cancellation) {
    this.rows = rows;
    this.chunks = chunks;
    this.cancellation = cancellation;
  }

  public List<Column> columns() {
    return rows.columns();
  }

  /** Lowers the row limit of later batches, to bound the memory of a caller that widens rows. */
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
    ColumnBatch batch = from.next();
    ended = batch == null;
    return batch == null
        ? new Batch(0, List.of())
        : new Batch(batch.rows(), batch.columns().stream().map(Batches::read).toList());
  }

  private static ColumnData read(ColumnView column) {
    int length = column.length();
    ByteBuffer data = column.buffers().getLast();
    boolean[] nulls = new boolean[length];
    for (int row = column.nulls() == 0 ? length : 0; row < length; row++) {
      nulls[row] = column.isNull(row);
    }
    return switch (column.type().id()) {
      case DOUBLE -> {
        double[] values = new double[length];
        data.asDoubleBuffer().get(values);
        yield new ColumnData.Doubles(values, nulls);
      }
      case FLOAT -> {
        float[] values = new float[length];
        data.asFloatBuffer().get(values);
        yield new ColumnData.Floats(values, nulls);
      }
      case BIGINT -> {
        long[] values = new long[length];
        data.asLongBuffer().get(values);
        yield new ColumnData.Longs(values, nulls);
      }
      case INTEGER ->
          new ColumnData.Longs(
              IntStream.range(0, length).mapToLong(data.asIntBuffer()::get).toArray(), nulls);
      default ->
          new ColumnData.Values(
              IntStream.range(0, length).mapToObj(column::value).toArray(Value[]::new));
    };
  }
}
