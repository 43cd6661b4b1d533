package dev.signalbox.ml.read;

import dev.signalbox.rows.output.Value;
import java.util.List;

/** Consecutive rows of a result, by column. It stays valid after the next batch is read. */
public record Batch(int rows, List<ColumnData> columns) {
  public Batch {
    columns = List.copyOf(columns);
  }

  public Value value(int row, int column) {
    return columns.get(column).value(row);
  }

  public Batch slice(int from, int to) {
    return from == 0 && to == rows
        ? this
        : new Batch(to - from, columns.stream().map(column -> column.slice(from, to)).toList());
  }
}
