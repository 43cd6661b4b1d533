package dev.signalbox.sql.extended;

import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXTS;

import java.util.List;

/** The attributes of TO EVALUATE. */
final class EvaluateAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of(
              "validation.metrics",
              TEXTS,
              "The metrics to compute after the loss. The default is Accuracy for a classifier, and MeanSquaredError for a regression."));

  private EvaluateAttributes() {}
}
