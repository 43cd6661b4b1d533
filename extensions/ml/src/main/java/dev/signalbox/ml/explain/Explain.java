package dev.signalbox.ml.explain;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.store.Models;
import dev.signalbox.ml.table.ListRows;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.ml.tree.Booster;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Picture;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.Explainer;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Runs a SQL {@code TO EXPLAIN} statement, which returns a plot and a ranking of features. */
public final class Explain {
  private static final String KEYS = "explain.keys";
  private static final List<String> PERMUTATION_ATTRIBUTES =
      List.of("label_col", "explain.sample_rows", "explain.repeats");

  private final ExtendedStatement.Explain statement;
  private final ExtendedSql.Context context;
  private final Attributes attributes;
  private final Model model;
  private final Sources sources;
  private final Random random;

  private Explain(ExtendedStatement.Explain statement, ExtendedSql.Context context, Model model) {
    this.statement = statement;
    this.context = context;
    this.attributes = Attributes.of(statement);
    this.model = model;
    this.sources = Sources.of(model.features().sources());
    this.random = new Random(attributes.integer("seed"));
  }

  public static long run(ExtendedStatement.Explain statement, ExtendedSql.Context context)
      throws SQLException, IOException {
    return new Explain(statement, context, Models.load(context, statement.model())).run();
  }

  private long run() throws SQLException, IOException {
    Explainer explainer = explainer();
    if (statement.table().isPresent()) {
      new Tables(context).check(statement.table().get());
    }
    try (Predictor predictor = model.predictor()) {
      return switch (explainer) {
        case TREE -> shap((Booster) predictor);
        case XGBOOST -> splits((Booster) predictor);
        case PERMUTATION -> permutation(predictor);
      };
    }
  }

