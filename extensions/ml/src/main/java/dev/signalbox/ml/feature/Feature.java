package dev.signalbox.ml.feature;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.ColumnData;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.Value;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One input of a model, which fills adjacent columns of the feature matrix. Saved models contain
 * the implementations as JSON, so their type and field names must not change.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Feature.Numeric.class, name = "numeric"),
  @JsonSubTypes.Type(value = Feature.Adjusted.class, name = "adjusted"),
  @JsonSubTypes.Type(value = Feature.Dense.class, name = "dense"),
  @JsonSubTypes.Type(value = Feature.Indicator.class, name = "indicator")
})
sealed interface Feature {
  /** The query columns that this feature reads. */
  List<String> sources();

  int width();

  /** Describes how the column is converted to numbers, for the training log. */
  String describe();

  String name(int index);

  /** Fills this feature's columns of a zeroed matrix, starting at {@code offset}. */
  void write(Input input, Matrix matrix, int offset);

  enum Unit {
    NUMBER("a number", "a number"),
    DAYS_SINCE_1970("a date or timestamp", "days since 1970"),
    SECONDS_SINCE_MIDNIGHT("a time of day", "seconds since midnight"),
    MONEY("an amount of money", "an amount of money");

    final String input;
    final String encoding;

    Unit(String input, String encoding) {
      this.input = input;
      this.encoding = encoding;
    }

    /** NaN if the value is missing or of another kind. */
    double read(Value value) {
      return switch (this) {
        case NUMBER -> Cells.number(value);
        case DAYS_SINCE_1970 -> Cells.days(value);
        case SECONDS_SINCE_MIDNIGHT -> Cells.seconds(value);
        case MONEY -> Cells.money(value);
      };
    }

    boolean accepts(Value value) {
      return !Double.isNaN(read(value));
    }

    /** As {@link #read}, but a value of another kind is an error. */
    double require(String column, Value value) {
      double number = read(value);
      if (Double.isNaN(number) && !Cells.isMissing(value)) {
        throw Cells.invalid(column, value, "but the model needs " + input + " there.");
      }
      return number;
    }
  }

  /** How the weights of a row's categories are scaled. */
  enum Combiner {
    SUM,
    MEAN,
    SQRTN
  }

  record Numeric(String column, Unit unit) implements Feature {
    @Override
    public String describe() {
      return unit.encoding;
    }

    @Override
    public List<String> sources() {
      return List.of(column);
    }

    @Override
    public int width() {
      return 1;
    }

    @Override
    public String name(int index) {
      return column;
    }

    @Override
    public void write(Input input, Matrix matrix, int offset) {
      ColumnData data = input.column(column);
      float[] numbers = unit == Unit.NUMBER ? Spool.floats(data, input.rows()) : null;
      float[] values = matrix.values();
      int stride = matrix.columns();
      for (int row = 0; row < matrix.rows(); row++) {
        values[row * stride + offset] =
            Cells.finite(
                column,
                numbers == null ? (float) unit.require(column, data.value(row)) : numbers[row]);
      }
    }
  }

  /**
   * One number, from a column that {@link Numeric} would reject or round too much.
   *
   * @param origin is subtracted before the number is rounded to a float
   * @param missing the sorted values that stood for a missing number in training, such as n/a
   */
  record Adjusted(String column, Unit unit, long origin, List<String> missing) implements Feature {
    @Override
    public String describe() {
      return unit.encoding + (origin == 0 ? "" : ", counted from " + origin + " for precision");
    }

    @Override
    public List<String> sources() {
      return List.of(column);
    }

    @Override
    public int width() {
      return 1;
    }

    @Override
    public String name(int index) {
      return column;
    }

    @Override
    public void write(Input input, Matrix matrix, int offset) {
      ColumnData data = input.column(column);
      for (int row = 0; row < matrix.rows(); row++) {
        Value value = data.value(row);
        boolean absent =
            value instanceof Value.Text && Collections.binarySearch(missing, Cells.key(value)) >= 0;
        matrix.values()[row * matrix.columns() + offset] =
            absent
                ? Float.NaN
                : Cells.finite(column, (float) (unit.require(column, value) - (double) origin));
      }
    }
  }

  /** A fixed-length vector, read from an array or delimited text. */
  record Dense(String column, int size, String delimiter) implements Feature {
    @Override
    public String describe() {
      return "a list of " + size + " magnitudes";
    }

    @Override
    public List<String> sources() {
      return List.of(column);
    }

    @Override
    public int width() {
      return size;
    }

    @Override
    public String name(int index) {
      return size == 1 ? column : column + "_" + index;
    }

    @Override
    public void write(Input input, Matrix matrix, int offset) {
      ColumnData data = input.column(column);
      for (int row = 0; row < matrix.rows(); row++) {
        read(data.value(row), matrix.values(), row * matrix.columns() + offset);
      }
    }

    void read(Value value, float[] into, int start) {
      List<Value> elements = Cells.elements(value, delimiter);
      if (elements.isEmpty() || Cells.isMissing(value)) {
        Arrays.fill(into, start, start + size, Float.NaN);
        return;
      }
      if (elements.size() != size) {
        throw Cells.invalid(
            column,
            value,
            "of length %d, but the model needs %d numbers there. For lists of varying length, use"
                    .formatted(elements.size(), size)
                + " SPARSE or INDICATOR in the COLUMN clause.");
      }
      for (int i = 0; i < size; i++) {
        into[start + i] = Cells.toFloat(column, elements.get(i));
      }
    }
  }

  /** A column for each category, which has the category's weight in the row: usually 0 or 1. */
  record Indicator(Category category, Combiner combiner) implements Feature {
    @Override
    public String describe() {
      return width()
          + switch (category) {
            case Category.Vocabulary known ->
                known.values().stream()
                    .limit(5)
                    .map(key -> Cells.quote(Value.Text.of(key)))
                    .collect(
                        Collectors.joining(
                            ", ",
                            width() == 1 ? " category (" : " categories (",
                            width() > 5 ? ", …)" : ")"));
            case Category.Identity _ -> " categories, by id";
            case Category.Hashed _ -> " categories, by hash";
            case Category.Buckets buckets -> " ranges of " + buckets.numbers().describe();
            case Category.Cross _ -> " categories, by the hash of each combination";
          };
    }

    @Override
    public List<String> sources() {
      return category.sources();
    }

    @Override
    public int width() {
      return category.size();
    }

    @Override
    public String name(int index) {
      return category.name(index);
    }

    @Override
    public void write(Input input, Matrix matrix, int offset) {
      Category.Reader reader = category.reader(input);
      for (int row = 0; row < matrix.rows(); row++) {
        List<Category.Hit> hits = reader.read(row);
        double sum = 0;
        for (Category.Hit hit : hits) {
          sum += combiner == Combiner.SQRTN ? (double) hit.weight() * hit.weight() : hit.weight();
        }
        double divisor =
            switch (combiner) {
              case SUM -> 1;
              case MEAN -> sum;
              case SQRTN -> Math.sqrt(sum);
            };
        for (Category.Hit hit : hits) {
          matrix.values()[row * matrix.columns() + offset + hit.index()] +=
              divisor == 0 ? 0 : (float) (hit.weight() / divisor);
        }
      }
    }
  }
}
