package dev.signalbox.rows.column;

import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.ColumnType;
import java.util.Arrays;
import java.util.List;

/**
 * Collects rows in a column batch. For each row, append one value to every vector, then call {@link
 * #endRow} or {@link #discardRow}.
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

  /** An upper bound on the size of the buffers, including an unfinished row. */
  public long bytes() {
    long bytes = 0;
    for (Vector vector : vectors) {
      bytes += vector.bytes();
    }
    return bytes;
  }

  /**
   * Returns the collected rows and starts a new batch. The result shares the builder's buffers, so
   * it is valid only until the next value is appended.
   */
  public ColumnBatch take() {
    ColumnBatch batch = new ColumnBatch(rows, Arrays.stream(vectors).map(Vector::view).toList());
    rows = 0;
    discardRow();
    return batch;
  }
}
