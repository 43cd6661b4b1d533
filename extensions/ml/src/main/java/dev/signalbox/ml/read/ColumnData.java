package dev.signalbox.ml.read;

import dev.signalbox.rows.output.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The values of one column in a batch. Numbers are in primitive arrays where possible. */
public sealed interface ColumnData {
  Value value(int row);

  ColumnData slice(int from, int to);

  record Doubles(double[] values, boolean[] nulls) implements ColumnData {
    @Override
    public Value value(int row) {
      return nulls[row] ? Value.Null.NULL : new Value.Real(values[row]);
    }

    @Override
    public ColumnData slice(int from, int to) {
      return new Doubles(Arrays.copyOfRange(values, from, to), Arrays.copyOfRange(nulls, from, to));
    }
  }

  record Floats(float[] values, boolean[] nulls) implements ColumnData {
    @Override
    public Value value(int row) {
      // Widens through decimal text, as other results do, so that 0.1 stays 0.1.
      return nulls[row]
          ? Value.Null.NULL
          : new Value.Real(Double.parseDouble(Float.toString(values[row])));
    }

    @Override
    public ColumnData slice(int from, int to) {
      return new Floats(Arrays.copyOfRange(values, from, to), Arrays.copyOfRange(nulls, from, to));
    }
  }

  record Longs(long[] values, boolean[] nulls) implements ColumnData {
    @Override
    public Value value(int row) {
      return nulls[row] ? Value.Null.NULL : new Value.Int(values[row]);
    }

    @Override
    public ColumnData slice(int from, int to) {
      return new Longs(Arrays.copyOfRange(values, from, to), Arrays.copyOfRange(nulls, from, to));
    }
  }

  /** Arrays of numbers in a {@link Spool}. */
  record FloatLists(float[] @Nullable [] lists) implements ColumnData {
    @Override
    public Value value(int row) {
      float[] list = lists[row];
      if (list == null) {
        return Value.Null.NULL;
      }
      List<Value> values = new ArrayList<>(list.length);
      for (float number : list) {
        values.add(new Value.Real(number));
      }
      return new Value.Array(values);
    }

    @Override
    public ColumnData slice(int from, int to) {
      return new FloatLists(Arrays.copyOfRange(lists, from, to));
    }
  }

  record Values(Value[] values) implements ColumnData {
    @Override
    public Value value(int row) {
      return values[row];
    }

    @Override
    public ColumnData slice(int from, int to) {
      return new Values(Arrays.copyOfRange(values, from, to));
    }
  }
}
