package dev.signalbox.ml.feature;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.ExtendedException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Derives a model's label from the training rows. */
public final class LabelDerivation {
  private static final int CLASSES_MAX = 1_000;

  /** By default, an integer label with more distinct values than this means a regression. */
  private static final int INFERRED_CLASSES_MAX = 10;

  private final Profile column;
  private final String typeName;

  /** Throws {@link ExtendedException} if no row has a label. */
  public LabelDerivation(Spool rows, int position) {
    this.column = new Profile(rows, position);
    this.typeName = rows.columns().get(position).type();
    Value first =
        column
            .first()
            .orElseThrow(() -> error("is NULL in every row. Select rows that have a label"));
    if (first instanceof Value.Array || first instanceof Value.Bytes) {
      throw error("must have numbers, booleans or text, but its type is " + typeName);
    }
  }

  /** Whether the values look like classes: text, booleans, or a few different integers. */
  public boolean suggestsClasses() {
    return switch (type()) {
      case BOOLEAN -> true;
      case INTEGER -> {
        int count = distinct(INFERRED_CLASSES_MAX).size();
        yield count > 1 && count <= INFERRED_CLASSES_MAX;
      }
      case TEXT ->
          (!column.all(Profile::isNumber) && !hasFractions())
              || distinct(INFERRED_CLASSES_MAX).size() <= INFERRED_CLASSES_MAX;
      case REAL, DECIMAL -> false;
    };
  }

  /** Tolerates stray non-numeric values, so that they do not turn fractions into classes. */
  private boolean hasFractions() {
    Set<String> values = distinct(CLASSES_MAX);
    return values.stream().anyMatch(value -> value.matches("-?\\d+\\.\\d+"))
        && values.stream().filter(value -> value.matches("-?\\d+(\\.\\d+)?")).count()
            >= 0.9 * values.size();
  }

  public Label regression() {
    column
        .find(value -> !Cells.isMissing(value) && !Profile.isNumber(value))
        .ifPresent(
            value -> {
              throw error(
                  "has the value %s, but a regression needs numbers. Exclude such rows, or train a classifier"
                      .formatted(Cells.quote(value)));
            });
    return new Label(column.name(), typeName, Label.Type.REAL, List.of());
  }

  /**
   * The classes are the distinct values in ascending order. Integers from 0 to {@code declared - 1}
   * are their own class numbers, even if some of them do not occur.
   *
   * @param declared the number of classes that the statement sets; 0 if it does not
   * @param setting what sets it, for the error message
   */
  public Label classes(int declared, String setting) {
    Label.Type type = type();
    List<String> classes = new ArrayList<>(distinct(CLASSES_MAX));
    if (type != Label.Type.TEXT && !classes.stream().allMatch(key -> key.matches("-?\\d+"))) {
      throw error("has fractions, which are not classes. Train a regression instead");
    }
    if (Math.max(declared, classes.size()) > CLASSES_MAX) {
      throw error("has more than " + CLASSES_MAX + " classes. Group them, or train a regression");
    }
    classes.sort(
        type == Label.Type.TEXT
            ? Comparator.naturalOrder()
            : Comparator.comparing(BigInteger::new));
    List<String> range = IntStream.range(0, declared).mapToObj(Integer::toString).toList();
    boolean numbered = type != Label.Type.TEXT && (type != Label.Type.BOOLEAN || declared == 2);
    if (numbered && range.containsAll(classes)) {
      classes = range;
    }
    if (classes.size() < 2) {
      throw error("has only the class " + classes.getFirst() + ". Select rows of at least two");
    }
    if (declared > 0 && classes.size() != declared) {
      throw error(
          "has %d classes (%s), but %s needs %d"
              .formatted(classes.size(), ColumnNames.list(classes), setting, declared));
    }
    return new Label(column.name(), typeName, type, classes);
  }

  /** Returns at most {@code limit + 1} distinct label values. */
  private Set<String> distinct(int limit) {
    Set<String> keys = new HashSet<>();
    Optional<Value> _ =
        column.find(
            value -> !Cells.isMissing(value) && keys.add(Cells.key(value)) && keys.size() > limit);
    return keys;
  }

  private Label.Type type() {
    if (column.all(value -> value instanceof Value.Bool)) {
      return Label.Type.BOOLEAN;
    }
    if (column.all(value -> value instanceof Value.Int || value instanceof Value.Bool)) {
      return Label.Type.INTEGER;
    }
    if (column.all(value -> !(value instanceof Value.Text))) {
      return Label.Type.REAL;
    }
    return column.all(
            value -> value instanceof Value.Text(Value.Kind kind, _) && kind == Value.Kind.DECIMAL)
        ? Label.Type.DECIMAL
        : Label.Type.TEXT;
  }

  private ExtendedException error(String problem) {
    return new ExtendedException(
        ErrorCode.MODEL_INVALID_ROWS, "the label \"" + column.name() + "\" " + problem + ".");
  }
}
