package dev.signalbox.ml.feature;

import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.ColumnData;
import java.util.Map;
import java.util.Objects;

/** A batch whose columns have been matched by name. */
record Input(Batch batch, Map<String, Integer> positions, UnseenValues unseen) {
  int rows() {
    return batch.rows();
  }

  ColumnData column(String name) {
    return batch.columns().get(Objects.requireNonNull(positions.get(name)));
  }
}
