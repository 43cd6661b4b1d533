package dev.signalbox.sql.extended;

/** Validates a parsed statement as far as is possible without a database. */
public final class Checker {
  private Checker() {}

  /** Throws {@link ExtendedException} at the first problem. */
  public static void check(ExtendedStatement statement) {
    Attributes attributes = Attributes.of(statement);
    if (statement instanceof ExtendedStatement.Train train) {
      check(train, attributes);
    }
    if (statement instanceof ExtendedStatement.Explain explain) {
      explain.explainer().ifPresent(Explainer::of);
    }
    if (statement instanceof ExtendedStatement.Predict predict
        && !predict.target().text().matches("(?s)(.*[^.]\\.)?[^.]+")) {
      throw Scanner.error(
          "expected a column, or a table and its new column, such as forecast.rain.",
          predict.target().offset());
    }
    if (statement instanceof ExtendedStatement.Optimize optimize) {
      Optimization _ = Optimization.of(optimize);
    }
  }

  private static void check(ExtendedStatement.Train train, Attributes attributes) {
    Estimator estimator = Estimator.of(train.estimator());
    if (estimator.isXgboost()) {
      TreeAttributes.check(attributes);
    }
    for (ExtendedStatement.ColumnClause clause : train.columns()) {
      clause.columns().forEach(ColumnFunctions::check);
      Expression.Name target = clause.target().orElse(null);
      if (target != null && !target.text().equalsIgnoreCase("feature_columns")) {
        throw Scanner.error(
            "the estimator has no input "
                + Scanner.quoted(target.text())
                + ". Remove the FOR clause.",
            target.offset());
      }
    }
    if (estimator == Estimator.KMEANS) {
      ClusterAttributes.check(train);
    } else if (train.label().isEmpty()) {
      throw Scanner.error(estimator.label() + " needs a LABEL clause.", train.estimator().offset());
    }
  }
}
