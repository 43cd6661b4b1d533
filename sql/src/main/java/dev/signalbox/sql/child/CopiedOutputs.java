package dev.signalbox.sql.child;

import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.LimitExceeded;
import dev.signalbox.sql.database.Rows;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Strips the {@code values.NAME} columns, which set task outputs, from rows being copied. Such a
 * column must have the same value in all rows. Without rows, it sets nothing.
 */
final class CopiedOutputs implements Rows {
  private final Rows rows;
  private final SqlOutputs taskOutputs;
  private final List<OutputColumn> outputs;
  private final List<Integer> copied;
  private @Nullable List<Value> first;
  private List<Value> current = List.of();

  private CopiedOutputs(Rows rows, SqlOutputs taskOutputs, List<OutputColumn> outputs) {
    this.rows = rows;
    this.taskOutputs = taskOutputs;
    this.outputs = outputs;
    this.copied =
        IntStream.range(0, rows.columns().size())
            .filter(at -> outputs.stream().noneMatch(output -> output.index() == at))
            .boxed()
            .toList();
  }

  static Rows remove(Rows rows, SqlOutputs taskOutputs, String statement) {
    List<OutputColumn> outputs = taskOutputs.columns(rows.columns(), statement);
    return outputs.isEmpty() ? rows : new CopiedOutputs(rows, taskOutputs, outputs);
  }

  @Override
  public List<Column> columns() {
    return copied.stream().map(rows.columns()::get).toList();
  }

  @Override
  public boolean next() throws SQLException {
    if (!rows.next()) {
      return false;
    }
    current = rows.storedValues();
    List<Value> before = first;
    if (before == null) {
      first = current;
      outputs.forEach(output -> output.add(current));
      taskOutputs.put(outputs);
      return true;
    }
    for (OutputColumn output : outputs) {
      if (!current.get(output.index()).equals(before.get(output.index()))) {
        throw LimitExceeded.ofTaskOutput(
            output.name(),
            "differs between the copied rows. Give it one value, as max(id) OVER () does");
      }
    }
    return true;
  }

  @Override
  public List<Value> values() {
    return copied.stream().map(current::get).toList();
  }
}
