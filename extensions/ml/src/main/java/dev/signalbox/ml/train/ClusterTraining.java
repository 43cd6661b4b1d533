package dev.signalbox.ml.train;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.cluster.Centers;
import dev.signalbox.ml.cluster.ClusterTotals;
import dev.signalbox.ml.cluster.KMeans;
import dev.signalbox.ml.feature.ColumnClauses;
import dev.signalbox.ml.feature.FeatureDerivation;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.model.Scorecard;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement.Train;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Trains KMeans, which has no label. The model's classes are the numbers of its clusters. */
final class ClusterTraining {
  private final Train statement;
  private final Context context;
  private final Attributes attributes;
  private final MemoryBudget budget = MemoryBudget.ofProcess();
  private final List<Matrix> matrices = new ArrayList<>();

  ClusterTraining(Train statement, Context context) {
    this.statement = statement;
    this.context = context;
    this.attributes = Attributes.of(statement);
  }

  Model train() throws SQLException, IOException {
    FeatureMapping features = Select.read(context, statement.select(), this::read);
    long rows = matrices.stream().mapToLong(Matrix::rows).sum();
    log(
        String.format(
            Locale.ROOT,
            "Training KMeans on %,d rows of %,d features to find %d clusters.",
            rows,
            features.width(),
            attributes.integer("center_count")));
    log(
        attributes.bool("standardize")
            ? "Features are standardized, except those with only 0 and 1. To keep their units, set standardize = False."
            : "Features keep their units, so those with large values decide the clusters.");
    reportMissing(features);
    Centers centers =
        KMeans.fit(matrices, attributes, this::log, context.cancellation()::cancelled);
    Select.checkCancelled(context.cancellation());
    ClusterTotals totals = KMeans.totals(centers, matrices);
    List<String> names = features.names();
    List<String> classes = new ArrayList<>();
    for (int cluster = 0; cluster < centers.outputs(); cluster++) {
      List<String> center = new ArrayList<>();
      for (int i = 0; i < names.size(); i++) {
        center.add(names.get(i) + " " + (float) centers.coordinate(cluster, i));
      }
      log(
          String.format(
              Locale.ROOT,
              "Cluster %d has %,d rows around %s.",
              cluster,
              totals.size(cluster),
              ColumnNames.list(center)));
      classes.add(Integer.toString(cluster));
    }
    Map<String, Double> metrics = new LinkedHashMap<>();
    totals.metrics().forEach((name, value) -> metrics.put("train-" + name, value));
    metrics.put("baseline-loss", totals.baselineLoss());
    log("Final metrics:" + Scorecard.format(metrics));
    Label label = new Label("cluster_index", "BIGINT", Label.Type.INTEGER, classes);
    return new Model(
        Estimator.of(statement.estimator()).label(),
        "",
        context.source().body().text(),
        features,
        label,
        rows,
        metrics,
        centers.toBytes());
  }

  private FeatureMapping read(Batches batches) throws SQLException {
    List<Integer> used = featurePositions(batches.columns());
    List<Column> columns = used.stream().map(batches.columns()::get).toList();
    ColumnClauses clauses = new ColumnClauses(statement.columns(), columns, -1);
    try (Spool rows = new Spool(columns, clauses.categoryColumns())) {
      for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
        rows.add(new Batch(batch.rows(), used.stream().map(batch.columns()::get).toList()));
        checkMemory(rows, columns.size());
      }
      if (rows.rows() == 0) {
        throw new ExtendedException(ErrorCode.MODEL_INVALID_ROWS, "the query returned no rows.");
      }
      FeatureMapping features =
          new FeatureDerivation(rows, this::log)
              .derive(clauses, ColumnClauses.normalForm(statement.columns()), -1);
      checkMemory(rows, features.width());
      FeatureMapping.Encoder encoder = features.bind(columns);
      for (int batch = 0; batch < rows.batches(); batch++) {
        matrices.add(encoder.encode(rows.batch(batch)));
      }
      return features;
    }
  }

  private List<Integer> featurePositions(List<Column> columns) {
    Set<Integer> excluded = new HashSet<>();
    for (String name : attributes.texts("excluded_columns")) {
      if (!name.isEmpty()) {
        excluded.add(ColumnNames.require(columns, name, "which excluded_columns names"));
      }
    }
    statement
        .label()
        .ifPresent(
            label -> {
              excluded.add(ColumnNames.require(columns, label.text(), "which is the label"));
              log("KMeans does not use the label \"" + label.text() + "\".");
            });
    if (excluded.size() == columns.size()) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the query has no features. Select columns that are not excluded.");
    }
    return IntStream.range(0, columns.size()).filter(i -> !excluded.contains(i)).boxed().toList();
  }

  private void reportMissing(FeatureMapping features) {
    List<String> sources = features.sources();
    Set<String> incomplete = new LinkedHashSet<>();
    for (Matrix matrix : matrices) {
      for (int cell = 0; cell < matrix.values().length; cell++) {
        if (Float.isNaN(matrix.values()[cell])) {
          incomplete.add(sources.get(cell % matrix.columns()));
        }
      }
    }
    incomplete.forEach(
        name -> log("Column \"" + name + "\" has missing values, which count as its mean."));
  }

  private void checkMemory(Spool rows, int width) {
    long heap = rows.heapBytes() + KMeans.heapBytes(rows.rows(), width);
    budget.check(
        new MemoryBudget.Need(heap + rows.nativeBytes(), heap),
        rows.heapBytes() + rows.nativeBytes(),
        () -> String.format(Locale.ROOT, "%,d rows of %,d features", rows.rows(), width));
  }

  private void log(String line) {
    context.log().line(line);
  }
}
