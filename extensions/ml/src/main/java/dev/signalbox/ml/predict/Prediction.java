package dev.signalbox.ml.predict;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.store.Models;
import dev.signalbox.ml.table.ComputedColumns;
import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** TO PREDICT: writes or returns the selected rows with a prediction for each. */
public final class Prediction {
  private final ExtendedSql.Context context;
  private final Model model;
  private final Scoring scoring;
  private final Predictor predictor;
  private final boolean probabilities;

  private Prediction(
      ExtendedSql.Context context, Model model, Predictor predictor, boolean probabilities) {
    this.context = context;
    this.model = model;
    this.scoring =
        model.isClustering()
            ? Scoring.DEFAULT
            : model
                .label()
                .scoring(
                    model.scoring(),
                    Attributes.of(context.statement()),
                    "predict.",
                    context.log()::line);
    this.predictor = predictor;
    this.probabilities = probabilities;
  }

  /** Returns the number of rows written. */
  public static long run(ExtendedStatement.Predict statement, ExtendedSql.Context context)
      throws SQLException, IOException {
    Tables tables = new Tables(context);
    Model model = Models.load(context, statement.model());
    Attributes attributes = Attributes.of(statement);
    boolean probabilities = attributes.bool("predict.probabilities");
    boolean clusters = model.isClustering();
    if (probabilities && (clusters || !model.label().classifies())) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          (clusters ? "a KMeans" : "a regression")
              + " model has no probabilities. Remove predict.probabilities.",
          attributes.offset("predict.probabilities"));
    }
    if (model.isClustering() && attributes.has("predict.threshold")) {
      throw attributes.invalid("predict.threshold", "needs a classifier with two classes.");
    }
    tables.protectSourcesOf(model.statement());
    try (Predictor predictor = model.predictor()) {
      Prediction prediction = new Prediction(context, model, predictor, probabilities);
      return ComputedColumns.write(
          tables,
          statement.table().orElse(null),
          statement.select(),
          prediction.columns(tables.fold(statement.column())),
          prediction::compute);
    }
  }

  private List<TableColumn> columns(String name) {
    TableColumn.Type type =
        switch (model.label().type()) {
          case BOOLEAN -> TableColumn.Type.BOOLEAN;
          case INTEGER -> TableColumn.Type.BIGINT;
          case REAL, DECIMAL -> TableColumn.Type.DOUBLE;
          case TEXT -> TableColumn.Type.TEXT;
        };
    List<TableColumn> columns = new ArrayList<>(List.of(new TableColumn(name, type)));
    for (int i = 0; probabilities && i < model.label().outputs(); i++) {
      columns.add(new TableColumn(name + "_" + classValue(i), TableColumn.Type.DOUBLE));
    }
    return columns;
  }

  private Object classValue(int number) {
    Label label = model.label();
    String text = label.classes().get(number);
    return switch (label.type()) {
      case BOOLEAN -> label.classValue(number).equals(new Value.Bool(true));
      case INTEGER -> Long.valueOf(text);
      case REAL, DECIMAL -> Double.valueOf(text);
      case TEXT -> text;
    };
  }

  private void compute(ComputedColumns.Selected selected, RowWriter rows)
      throws SQLException, IOException {
    // Only the features are fetched. The other selected columns are copied to the result.
    List<String> features = new ArrayList<>();
    for (String feature : model.features().columns()) {
      int position = ColumnNames.require(selected.columns(), feature, "which the model needs");
      features.add(selected.columns().get(position).name());
    }
    selected.read(features, false, batches -> predict(batches, rows));
  }

  private long predict(Batches batches, RowWriter rows) throws SQLException {
    Label label = model.label();
    FeatureMapping.Encoder encoder = model.features().bind(batches);
    Object[] classes =
        IntStream.range(0, label.classes().size()).mapToObj(this::classValue).toArray();
    Object[] values = new Object[2 + (probabilities ? classes.length : 0)];
    Progress progress = new Progress(context, "Predicted");
    for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
      float[] scores = predictor.predict(encoder.encode(batch));
      for (int row = 0; row < batch.rows(); row++) {
        values[0] = ((Value.Int) batch.value(row, 0)).value();
        values[1] =
            label.classifies()
                ? classes[scoring.decide(scores, row * classes.length, classes.length)]
                : widen(scores[row]);
        for (int i = 2; i < values.length; i++) {
          values[i] = widen(scores[row * classes.length + i - 2]);
        }
        rows.add(values);
      }
      progress.report(batches.count());
    }
    encoder.notices().forEach(context.log()::line);
    return batches.count();
  }

  /** Widens through decimal text, so that 0.1 does not become 0.10000000149. */
  private static Double widen(float score) {
    return Double.valueOf(Float.toString(score));
  }
}
