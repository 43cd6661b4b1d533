package dev.signalbox.ml.explain;

import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import java.util.ArrayList;
import java.util.List;

/** The INTO table of SHAP values: a column per feature, as in SQLFlow, and the row's keys. */
final class ShapTable {
  private final List<String> classes;
  private final TypedRows rows;
  private final List<Column> columns = new ArrayList<>();
  private final List<Integer> keys = new ArrayList<>();

  /** {@code classes} is empty unless the model has a separate raw score for each class. */
  ShapTable(Sources sources, List<String> classes, TypedRows rows) {
    this.classes = classes;
    this.rows = rows;
    sources.names().forEach(name -> addColumn(name, TableColumn.Type.DOUBLE));
    addColumn("shap_bias", TableColumn.Type.DOUBLE);
    addColumn("shap_row", TableColumn.Type.BIGINT);
    if (!classes.isEmpty()) {
      addColumn("shap_class", TableColumn.Type.TEXT);
    }
  }

  private void addColumn(String name, TableColumn.Type type) {
    columns.add(new TableColumn(name, type).asResult());
  }

  boolean has(String name) {
    return columns.stream().anyMatch(column -> column.name().equalsIgnoreCase(name));
  }

  /** Adds the query's column at this position to the output table, to identify the rows. */
  void keep(Column column, int position) {
    columns.add(column);
    keys.add(position);
  }

  /** Returns a sink for a batch's SHAP values. The columns cannot change after the first call. */
  Shap.Sink sink(Batch batch) {
    long first = rows.count();
    if (first == 0) {
      rows.begin(columns);
    }
    int groups = Math.max(1, classes.size());
    return values -> {
      List<Value> row = new ArrayList<>();
      for (float value : values) {
        row.add(new Value.Real(value));
      }
      row.add(new Value.Int(rows.count() / groups + 1));
      if (!classes.isEmpty()) {
        row.add(Value.Text.of(classes.get((int) (rows.count() % groups))));
      }
      keys.forEach(key -> row.add(batch.value((int) ((rows.count() - first) / groups), key)));
      rows.add(row);
    };
  }
}
