package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.LabelDerivation;
import dev.signalbox.ml.model.Model;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Trains one family of estimators. */
interface Trainer {
  /**
   * A trained model.
   *
   * @param rows how many training rows had a label
   */
  record Result(String objective, long rows, Map<String, Double> metrics, byte[] parameters) {}

  /** Chooses between classification and regression for a new model. */
  Label label(LabelDerivation values);

  /** The memory that training needs in addition to the rows as they were read. */
  MemoryBudget.Need need(long rows, int width, int outputs);

  /**
   * Trains a model, and frees the rows.
   *
   * @param earlier the model to continue from
   */
  Result train(Examples training, @Nullable Examples validation, @Nullable Model earlier)
      throws SQLException;
}
