package dev.signalbox.ml.model;

import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.learn.Metrics;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.sql.extended.Metric;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Compares a model's metrics with those of a constant prediction, on the same rows. */
public final class Scorecard {
  private static final int LOGGED_CLASSES_MAX = 20;

  private final Label label;
  private final Scoring scoring;
  private final Metrics model;
  private final Metrics baseline;
  private final float[] constant;

  /** Reports the loss, then the {@code requested} metrics, or the defaults if there are none. */
  public Scorecard(List<String> requested, Label label, Scoring scoring) {
    this.label = label;
    this.scoring = scoring;
    List<String> names = new ArrayList<>(List.of("loss"));
    for (String name : requested.isEmpty() ? Metrics.defaults(label.outputs()) : requested) {
      if (names.stream().noneMatch(name::equalsIgnoreCase)) {
        names.add(name);
      }
    }
    model = new Metrics(names, label.outputs(), scoring);
    baseline = new Metrics(names, label.outputs(), scoring.withThreshold(0.5));
    constant = new float[scoring.baseline().size()];
    for (int i = 0; i < constant.length; i++) {
      constant[i] = scoring.baseline().get(i).floatValue();
    }
  }

  /** Adds one row of a batch of scores. */
  public void add(float[] scores, int row, float truth, double weight) {
    model.add(scores, row * label.outputs(), truth, weight);
    if (constant.length > 0) {
      baseline.add(constant, 0, truth, weight);
    }
  }

  public Metrics model() {
    return model;
  }

  public Metrics baseline() {
    return baseline;
  }

  /**
   * Logs the model's metrics, those of the constant baseline, and the confusion matrix.
   *
   * @param verb the start of the first log line, such as "Validated on"
   */
  public void report(String verb, Consumer<String> log) {
    Map<String, Double> values = model.values();
    log.accept(verb + " " + model.rows() + " rows:" + format(values));
    if (constant.length == 0) {
      log.accept("The model was stored without a baseline. Train it again to get one.");
    } else {
      compare(values, log);
    }
    if (label.classifies() && label.outputs() <= LOGGED_CLASSES_MAX) {
      logConfusion(log);
    }
  }

  private void compare(Map<String, Double> values, Consumer<String> log) {
    Map<String, Double> trivial = baseline.values();
    String guess =
        label.classifies()
            ? label.className(Scoring.DEFAULT.decide(constant, 0, constant.length))
            : String.format(Locale.ROOT, "the mean, %.6g", scoring.baseline().getFirst());
    log.accept("Baseline (always " + guess + "):" + format(trivial));
    List<String> unbeaten = new ArrayList<>();
    values.forEach(
        (name, value) -> {
          int direction = Metric.named(name).orElseThrow().direction();
          if (direction != 0 && direction * (value - trivial.getOrDefault(name, Double.NaN)) <= 0) {
            unbeaten.add(name);
          }
        });
    if (!unbeaten.isEmpty()) {
      log.accept(
          WarningCode.ML_VALIDATION.prefix()
              + "the model does not beat the baseline in "
              + String.join(", ", unbeaten)
              + ".");
    }
  }

  private void logConfusion(Consumer<String> log) {
    List<String> names = IntStream.range(0, label.outputs()).mapToObj(label::className).toList();
    int width = 2 + names.stream().mapToInt(String::length).reduce(8, Math::max);
    UnaryOperator<String> cell = text -> " ".repeat(Math.max(1, width - text.length())) + text;
    DecimalFormat number =
        new DecimalFormat("0.###", DecimalFormatSymbols.getInstance(Locale.ROOT));
    log.accept("Confusion matrix, with a column for each predicted class:");
    log.accept(cell.apply("actual") + names.stream().map(cell).collect(Collectors.joining()));
    for (int actual = 0; actual < names.size(); actual++) {
      StringBuilder line = new StringBuilder(cell.apply(names.get(actual)));
      for (int predicted = 0; predicted < names.size(); predicted++) {
        line.append(cell.apply(number.format(model.confusion(actual, predicted))));
      }
      log.accept(line.toString());
    }
  }

  /** Formats the metrics as name=value pairs, each preceded by a space. */
  public static String format(Map<String, Double> metrics) {
    StringBuilder text = new StringBuilder();
    metrics.forEach(
        (name, value) -> text.append(String.format(Locale.ROOT, " %s=%.6g", name, value)));
    return text.toString();
  }
}
