package dev.signalbox.ml.predict;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.RowProperty;
import dev.signalbox.ml.learn.Metrics;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.model.Scorecard;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.store.Models;
import dev.signalbox.ml.table.Destination;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** TO EVALUATE: writes one row of metrics, the loss first as in SQLFlow, the baseline's last. */
public final class Evaluation {
  private static final String BASELINE = "validation.baseline";
  private static final String CONFUSION = "validation.confusion_matrix";

  private final ExtendedSql.Context context;
  private final Model model;
  private final Attributes attributes;
  private final Scorecard scorecard;

  private Evaluation(ExtendedSql.Context context, Model model, Attributes attributes) {
    this.context = context;
    this.model = model;
    this.attributes = attributes;
    Scoring scoring =
        model.label().scoring(model.scoring(), attributes, "validation.", context.log()::line);
    this.scorecard = new Scorecard(attributes.texts("validation.metrics"), model.label(), scoring);
    if (attributes.bool(CONFUSION) && !model.label().classifies()) {
      throw attributes.invalid(CONFUSION, "needs a classifier.");
    }
  }

  /** Returns the number of rows written. */
  public static long run(ExtendedStatement.Evaluate statement, ExtendedSql.Context context)
      throws SQLException, IOException {

    Model model = Models.load(context, statement.model());
    Destination destination = new Destination(context, statement.table().orElse(null));
    if (model.isClustering()) {
      return ClusterEvaluation.run(statement, context, model, destination);
    }
    Evaluation evaluation = new Evaluation(context, model, Attributes.of(statement));

    String label = statement.label().map(Name::text).orElse(model.label().column());
    long selected = Select.read(context, statement.select(), rows -> evaluation.add(rows, label));
    evaluation.report(selected, label);
    return evaluation.attributes.bool(CONFUSION)
        ? evaluation.writeConfusion(destination)
        : evaluation.writeMetrics(destination, statement.table().isEmpty());
  }

  private long writeConfusion(Destination destination) throws SQLException, IOException {
    Label label = model.label();
    return destination.write(
        List.of(
            new TableColumn("actual", TableColumn.Type.TEXT),
            new TableColumn("predicted", TableColumn.Type.TEXT),
            new TableColumn("total", TableColumn.Type.DOUBLE)),
        rows -> {
          for (int actual = 0; actual < label.outputs(); actual++) {
            for (int predicted = 0; predicted < label.outputs(); predicted++) {
              Object[] row = {
                label.className(actual),
                label.className(predicted),
                scorecard.model().confusion(actual, predicted)
              };
              rows.add(row);
            }
          }
        });
  }

  private long writeMetrics(Destination destination, boolean returned)
      throws SQLException, IOException {
    Map<String, Double> values = new LinkedHashMap<>(scorecard.model().values());
    // A table gets the baseline's metrics only on request, because existing SQL programs depend on
    // its columns.
    if (attributes.has(BASELINE) ? attributes.bool(BASELINE) : returned) {
      scorecard.baseline().values().forEach((name, value) -> values.put("baseline_" + name, value));
    }
    List<TableColumn> columns =
        values.keySet().stream()
            .map(name -> new TableColumn(name, TableColumn.Type.DOUBLE))
            .toList();
    Object[] row = values.values().stream().map(value -> value.isNaN() ? null : value).toArray();
    return destination.write(columns, rows -> rows.add(row));
  }

  private long add(Batches batches, String label) throws SQLException {
    int position = ColumnNames.require(batches.columns(), label, "which is the label");
    FeatureMapping.Encoder encoder = model.features().bind(batches);
    RowProperty weights = RowProperty.of(attributes, "validation.weight_column", batches.columns());
    Progress progress = new Progress(context, "Evaluated");
    try (Predictor predictor = model.predictor()) {
      for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
        float[] scores = predictor.predict(encoder.encode(batch));
        float[] labels = model.label().encode(batch, position);
        for (int row = 0; row < labels.length; row++) {
          if (!Float.isNaN(labels[row])) {
            scorecard.add(
                scores, row, labels[row], weights == null ? 1 : weights.weight(batch, row));
          }
        }
        progress.report(batches.count());
      }
    }
    encoder.notices().forEach(context.log()::line);
    return batches.count();
  }

  private void report(long selected, String label) {
    Metrics metrics = scorecard.model();
    String weight = attributes.has("validation.weight_column") ? " and a weight above 0" : "";
    if (metrics.rows() == 0) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the query returns no rows with a value of \"" + label + "\"" + weight + " to evaluate.");
    }
    if (metrics.rows() < selected) {
      context
          .log()
          .line("Skipped " + (selected - metrics.rows()) + " rows without a label" + weight + ".");
    }
    scorecard.report("Evaluated", context.log()::line);
  }
}
