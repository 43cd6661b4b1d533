package dev.signalbox.ml.predict;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.cluster.Centers;
import dev.signalbox.ml.cluster.ClusterTotals;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.model.Scorecard;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.table.Destination;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;

/** TO EVALUATE of a KMeans model: one row with the loss, the inertia and the baseline's loss. */
final class ClusterEvaluation {
  private ClusterEvaluation() {}

  static long run(
      ExtendedStatement.Evaluate statement, Context context, Model model, Destination destination)
      throws SQLException, IOException {
    Attributes attributes = Attributes.of(statement);
    for (String name : attributes.names()) {
      if (name.startsWith("validation.")) {
        throw new ExtendedException(
            ErrorCode.MODEL_INVALID_CLAUSE,
            "a KMeans model is evaluated by its loss and inertia. Remove " + name + ".",
            attributes.offset(name));
      }
    }
    statement
        .label()
        .ifPresent(
            label -> context.log().line("KMeans does not use the label \"" + label.text() + "\"."));
    ClusterTotals totals =
        new ClusterTotals(Centers.fromBytes(model.parameters(), model.label().outputs()));
    long count =
        Select.read(
            context,
            statement.select(),
            batches -> {
              FeatureMapping.Encoder encoder = model.features().bind(batches);
              for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
                totals.add(encoder.encode(batch));
              }
              encoder.notices().forEach(context.log()::line);
              return batches.count();
            });
    if (count == 0) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS, "the query returns no rows to evaluate.");
    }
    Map<String, Double> values = totals.metrics();
    values.put("baseline_loss", totals.baselineLoss());
    context.log().line("Evaluated " + count + " rows:" + Scorecard.format(values));
    return destination.write(
        values.keySet().stream()
            .map(name -> new TableColumn(name, TableColumn.Type.DOUBLE))
            .toList(),
        rows -> rows.add(values.values().toArray()));
  }
}
