package dev.signalbox.ml.train;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.ml.feature.ColumnClauses;
import dev.signalbox.ml.feature.FeatureDerivation;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.LabelDerivation;
import dev.signalbox.ml.feature.RowProperty;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.ml.store.ModelStore;
import dev.signalbox.ml.store.Models;
import dev.signalbox.ml.train.MemoryBudget.Need;
import dev.signalbox.ml.tree.NativeLibrary;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.database.ReadOnlyException;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement.Train;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs one TO TRAIN statement. The stored model is replaced only after training has succeeded. */
public final class Training implements AutoCloseable {
  private static final String VALIDATION = "validation.select";
  private static final String WEIGHT = "model.weight_column";

  /** Fewer rows are not split by default, because the validation metrics would be mostly noise. */
  private static final int SPLIT_ROWS_MIN = 50;

  private final Train statement;
  private final Context context;
  private final Estimator estimator;
  private final Attributes attributes;
  private final Trainer trainer;
  private final CompletableFuture<Void> libraryLoaded;
  private final MemoryBudget budget = MemoryBudget.ofProcess();
  private final List<Spool> spools = new ArrayList<>();
  private final List<EncodedRows> encoded = new ArrayList<>();

  private Training(Train statement, Context context) {
    this.statement = statement;
    this.context = context;
    this.estimator = Estimator.of(statement.estimator());
    this.attributes = Attributes.of(statement);
    this.libraryLoaded =
        estimator.isXgboost() ? NativeLibrary.preload() : CompletableFuture.completedFuture(null);
    this.trainer =
        estimator.isXgboost()
            ? new TreeTrainer(estimator, attributes, context)
            : new NetworkTrainer(estimator, attributes, context);
  }

  /** Returns the number of rows that the model was trained on. */
  public static long run(Train statement, Context context) throws SQLException, IOException {
    new ModelStore(context).check(statement.model());
    Name startFrom = statement.startFrom().orElse(null);
    Model earlier = startFrom == null ? null : Models.load(context, startFrom);
    Model model;
    try {
      model =
          Estimator.of(statement.estimator()) == Estimator.KMEANS
              ? new ClusterTraining(statement, context).train()
              : supervised(statement, context, earlier);
    } catch (OutOfMemoryError e) {
      throw new ExtendedException(
          ErrorCode.MODEL_DATA_TOO_LARGE,
          "the training data does not fit in memory. Select fewer rows or columns.");
    }
    Select.checkCancelled(context.cancellation());
    Models.save(context, statement.model(), model);
    context.log().line("Stored the model " + statement.model().text() + ".");
    return model.rows();
  }

  private static Model supervised(Train statement, Context context, @Nullable Model earlier)
      throws SQLException, IOException {
    try (Training training = new Training(statement, context)) {
      return training.train(earlier);
    }
  }

  private Model train(@Nullable Model earlier) throws SQLException, IOException {
    String request = Split.request(attributes).orElse(null);
    if (request != null && attributes.has(VALIDATION)) {
      throw attributes.invalid(request, "cannot be combined with validation.select.");
    }
    Examples training = earlier == null ? derive() : continueFrom(earlier);
    Examples validation = attributes.has(VALIDATION) ? validation(training) : null;
    FeatureMapping features = training.features();
    Label label = training.label();
    long selected = training.rows().rows();
    checkMemory(features.width(), label.outputs(), "%,d rows of %,d features");
    log(
        String.format(
            Locale.ROOT,
            "Training %s on %,d rows of %,d features to predict %s%s.",
            estimator.label(),
            selected,
            features.width(),
            label.column(),
            label.classifies() ? " (" + label.outputs() + " classes)" : ""));
    List<String> columns = training.rows().columns().stream().map(Column::name).toList();
    Split split = validation == null ? split(training, earlier) : null;
    EncodedRows rows =
        encode(training, RowProperty.of(attributes, WEIGHT, training.rows().columns()), split);
    if (rows.count() < selected) {
      log(
          String.format(
              Locale.ROOT,
              "Skipped %,d rows without a label%s.",
              selected - rows.count(),
              attributes.has(WEIGHT) ? " and a weight above 0" : ""));
    }
    Target target = Target.of(label, rows, earlier, attributes, this::log);
    Fitting fitting =
        new Fitting(
            estimator,
            attributes,
            context,
            trainer,
            new Trainer.Plan(features, columns, target, earlier));
    if (validation != null) {
      return fitting.validated(rows, encode(validation, validationWeights(validation), null));
    }
    return split == null ? fitting.unvalidated(rows) : fitting.split(rows, split);
  }

