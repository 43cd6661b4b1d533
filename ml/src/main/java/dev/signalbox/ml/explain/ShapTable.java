package dev.signalbox.ml.explain;

import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.TableColumn;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The table that INTO writes: SQLFlow's column for each feature, and what identifies a row. */
final class ShapTable {
  private final Sources sources;
  private final List<String> classes;
  private long count;

  /** {@code classes} is empty unless the model has a margin for each class. */
  ShapTable(Sources sources, List<String> classes) {
    this.sources = sources;
    this.classes = classes;
  }

  List<TableColumn> columns() {
    List<TableColumn> columns = new ArrayList<>();
    sources.names().forEach(name -> columns.add(new TableColumn(name, TableColumn.Type.DOUBLE)));
    columns.add(new TableColumn("shap_bias", TableColumn.Type.DOUBLE));
    columns.add(new TableColumn("shap_row", TableColumn.Type.BIGINT));
    if (!classes.isEmpty()) {
      columns.add(new TableColumn("shap_class", TableColumn.Type.TEXT));
    }
    return columns;
  }

  void add(float[] values, RowWriter rows) throws SQLException {
    List<Object> row = new ArrayList<>();
    for (float value : values) {
      row.add((double) value);
    }
    int groups = Math.max(1, classes.size());
    row.add(count / groups + 1);
    if (!classes.isEmpty()) {
      row.add(classes.get((int) (count % groups)));
    }
    count++;
    rows.add(row.toArray());
  }
}
