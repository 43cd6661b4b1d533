package dev.signalbox.sql.extended;

import static dev.signalbox.sql.extended.AttributeSpec.Type.INTEGER;
import static dev.signalbox.sql.extended.AttributeSpec.Type.NUMBER;
import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXT;
import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXTS;

import java.util.List;

/** The attributes of the XGBoost estimators. */
final class TreeAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of("objective", TEXT, "The loss function."),
          AttributeSpec.of("eval_metric", TEXTS, "The metrics to report in each round."),
          AttributeSpec.of("eta", NUMBER, "The learning rate.").between(0, 1).byDefault("0.3"),
          AttributeSpec.of("max_depth", INTEGER, "The maximum depth of a tree.")
              .atLeast(0)
              .byDefault("6"),
          AttributeSpec.of("num_class", INTEGER, "The number of classes.").atLeast(2),
          AttributeSpec.of("seed", INTEGER, "The random seed.").byDefault("0"),
          AttributeSpec.of("train.num_boost_round", INTEGER, "The number of rounds.")
              .atLeast(1)
              .byDefault("10"),
          AttributeSpec.of("validation.select", TEXT, "A query for the validation rows."));

  private TreeAttributes() {}

  static List<AttributeSpec> of(Estimator estimator) {
    return estimator.isXgboost() ? ALL : List.of();
  }
}
