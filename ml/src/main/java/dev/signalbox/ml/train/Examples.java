package dev.signalbox.ml.train;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.extended.ExtendedException;
import java.lang.foreign.MemorySegment;
import java.sql.SQLException;
import java.util.Arrays;

/** The rows of a training or validation query, and how they become features and labels. */
record Examples(Spool rows, int labelPosition, FeatureMapping features, Label label) {
  /**
   * Writes the features of the labeled rows in row-major order, and then frees the rows.
   *
   * @param into has room for all rows
   * @return the labels of the rows that it wrote
   */
  float[] drain(MemorySegment into, Cancellation cancellation) throws SQLException {
    FeatureMapping.Encoder encoder = features.bind(rows.columns());
    long rowBytes = (long) features.width() * Float.BYTES;
    float[] labels = new float[Math.toIntExact(rows.rows())];
    int count = 0;
    for (int index = 0; index < rows.batches(); index++) {
      Batch whole = rows.batch(index);
      for (int from = 0; from < whole.rows(); from += features.batchRows()) {
        Select.checkCancelled(cancellation);
        Batch batch = whole.slice(from, Math.min(whole.rows(), from + features.batchRows()));
        float[] targets = label.encode(batch, labelPosition);
        Matrix matrix = encoder.encode(batch);
        int labeled = removeUnlabeled(matrix, targets);
        MemorySegment.copy(
            MemorySegment.ofArray(matrix.values()), 0, into, count * rowBytes, labeled * rowBytes);
        System.arraycopy(targets, 0, labels, count, labeled);
        count += labeled;
      }
    }
    rows.close();
    if (count == 0) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the label \"%s\" is NULL in every row. Select rows that have a label."
              .formatted(label.column()));
    }
    return count == labels.length ? labels : Arrays.copyOf(labels, count);
  }

  /** Moves the labeled rows to the front, and returns their number. */
  private static int removeUnlabeled(Matrix matrix, float[] labels) {
    int width = matrix.columns();
    int count = 0;
    for (int row = 0; row < labels.length; row++) {
      if (Float.isNaN(labels[row])) {
        continue;
      }
      if (count < row) {
        labels[count] = labels[row];
        System.arraycopy(matrix.values(), row * width, matrix.values(), count * width, width);
      }
      count++;
    }
    return count;
  }
}
