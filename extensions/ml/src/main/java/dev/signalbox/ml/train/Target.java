package dev.signalbox.ml.train;

import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.model.Model;
import dev.signalbox.sql.extended.Attributes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The label to predict, with its positive class and the weights by class index. */
record Target(Label label, Scoring scoring, Map<Integer, Double> classWeights) {
  private static final String POSITIVE = "model.positive_class";
  private static final String WEIGHTS = "model.class_weights";
  private static final String SCALE = "scale_pos_weight";
  private static final Pattern AFFIRMATIVE = Pattern.compile("(?i)1|t|true|y|yes|pos|positive");

  /** Resolves the class names in the statement's attributes, and logs the label's classes. */
  static Target of(
      Label label,
      EncodedRows rows,
      @Nullable Model earlier,
      Attributes attributes,
      Consumer<String> log) {
    int[] counts = new int[label.classes().size()];
    if (label.classifies()) {
      for (int row = 0; row < rows.count(); row++) {
        counts[(int) rows.label(row)]++;
      }
      List<String> classes =
          IntStream.range(0, counts.length)
              .mapToObj(
                  c -> String.format(Locale.ROOT, "'%s' (%,d rows)", label.className(c), counts[c]))
              .toList();
      log.accept("Classes of \"" + label.column() + "\": " + String.join(", ", classes) + ".");
    }
    Scoring defaults =
        earlier == null
            ? Scoring.DEFAULT.withPositive(guessPositive(label, counts))
            : earlier.scoring();
    Scoring scoring = label.scoring(defaults, attributes, "model.", log);
    Map<Integer, Double> weights = new TreeMap<>();
    attributes
        .namedNumbers(WEIGHTS)
        .forEach(
            (name, weight) -> {
              if (weights.put(label.classNumber(name, attributes, WEIGHTS), weight) != null) {
                throw attributes.invalid(WEIGHTS, "names the class '" + name + "' twice.");
              }
            });
    Target target = new Target(label, scoring, weights);
    if (target.scalesFirstClass(attributes)) {
      weights.merge(0, attributes.number(SCALE), (a, b) -> a * b);
    } else if (attributes.has(SCALE) && (counts.length != 2 || scoring.positive() == 0)) {
      log.accept(WarningCode.ML_POSITIVE_CLASS.prefix() + scaleProblem(label, counts.length));
    }
    weights.forEach(
        (number, weight) ->
            log.accept(
                "The class '" + label.className(number) + "' has the weight " + weight + "."));
    return target;
  }

  private static String scaleProblem(Label label, int classes) {
    return classes != 2
        ? "scale_pos_weight is meant for two classes. Use model.class_weights or model.weight_column."
        : "scale_pos_weight weights '%s'. To weight '%s', set model.positive_class."
            .formatted(label.className(1), label.className(0));
  }

  /**
   * Whether scale_pos_weight must be converted to a class weight. That is needed if class 0 is
   * positive, because XGBoost always applies the parameter to class 1.
   */
  boolean scalesFirstClass(Attributes attributes) {
    return attributes.has(SCALE) && attributes.has(POSITIVE) && scoring.positive() == 0;
  }

  /**
   * Guesses the positive class. The sort order of text labels is meaningless, and the class of
   * interest is usually the rarer one.
   */
  private static int guessPositive(Label label, int[] counts) {
    if (counts.length != 2 || label.type() != Label.Type.TEXT) {
      return 1;
    }
    return IntStream.of(1, 0)
        .filter(c -> AFFIRMATIVE.matcher(label.className(c)).matches())
        .findFirst()
        .orElse(counts[0] < counts[1] ? 0 : 1);
  }
}
