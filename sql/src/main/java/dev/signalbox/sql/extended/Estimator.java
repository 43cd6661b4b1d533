package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The kinds of models that TO TRAIN supports. */
public enum Estimator {
  GBTREE("xgboost.gbtree"),
  GBLINEAR("xgboost.gblinear"),
  DART("xgboost.dart"),
  DNN_CLASSIFIER("DNNClassifier"),
  DNN_REGRESSOR("DNNRegressor"),
  LINEAR_CLASSIFIER("LinearClassifier"),
  LINEAR_REGRESSOR("LinearRegressor"),
  BOOSTED_TREES_CLASSIFIER("BoostedTreesClassifier"),
  BOOSTED_TREES_REGRESSOR("BoostedTreesRegressor"),
  KMEANS("KMeans");

  private final String label;

  Estimator(String label) {
    this.label = label;
  }

  /** The name used in SQL statements. */
  public String label() {
    return label;
  }

  public boolean isXgboost() {
    return label.startsWith("xgboost.") || isBoostedTrees();
  }

  /** Whether it is one of TensorFlow's tree estimators, which XGBoost trains here. */
  public boolean isBoostedTrees() {
    return this == BOOSTED_TREES_CLASSIFIER || this == BOOSTED_TREES_REGRESSOR;
  }

  public List<AttributeSpec> attributes() {
    if (this == KMEANS) {
      return ClusterAttributes.ALL;
    }
    return Stream.concat(ownAttributes().stream(), EvaluateAttributes.TRAINING.stream()).toList();
  }

  /** The attributes of this estimator, without those common to all supervised estimators. */
  List<AttributeSpec> ownAttributes() {
    return isXgboost() ? TreeAttributes.of(this) : NetAttributes.of(this);
  }

  /** Finds an estimator by name, ignoring case, or throws {@link ExtendedException}. */
  public static Estimator of(Expression.Name name) {
    for (Estimator estimator : values()) {
      if (estimator.label.equalsIgnoreCase(name.text())) {
        return estimator;
      }
    }
    List<String> labels = Arrays.stream(values()).map(Estimator::label).toList();
    throw new ExtendedException(
        ErrorCode.SQL_UNSUPPORTED_FUNCTION,
        "the estimator %s is not supported.%s\nThe estimators are %s. To train another kind of model, run its image with TO RUN."
            .formatted(
                Scanner.quoted(name.text()),
                Nearest.hint(name.text().replaceFirst(".*\\.(?=[A-Z])", ""), labels),
                String.join(", ", labels)),
        name.offset());
  }
}
