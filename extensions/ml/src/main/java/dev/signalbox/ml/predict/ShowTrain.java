package dev.signalbox.ml.predict;

import dev.signalbox.ml.store.Models;
import dev.signalbox.ml.store.Models.Version;
import dev.signalbox.ml.table.ListRows;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** SHOW TRAIN: a row for one version of a model, or for each. */
public final class ShowTrain {
  private final List<Column> columns = new ArrayList<>();
  private final List<Function<Version, Value>> cells = new ArrayList<>();

  private ShowTrain() {}

  public static long run(ExtendedStatement.ShowTrain statement, ExtendedSql.Context context)
      throws SQLException, IOException {
    ShowTrain table = new ShowTrain();
    List<Version> versions;
    if (statement.allVersions()) {
      versions = Models.list(context, statement.model());
      table.addOrigin();
      table.addMetrics(versions);
      table.addStatement();
    } else {
      // The first two columns are those of SQLFlow's SHOW TRAIN, for compatibility.
      versions = List.of(Models.version(context, statement.model()));
      table.add("Model", "VARCHAR", _ -> text(statement.model().text()));
      table.addStatement();
      table.addMetrics(versions);
      table.addOrigin();
    }
    List<List<Value>> rows =
        versions.stream()
            .map(version -> table.cells.stream().map(cell -> cell.apply(version)).toList())
            .toList();
    return context.results().read(new ListRows(table.columns, rows));
  }

  private void addStatement() {
    add("Train Statement", "VARCHAR", version -> text(version.model().statement()));
  }

  private void addOrigin() {
    add("Version", "BIGINT", version -> new Value.Int(version.number()));
    add("Trained", "VARCHAR", version -> text(version.time()));
    add("Run", "VARCHAR", version -> text(version.run()));
  }

  private void addMetrics(List<Version> versions) {
    add("Estimator", "VARCHAR", version -> text(version.model().estimator()));
    add("Rows", "BIGINT", version -> new Value.Int(version.model().rows()));
    versions.stream()
        .flatMap(version -> version.model().metrics().keySet().stream())
        .distinct()
        .forEach(
            name -> add(name, "DOUBLE", version -> number(version.model().metrics().get(name))));
  }

  private void add(String name, String type, Function<Version, Value> cell) {
    columns.add(new Column(name, type));
    cells.add(cell);
  }

  private static Value text(String text) {
    return text.isEmpty() ? Value.Null.NULL : Value.Text.of(text);
  }

  private static Value number(@Nullable Double number) {
    return number == null ? Value.Null.NULL : new Value.Real(number);
  }
}
