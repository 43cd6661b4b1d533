package dev.signalbox.ml.feature;

import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.Attributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * What a model predicts.
 *
 * @param column the label's column in training
 * @param typeName the database's name of that column's type; unreliable in SQLite
 * @param type the type of the predictions: always {@code REAL} for a regression
 * @param classes the text of each class, by its number; empty for a regression
 */
public record Label(String column, String typeName, Label.Type type, List<String> classes) {
  public enum Type {
    BOOLEAN,
    INTEGER,
    REAL,
    DECIMAL,
    TEXT
  }

  public Label {
    classes = List.copyOf(classes);
  }

  public boolean classifies() {
    return !classes.isEmpty();
  }

  /** The number of scores for a row: 1 for a regression, and otherwise the number of classes. */
  public int outputs() {
    return Math.max(1, classes.size());
  }

  /** A class as a value of the label's type. */
  public Value classValue(int number) {
    String text = classes.get(number);
    return switch (type) {
      case BOOLEAN -> new Value.Bool(text.equals("1"));
      case INTEGER -> new Value.Int(Long.parseLong(text));
      case REAL -> new Value.Real(Double.parseDouble(text));
      case DECIMAL -> new Value.Text(Value.Kind.DECIMAL, text);
      case TEXT -> Value.Text.of(text);
    };
  }

  /** The class's display name. Boolean classes are "true" and "false" instead of 1 and 0. */
  public String className(int number) {
    String text = classes.get(number);
    return type == Type.BOOLEAN ? String.valueOf(text.equals("1")) : text;
  }

  /** Looks up a class's index by name. An exact match wins over a case-insensitive one. */
  public int classNumber(String name, Attributes attributes, String attribute) {
    if (!classifies()) {
      throw attributes.invalid(attribute, "does not apply to a regression.");
    }
    if (classes.contains(name)) {
      return classes.indexOf(name);
    }
    List<String> names = IntStream.range(0, outputs()).mapToObj(this::className).toList();
    List<String> found = names.stream().filter(name::equalsIgnoreCase).toList();
    if (found.size() != 1) {
      throw attributes.invalid(
          attribute,
          "names '%s', but the classes of \"%s\" are %s."
              .formatted(name, column, ColumnNames.list(names)));
    }
    return names.indexOf(found.getFirst());
  }

  /** Applies the prefixed attributes {@code positive_class} and {@code threshold}. */
  public Scoring scoring(
      Scoring defaults, Attributes attributes, String prefix, Consumer<String> log) {
    String positive = prefix + "positive_class";
    String threshold = prefix + "threshold";
    if (outputs() != 2) {
      for (String name : List.of(positive, threshold)) {
        if (attributes.has(name)) {
          throw attributes.invalid(name, "needs a classifier with two classes.");
        }
      }
      return defaults;
    }
    Scoring scoring =
        attributes.has(positive)
            ? defaults.withPositive(classNumber(attributes.text(positive), attributes, positive))
            : defaults;
    scoring = scoring.withThreshold(attributes.number(threshold, scoring.threshold()));
    log.accept(
        "The positive class is '%s', predicted above a probability of %s."
            .formatted(className(scoring.positive()), (float) scoring.threshold()));
    return scoring;
  }

  /** The labels as class numbers or values, with NaN if missing. Throws for an unknown class. */
  public float[] encode(Batch batch, int position) {
    Map<String, Integer> numbers = new HashMap<>();
    classes.forEach(text -> numbers.put(text, numbers.size()));
    float[] labels = new float[batch.rows()];
    for (int row = 0; row < labels.length; row++) {
      Value value = batch.value(row, position);
      if (Cells.isMissing(value)) {
        labels[row] = Float.NaN;
      } else if (classifies()) {
        Integer number = numbers.get(Cells.key(value));
        if (number == null) {
          throw Cells.invalid(
              column,
              value,
              "which is not one of the model's classes (%s). Filter out such rows, or train with them."
                  .formatted(ColumnNames.list(classes)));
        }
        labels[row] = number.floatValue();
      } else {
        labels[row] = Cells.toFloat(column, value);
      }
    }
    return labels;
  }
}