  /**
   * Null for no split. Unless the statement requests one, it is skipped for too few rows, too
   * little memory, or when continuing an earlier model.
   */
  private @Nullable Split split(Examples training, @Nullable Model earlier) {
    if (Split.isOff(attributes)) {
      return null;
    }
    boolean requested = Split.request(attributes).isPresent();
    long rows = training.rows().rows();
    if (!requested && (earlier != null || rows < SPLIT_ROWS_MIN)) {
      log(
          "No rows are held out, because "
              + (earlier == null ? "there are too few." : "the earlier model may have seen them."));
      return null;
    }
    try {
      int width = training.features().width();
      checkMemory(
          width,
          training.label().outputs(),
          Split.need(attributes, rows, width, estimator.isXgboost()),
          "%,d rows of %,d features with a validation split");
    } catch (ExtendedException e) {
      if (requested) {
        throw e;
      }
      log("No rows are held out, because a split does not fit in memory.");
      return null;
    }
    if (earlier != null) {
      log(
          WarningCode.ML_VALIDATION.prefix()
              + "if the earlier model has seen the held-out rows, the validation metrics are too good. Use validation.select with new rows.");
    }
    return new Split(attributes, training);
  }

  private @Nullable RowProperty validationWeights(Examples validation) {
    List<Column> columns = validation.rows().columns();
    if (attributes.has(WEIGHT) && ColumnNames.find(columns, attributes.text(WEIGHT)).isEmpty()) {
      log(
          "validation.select has no column \""
              + attributes.text(WEIGHT)
              + "\", so its rows have the weight 1.");
      return null;
    }
    return RowProperty.of(attributes, WEIGHT, columns);
  }

  private EncodedRows encode(
      Examples examples, @Nullable RowProperty weights, @Nullable Split split) throws SQLException {
    EncodedRows rows =
        new EncodedRows(
            Math.toIntExact(examples.rows().rows()),
            examples.features().width(),
            estimator.isXgboost(),
            weights != null);
    encoded.add(rows);
    examples.drain(rows, weights, split, context.cancellation());
    return rows;
  }

  /** The positions of the label, the weight and the time. */
  private Set<Integer> nonFeatures(List<Column> columns) {
    Set<Integer> positions = new HashSet<>(Set.of(labelPosition(columns)));
    for (String attribute : List.of(WEIGHT, Split.TIME)) {
      RowProperty property = RowProperty.of(attributes, attribute, columns);
      if (property != null) {
        positions.add(property.position());
      }
    }
    return positions;
  }

  private void log(String line) {
    context.log().line(line);
  }

  private Examples derive() throws SQLException, IOException {
    String normalForm = ColumnClauses.normalForm(statement.columns());
    Spool rows =
        Select.read(
            context,
            statement.select(),
            batches -> {
              List<Column> columns = batches.columns();
              columns.forEach(column -> ColumnNames.find(columns, column.name()));
              Set<Integer> exact = new HashSet<>(clauses(columns).categoryColumns());
              exact.addAll(nonFeatures(columns));
              return read(batches, exact, "the query");
            });
    int position = labelPosition(rows.columns());
    Label label = trainer.label(new LabelDerivation(rows, position));
    FeatureMapping features =
        new FeatureDerivation(rows, context.log()::line)
            .derive(clauses(rows.columns()), normalForm, nonFeatures(rows.columns()));
    return new Examples(rows, position, features, label);
  }

  private ColumnClauses clauses(List<Column> columns) {
    return new ColumnClauses(statement.columns(), columns, labelPosition(columns));
  }

  private int labelPosition(List<Column> columns) {
    Name label =
        statement
            .label()
            .orElseThrow(
                () ->
                    new ExtendedException(
                        ErrorCode.MODEL_INVALID_CLAUSE,
                        estimator.label() + " needs a LABEL clause.",
                        statement.estimator().offset()));
    return ColumnNames.require(columns, label.text(), "which is the label");
  }

