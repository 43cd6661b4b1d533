package dev.signalbox.ml.read;

import dev.signalbox.core.output.Value;
import java.util.ArrayList;
import java.util.List;

/** Consecutive rows of a result, by column. It stays valid after the next batch is read. */
public record Batch(int rows, List<ColumnData> columns) {
  public Batch {
    columns = List.copyOf(columns);
  }

  public Value value(int row, int column) {
    return columns.get(column).value(row);
  }

  /** The values of a row, in a new list that the caller may change. */
  public List<Value> row(int row) {
    List<Value> values = new ArrayList<>(columns.size() + 1);
    for (ColumnData column : columns) {
      values.add(column.value(row));
    }
    return values;
  }

  public Batch slice(int from, int to) {
    return from == 0 && to == rows
        ? this
        : new Batch(to - from, columns.stream().map(column -> column.slice(from, to)).toList());
  }
}
