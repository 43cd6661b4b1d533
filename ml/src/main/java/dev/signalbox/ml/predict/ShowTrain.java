package dev.signalbox.ml.predict;

import dev.signalbox.core.output.Frame.Column;
import dev.signalbox.core.output.Value;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.store.Models;
import dev.signalbox.sql.child.Extension;
import dev.signalbox.sql.database.Rows;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** SHOW TRAIN: one row with SQLFlow's two columns, then the estimator and the metrics. */
public final class ShowTrain implements Rows {
  private final List<Column> columns = new ArrayList<>();
  private final List<Value> values = new ArrayList<>();
  private boolean read;

  private ShowTrain() {}

  public static long run(ExtendedStatement.ShowTrain statement, Extension.Context context)
      throws SQLException, IOException {
    Model model = Models.load(context, statement.model());
    ShowTrain row = new ShowTrain();
    row.add("Model", "VARCHAR", Value.Text.of(statement.model().text()));
    row.add("Train Statement", "VARCHAR", Value.Text.of(model.statement()));
    row.add("Estimator", "VARCHAR", Value.Text.of(model.estimator()));
    row.add("Rows", "BIGINT", new Value.Int(model.rows()));
    model.metrics().forEach((name, value) -> row.add(name, "DOUBLE", new Value.Real(value)));
    return context.results().read(row);
  }

  private void add(String name, String type, Value value) {
    columns.add(new Column(name, type));
    values.add(value);
  }

  @Override
  public List<Column> columns() {
    return columns;
  }

  @Override
  public boolean next() {
    boolean first = !read;
    read = true;
    return first;
  }

  @Override
  public List<Value> values() {
    return values;
  }
}
