package dev.signalbox.rows.column;

import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.ColumnType;
import java.util.Arrays;
import java.util.List;

/**
 * Collects rows in a column batch. Each vector takes one value, and then the row is ended or
 * discarded.
 */
public final class BatchBuilder {
  private final Vector[] vectors;
  private int rows;

  public BatchBuilder(List<ColumnType> types) {
    vectors = types.stream().map(Vector::new).toArray(Vector[]::new);
  }

  public Vector vector(int column) {
    return vectors[column];
  }

  public int rows() {
    return rows;
  }

  public void endRow() {
    rows++;
  }

  public void discardRow() {
    for (Vector vector : vectors) {
      vector.truncate(rows);
    }
  }

  /** At least the size of the buffers, including a row that has not ended. */
  public long bytes() {
    long bytes = 0;
    for (Vector vector : vectors) {
      bytes += vector.bytes();
    }
    return bytes;
  }

  /** Returns the rows, and starts a new batch, whose first value invalidates them. */
  public ColumnBatch take() {
    ColumnBatch batch = new ColumnBatch(rows, Arrays.stream(vectors).map(Vector::view).toList());
    rows = 0;
    discardRow();
    return batch;
  }
}
