package dev.signalbox.sql.extended;

import static dev.signalbox.sql.extended.AttributeSpec.Type.IGNORED;
import static dev.signalbox.sql.extended.AttributeSpec.Type.INTEGER;
import static dev.signalbox.sql.extended.AttributeSpec.Type.INTEGERS;
import static dev.signalbox.sql.extended.AttributeSpec.Type.NUMBER;
import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXT;
import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXTS;

import java.util.List;

/** The attributes of neural networks and linear models. */
final class NetAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of("model.hidden_units", INTEGERS, "The size of each hidden layer.")
              .atLeast(1),
          AttributeSpec.of("model.n_classes", INTEGER, "The number of classes.").atLeast(2),
          AttributeSpec.of("optimizer.learning_rate", NUMBER, "The learning rate.").positive(),
          AttributeSpec.of("train.epoch", INTEGER, "The number of passes over the rows.")
              .atLeast(1),
          AttributeSpec.of("train.batch_size", INTEGER, "The number of rows in a step.").atLeast(1),
          AttributeSpec.of("train.verbose", IGNORED, "Metrics are always logged."),
          AttributeSpec.of("validation.metrics", TEXTS, "The metrics to report."),
          AttributeSpec.of("validation.select", TEXT, "A query for the validation rows."));

  private NetAttributes() {}

  static List<AttributeSpec> of(Estimator estimator) {
    return estimator.isXgboost() ? List.of() : ALL;
  }
}