  /** Reuses the earlier model's features and classes, because its weights depend on them. */
  private Examples continueFrom(Model earlier) throws SQLException, IOException {
    if (!earlier.estimator().equals(estimator.label())) {
      throw differs("the estimator", earlier.estimator(), statement.estimator().offset());
    }
    String clause = earlier.features().clause();
    if (!statement.columns().isEmpty()
        && !ColumnClauses.normalForm(statement.columns()).equalsIgnoreCase(clause)) {
      int offset = statement.columns().getFirst().columns().getFirst().offset();
      throw differs("the COLUMN clause", clause.isEmpty() ? "none" : clause, offset);
    }
    Examples examples = read(statement.select(), earlier.features(), earlier.label(), "the query");
    List<Column> columns = examples.rows().columns();
    List<String> unused = new ArrayList<>(columns.stream().map(Column::name).toList());
    nonFeatures(columns).forEach(position -> unused.remove(columns.get(position).name()));
    earlier.features().columns().forEach(used -> unused.removeIf(used::equalsIgnoreCase));
    if (!unused.isEmpty()) {
      log("The earlier model does not use " + ColumnNames.list(unused) + ".");
    }
    earlier.features().describe().forEach(context.log()::line);
    return examples;
  }

  /** The error for a setting that must be the same as in the model after USING. */
  static ExtendedException differs(String setting, String earlier, int offset) {
    return new ExtendedException(
        ErrorCode.MODEL_INVALID_CLAUSE,
        "%s differs from that of the model after USING (%s). Make them the same, or"
                .formatted(setting, earlier)
            + " remove USING to train a new model.",
        offset);
  }

  private Examples validation(Examples training) throws SQLException, IOException {
    String sql = attributes.text(VALIDATION).strip().replaceFirst(";$", "");
    try {
      return read(sql, training.features(), training.label(), VALIDATION);
    } catch (ExtendedException e) {
      throw e.at(attributes.offset(VALIDATION));
    } catch (SQLException e) {
      if (e instanceof ReadOnlyException || context.cancellation().cancelled()) {
        throw e;
      }
      // The database's error position is relative to that query, not to the user's statement.
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "validation.select failed: " + context.database().failure(e, sql).message(),
          attributes.offset(VALIDATION));
    }
  }

  private Examples read(String sql, FeatureMapping features, Label label, String query)
      throws SQLException, IOException {
    return Select.read(
        context,
        sql,
        batches -> {
          List<Column> columns = batches.columns();
          FeatureMapping.Encoder _ = features.bind(columns);
          int position = labelPosition(columns);
          Set<Integer> exact = new HashSet<>(Set.of(position));
          features
              .categoryColumns()
              .forEach(name -> ColumnNames.find(columns, name).ifPresent(exact::add));
          return new Examples(read(batches, exact, query), position, features, label);
        });
  }

  private Spool read(Batches batches, Set<Integer> exact, String query) throws SQLException {
    Spool rows = new Spool(batches.columns(), exact);
    spools.add(rows);
    for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
      rows.add(batch);
      // Fails early for an oversized result. Assumes one feature per column, except the label.
      checkMemory(batches.columns().size() - 1, 1, "the first %,d rows of %,d columns");
    }
    if (rows.rows() == 0) {
      throw new ExtendedException(ErrorCode.MODEL_INVALID_ROWS, query + " returned no rows.");
    }
    return rows;
  }

  /** {@code format} describes the data in the error, given its row count and width. */
  private void checkMemory(int width, int outputs, String format) {
    checkMemory(width, outputs, new Need(0, 0), format);
  }

  private void checkMemory(int width, int outputs, Need extra, String format) {
    long rows = spools.stream().mapToLong(Spool::rows).sum();
    long heap = spools.stream().mapToLong(Spool::heapBytes).sum();
    long held = heap + spools.stream().mapToLong(Spool::nativeBytes).sum();
    Need need = new Need(held, heap).plus(extra).plus(trainer.need(rows, width, outputs));
    budget.check(need, held, () -> String.format(Locale.ROOT, format, rows, width));
  }

  @Override
  public void close() {
    spools.forEach(Spool::close);
    encoded.forEach(EncodedRows::close);
    // Waits for the native library to load, so that its temporary file is deleted before exit.
    libraryLoaded.join();
  }
}
