package dev.signalbox.ml.feature;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.signalbox.core.output.Value;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.ColumnData;
import dev.signalbox.ml.read.Spool;
import java.util.Arrays;
import java.util.List;

/** Adjacent columns of the feature matrix. Models store these records, so their names are fixed. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Feature.Numeric.class, name = "numeric"),
  @JsonSubTypes.Type(value = Feature.Dense.class, name = "dense"),
  @JsonSubTypes.Type(value = Feature.Indicator.class, name = "indicator")
})
sealed interface Feature {
  /** The columns of the query that it reads. */
  List<String> sources();

  int width();

  /** The name of one of its matrix columns. */
  String name(int index);

  /** Fills its columns of a zeroed matrix, from {@code offset} on. */
  void write(Input input, Matrix matrix, int offset);

  enum Unit {
    NUMBER,
    DAYS_SINCE_1970,
    SECONDS_SINCE_MIDNIGHT
  }

  /** How the weights of a row's categories are scaled. */
  enum Combiner {
    SUM,
    MEAN,
    SQRTN
  }

  /** One number. */
  record Numeric(String column, Unit unit) implements Feature {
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
            numbers == null ? convert(data.value(row)) : Cells.finite(column, numbers[row]);
      }
    }

    private float convert(Value value) {
      if (unit == Unit.NUMBER) {
        return Cells.toFloat(column, value);
      }
      boolean date = unit == Unit.DAYS_SINCE_1970;
      double number = date ? Cells.days(value) : Cells.seconds(value);
      if (Double.isNaN(number) && !Cells.isMissing(value)) {
        String needed = date ? "a date or timestamp" : "a time of day";
        throw Cells.invalid(column, value, "but the model needs " + needed + " there.");
      }
      return (float) number;
    }
  }

  /** A fixed number of numbers, from an array or delimited text. */
  record Dense(String column, int size, String delimiter) implements Feature {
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
