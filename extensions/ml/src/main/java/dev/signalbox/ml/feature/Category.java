package dev.signalbox.ml.feature;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.ColumnData;
import dev.signalbox.rows.output.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32;

/**
 * Assigns a row to numbered categories. Saved models contain the implementations as JSON, so their
 * type and field names must not change.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Category.Vocabulary.class, name = "vocabulary"),
  @JsonSubTypes.Type(value = Category.Identity.class, name = "id"),
  @JsonSubTypes.Type(value = Category.Hashed.class, name = "hash"),
  @JsonSubTypes.Type(value = Category.Buckets.class, name = "bucket"),
  @JsonSubTypes.Type(value = Category.Cross.class, name = "cross")
})
sealed interface Category {
  record Hit(int index, float weight) {}

  @FunctionalInterface
  interface Reader {
    List<Hit> read(int row);
  }

  List<String> sources();

  int size();

  String name(int index);

  Reader reader(Input input);

  /** Maps the items of a cell to categories. Items with a negative {@code indexOf} are skipped. */
  private static Reader tokenReader(Input input, Tokens tokens, ToIntFunction<Value> indexOf) {
    ColumnData data = input.column(tokens.column());
    return row -> {
      List<Hit> hits = new ArrayList<>(1);
      for (Tokens.Token token : tokens.split(data.value(row))) {
        int index = indexOf.applyAsInt(token.value());
        if (index >= 0) {
          hits.add(new Hit(index, token.weight()));
        }
      }
      return hits;
    };
  }

  private static int hash(String text, int size) {
    CRC32 checksum = new CRC32();
    checksum.update(text.getBytes(StandardCharsets.UTF_8));
    return (int) (checksum.getValue() % size);
  }

  /** The values seen in training, sorted. Any other value has no category. */
  record Vocabulary(Tokens tokens, List<String> values, boolean hasNumbers, boolean hasText)
      implements Category {
    @Override
    public List<String> sources() {
      return List.of(tokens.column());
    }

    @Override
    public int size() {
      return values.size();
    }

    @Override
    public String name(int index) {
      return tokens.column() + "=" + values.get(index);
    }

    @Override
    public Reader reader(Input input) {
      return tokenReader(input, tokens, value -> indexOf(value, input.unseen()));
    }

    private int indexOf(Value value, UnseenValues unseen) {
      int index = Collections.binarySearch(values, Cells.key(value));
      if (index >= 0 || Cells.isMissing(value)) {
        return index;
      }
      boolean number = !Double.isNaN(Cells.number(value));
      boolean text = value instanceof Value.Text(Value.Kind kind, _) && kind != Value.Kind.DECIMAL;
      if (number ? !text && !hasNumbers : !hasText) {
        String trained = hasText ? "text" : "numbers";
        throw Cells.invalid(
            tokens.column(), value, "but the model was trained on " + trained + " there.");
      }
      unseen.add(tokens.column(), value);
      return index;
    }
  }

  /** Uses each integer value directly as its category index. */
  record Identity(Tokens tokens, int size) implements Category {
    @Override
    public List<String> sources() {
      return List.of(tokens.column());
    }

    @Override
    public String name(int index) {
      return tokens.column() + "=" + index;
    }

    @Override
    public Reader reader(Input input) {
      return tokenReader(input, tokens, this::indexOf);
    }

    private int indexOf(Value value) {
      double id = Cells.number(value);
      if (!(id >= 0 && id < size && id == Math.rint(id))) {
        throw Cells.invalid(
            tokens.column(),
            value,
            "but the model needs an integer from 0 to %d there. CATEGORY_HASH accepts any value."
                .formatted(size - 1));
      }
      return (int) id;
    }
  }

  /** The category is the CRC-32 of the value's text, modulo the size. */
  record Hashed(Tokens tokens, int size) implements Category {
    @Override
    public List<String> sources() {
      return List.of(tokens.column());
    }

    @Override
    public String name(int index) {
      return tokens.column() + "#" + index;
    }

    @Override
    public Reader reader(Input input) {
      return tokenReader(input, tokens, value -> hash(Cells.key(value), size));
    }
  }

  /** Assigns each number of a feature to a range. A boundary belongs to the range above it. */
  record Buckets(Feature numbers, List<Double> boundaries) implements Category {
    @Override
    public List<String> sources() {
      return numbers.sources();
    }

    @Override
    public int size() {
      return (int) Math.min(Integer.MAX_VALUE, numbers.width() * (boundaries.size() + 1L));
    }

    @Override
    public String name(int index) {
      int ranges = boundaries.size() + 1;
      return numbers.name(index / ranges) + "#" + index % ranges;
    }

    @Override
    public Reader reader(Input input) {
      int width = numbers.width();
      Matrix matrix = new Matrix(input.rows(), width, new float[input.rows() * width]);
      numbers.write(input, matrix, 0);
      return row -> {
        List<Hit> hits = new ArrayList<>(width);
        for (int i = 0; i < width; i++) {
          float number = matrix.get(row, i);
          int range = 0;
          while (range < boundaries.size() && number >= boundaries.get(range).floatValue()) {
            range++;
          }
          if (!Float.isNaN(number)) {
            hits.add(new Hit(i * (boundaries.size() + 1) + range, 1));
          }
        }
        return hits;
      };
    }
  }

  /** Each combination of the parts' categories, hashed. */
  record Cross(List<Category> parts, int size) implements Category {
    @Override
    public List<String> sources() {
      return parts.stream().flatMap(part -> part.sources().stream()).distinct().toList();
    }

    @Override
    public String name(int index) {
      return String.join("*", sources()) + "#" + index;
    }

    @Override
    public Reader reader(Input input) {
      List<Reader> readers = parts.stream().map(part -> part.reader(input)).toList();
      return row -> {
        List<Hit> crossed = List.of(new Hit(0, 1));
        for (Reader reader : readers) {
          List<Hit> longer = new ArrayList<>();
          for (Hit right : reader.read(row)) {
            for (Hit left : crossed) {
              int index = hash(left.index() + "," + right.index(), Integer.MAX_VALUE);
              longer.add(new Hit(index, left.weight() * right.weight()));
            }
          }
          crossed = longer;
        }
        return crossed.stream().map(hit -> new Hit(hit.index() % size, hit.weight())).toList();
      };
    }
  }
}
