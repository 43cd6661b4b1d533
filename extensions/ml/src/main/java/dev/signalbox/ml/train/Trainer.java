package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.LabelDerivation;
import dev.signalbox.ml.model.Model;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Trains one family of estimators. */
interface Trainer {
  /** A trained model. {@code rounds} counts its boosting rounds, and is 0 for a network. */
  record Result(String objective, int rounds, Map<String, Double> metrics, byte[] parameters) {
    Result withMetrics(Map<String, Double> values) {
      return new Result(objective, rounds, values, parameters);
    }
  }

  /**
   * The features and target to train on, independent of the rows.
   *
   * @param selected the names of the query's columns
   * @param earlier the model to continue from
   */
  record Plan(
      FeatureMapping features, List<String> selected, Target target, @Nullable Model earlier) {}

  /** Chooses between classification and regression for a new model. */
  Label label(LabelDerivation values);

  /** The memory that training needs in addition to the rows as they were read. */
  MemoryBudget.Need need(long rows, int width, int outputs);

  /**
   * Trains a model, and may close the training rows.
   *
   * @param validated when retraining on all rows after validation, the result of the first
   *     training; progress is then not logged. Otherwise null.
   */
  Result train(
      Plan plan, EncodedRows training, @Nullable EncodedRows validation, @Nullable Result validated)
      throws SQLException;
}