  private Explainer explainer() {
    Explainer natural = model.isXgboost() ? Explainer.TREE : Explainer.PERMUTATION;
    Explainer explainer = statement.explainer().map(Explainer::of).orElse(natural);
    boolean hasTrees = model.isXgboost() && !model.estimator().equals(Estimator.GBLINEAR.label());
    if (explainer != natural && explainer != Explainer.PERMUTATION && !hasTrees) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "%s cannot explain a %s model. Remove the USING clause, or use %s."
              .formatted(explainer.label(), model.estimator(), natural.label()),
          statement.explainer().orElseThrow().offset());
    }
    List<String> unused = PERMUTATION_ATTRIBUTES.stream().filter(attributes::has).toList();
    if (explainer != Explainer.PERMUTATION && !unused.isEmpty()) {
      context.log().line(explainer.label() + " does not use " + String.join(", ", unused) + ".");
    }
    if (attributes.has(KEYS) && (explainer != Explainer.TREE || statement.table().isEmpty())) {
      context.log().line(KEYS + " applies only to TreeExplainer with INTO.");
    }
    return explainer;
  }

  private long shap(Booster booster) throws SQLException, IOException {
    Shap shap = new Shap(booster, sources, random);
    if (statement.table().isEmpty()) {
      read(shap, null);
    } else {
      List<String> classes = booster.groups() == 1 ? List.of() : model.label().classes();
      try (TypedRows rows = new TypedRows()) {
        read(shap, new ShapTable(sources, classes, rows));
        new Tables(context)
            .replace(
                statement.table().get(), Tables.Content.RESULT, staging -> staging.write(rows));
      }
    }
    return report(shap.explanation(), shap.rows(), booster.groups() == 1);
  }

  private void keepKeys(List<Column> selected, ShapTable table) {
    Session source = new Session(context.database(), context.log(), context.cancellation());
    for (String key : attributes.texts(KEYS).stream().filter(name -> !name.isEmpty()).toList()) {
      int position = ColumnNames.require(selected, key, "which " + KEYS + " names");
      if (table.has(key)) {
        throw new ExtendedException(
            ErrorCode.MODEL_INVALID_ROWS,
            "the table has a column \""
                + key
                + "\" already. Select the key again under another name.",
            attributes.offset(KEYS));
      }
      source.requireExact(selected.get(position));
      table.keep(selected.get(position), position);
    }
    for (int i = 0; i < selected.size() && !attributes.has(KEYS); i++) {
      Column column = selected.get(i);
      if (!table.has(column.name())
          && !column.name().equalsIgnoreCase(model.label().column())
          && !source.rounds(column)) {
        table.keep(column, i);
      }
    }
  }

  private void read(Shap shap, @Nullable ShapTable table) throws SQLException, IOException {
    Select.read(
        context,
        statement.select(),
        batches -> {
          FeatureMapping.Encoder encoder = model.features().bind(batches);
          batches.limitRows(shap.batchRows());
          if (table != null) {
            keepKeys(batches.columns(), table);
          }
          for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
            shap.add(encoder.encode(batch), table == null ? _ -> {} : table.sink(batch));
          }
          return shap;
        });
    requireRows(shap.rows(), 1);
  }

  private long permutation(Predictor predictor) throws SQLException, IOException {
    int sampleRows = attributes.integer("explain.sample_rows");
    Permutation permutation =
        new Permutation(predictor, sources, sampleRows, random, context.cancellation());
    Select.read(
        context,
        statement.select(),
        batches -> {
          FeatureMapping.Encoder encoder = model.features().bind(batches);
          OptionalInt label = label(batches);
          for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
            permutation.add(
                encoder.encode(batch),
                label.isEmpty() ? null : model.label().encode(batch, label.getAsInt()));
          }
          return permutation;
        });
    requireRows(permutation.rows(), 2);
    Explanation explanation = permutation.explanation(attributes.integer("explain.repeats"));
    if (statement.table().isPresent()) {
      List<TableColumn> columns =
          sources.names().stream()
              .map(name -> new TableColumn(name, TableColumn.Type.DOUBLE))
              .toList();
      Object[] row = explanation.features().stream().map(Explanation.Entry::importance).toArray();
      new Tables(context).replace(statement.table().get(), columns, rows -> rows.add(row));
    }
    return report(explanation, permutation.sampledRows(), false);
  }

  private OptionalInt label(Batches batches) {
    return attributes.has("label_col")
        ? OptionalInt.of(
            ColumnNames.require(
                batches.columns(), attributes.text("label_col"), "which label_col names"))
        : ColumnNames.find(batches.columns(), model.label().column());
  }

  private long splits(Booster booster) throws SQLException, IOException {
    context
        .log()
        .line(
            "XGBoostExplainer counts the splits of the model's trees. It does not run the query.");
    Splits splits = new Splits(booster, sources);
    Explanation explanation = splits.explanation();
    if (statement.table().isPresent()) {
      List<TableColumn> columns =
          List.of(
              new TableColumn("feature", TableColumn.Type.TEXT),
              new TableColumn("fscore", TableColumn.Type.BIGINT),
              new TableColumn("gain", TableColumn.Type.DOUBLE));
      new Tables(context)
          .replace(
              statement.table().get(),
              columns,
              rows -> {
                for (Explanation.Entry entry : explanation.ranked()) {
                  rows.add(entry.name(), splits.count(entry.name()), entry.importance());
                }
              });
    }
    return report(explanation, model.rows(), false);
  }

  private static void requireRows(long rows, int min) {
    if (rows < min) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          rows == 0
              ? "the query returns no rows to explain, or only rows without a label."
              : "permutation importance shuffles rows, so it needs at least two.");
    }
  }

  private long report(Explanation explanation, long rows, boolean dotsByDefault)
      throws SQLException, IOException {
    context.log().line("Importance is the " + explanation.measure() + ", on " + rows + " rows.");
    SummaryPlot.Options options =
        new SummaryPlot.Options(
            attributes.text("summary.title", "Features of " + statement.model().text()),
            attributes.text("summary.plot_type", dotsByDefault ? "dot" : "bar").equals("dot"),
            attributes.integer("summary.max_display"),
            attributes.bool("summary.sort"),
            attributes.number("summary.alpha"),
            attributes.bool("summary.color_bar"));
    Value picture = Value.Text.of(SummaryPlot.draw(explanation, options));
    // The picture comes first, so that the ranking is the statement's last result.
    context.results().read(new ListRows(List.of(Picture.COLUMN), List.of(List.of(picture))));
    List<List<Value>> ranking =
        (options.sorted() ? explanation.ranked() : explanation.features())
            .stream()
                .map(
                    entry ->
                        List.<Value>of(
                            Value.Text.of(entry.name()), new Value.Real(entry.importance())))
                .toList();
    List<Column> columns =
        List.of(new Column("feature", "VARCHAR"), new Column("importance", "DOUBLE"));
    return context.results().read(new ListRows(columns, ranking));
  }
}
