package dev.signalbox.ml.train;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.RowProperty;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.extended.ExtendedException;
import java.lang.foreign.MemorySegment;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The rows of a training or validation query, and how they become features and labels. */
record Examples(Spool rows, int labelPosition, FeatureMapping features, Label label) {
  /** Encodes the rows that have a label and a weight above 0, and then frees all rows. */
  void drain(
      EncodedRows into,
      @Nullable RowProperty weights,
      @Nullable Split split,
      Cancellation cancellation)
      throws SQLException {
    FeatureMapping.Encoder encoder = features.bind(rows.columns());
    for (int index = 0; index < rows.batches(); index++) {
      Batch whole = rows.batch(index);
      for (int from = 0; from < whole.rows(); from += features.batchRows()) {
        Select.checkCancelled(cancellation);
        Batch batch = whole.slice(from, Math.min(whole.rows(), from + features.batchRows()));
        float[] targets = label.encode(batch, labelPosition);
        Matrix matrix = encoder.encode(batch);
        MemorySegment values = MemorySegment.ofArray(matrix.values());
        for (int row = 0; row < targets.length; row++) {
          float weight =
              Float.isNaN(targets[row]) ? 0 : weights == null ? 1 : weights.weight(batch, row);
          if (weight > 0) {
            into.add(values, row, targets[row], weight);
            if (split != null) {
              split.add(batch, matrix, row, targets[row], weight);
            }
          }
        }
      }
    }
    rows.close();
    if (into.count() == 0 && weights != null) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "no row has both a label and a weight above 0 in \"" + weights.column() + "\".");
    }
    if (into.count() == 0) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the label \"%s\" is NULL in every row. Select rows that have a label."
              .formatted(label.column()));
    }
  }
}
