package dev.signalbox.ml.train;

import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.model.Scorecard;
import dev.signalbox.ml.read.Select;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Fits a model to encoded rows, and measures it on rows that it has not learned from. */
record Fitting(
    Estimator estimator,
    Attributes attributes,
    Context context,
    Trainer trainer,
    Trainer.Plan plan) {
  private static final int BATCH_ROWS_MAX = 2048;

  Model unvalidated(EncodedRows rows) throws SQLException {
    if (attributes.has(TreeTrainer.EARLY_STOPPING)) {
      throw attributes.invalid(
          TreeTrainer.EARLY_STOPPING, "needs validation.select, or a validation.fraction above 0.");
    }
    Scorecard _ = scorecard(rows);
    context
        .log()
        .line("The model is not validated. Training metrics overstate its quality on new rows.");
    return model(trainer.train(plan, rows, null, null), rows);
  }

  Model validated(EncodedRows rows, EncodedRows validation) throws SQLException {
    return model(validate(rows, validation), rows);
  }

  Model split(EncodedRows rows, Split split) throws SQLException {
    int count = rows.count();
    BitSet held = split.heldOut();
    BitSet kept = held.get(0, count);
    kept.flip(0, count);
    if (held.isEmpty() || kept.isEmpty()) {
      String request = Split.request(attributes).orElse(null);
      if (request != null) {
        throw attributes.invalid(
            request,
            "cannot split these rows in two. Select more rows or times, or change validation.fraction.");
      }
      return unvalidated(rows);
    }
    context
        .log()
        .line(
            String.format(
                Locale.ROOT,
                "Holding out %,d of %,d rows for validation, %s.",
                held.cardinality(),
                count,
                split.describe()));
    Trainer.Result trial;
    try (EncodedRows validation = rows.copy(held);
        EncodedRows training = split.refits() ? rows.copy(kept) : rows.retain(kept)) {
      trial = validate(training, validation);
    }
    if (!split.refits()) {
      context
          .log()
          .line(
              "The stored model has not learned from the held-out rows (validation.refit = False).");
      return model(trial, rows);
    }
    context
        .log()
        .line(String.format(Locale.ROOT, "Training the stored model on all %,d rows.", count));
    Trainer.Result whole = trainer.train(plan, rows, null, trial);
    Map<String, Double> metrics = new LinkedHashMap<>(trial.metrics());
    metrics.putAll(whole.metrics());
    return model(whole.withMetrics(metrics), rows);
  }

  private Trainer.Result validate(EncodedRows training, EncodedRows validation)
      throws SQLException {
    Scorecard scorecard = scorecard(training);
    Trainer.Result result = trainer.train(plan, training, validation, null);
    if (result.objective().equals("survival:cox")) {
      // A Cox model's hazard ratio cannot be compared with the label, a survival time.
      return result;
    }
    int step = Math.min(BATCH_ROWS_MAX, plan.features().batchRows());
    try (Predictor predictor = model(result, training).predictor()) {
      for (int from = 0; from < validation.count(); from += step) {
        Select.checkCancelled(context.cancellation());
        Matrix batch = validation.matrix(from, step);
        float[] scores = predictor.predict(batch);
        for (int row = 0; row < batch.rows(); row++) {
          scorecard.add(scores, row, validation.label(from + row), validation.weight(from + row));
        }
      }
    }
    scorecard.report("Validated on", context.log()::line);
    Map<String, Double> metrics = new LinkedHashMap<>(result.metrics());
    scorecard
        .model()
        .values()
        .forEach((name, value) -> metrics.putIfAbsent("validation-" + name, value));
    scorecard.baseline().values().forEach((name, value) -> metrics.put("baseline-" + name, value));
    return result.withMetrics(metrics);
  }

  /** Creates the scorecard. Call it before training, because it rejects unsuitable metrics. */
  private Scorecard scorecard(EncodedRows training) {
    return new Scorecard(
        attributes.texts("validation.metrics"), plan.target().label(), scoring(training));
  }

  private Scoring scoring(EncodedRows training) {
    return plan.target().scoring().withBaseline(training.baseline(plan.target().label().outputs()));
  }

  private Model model(Trainer.Result result, EncodedRows training) {
    return new Model(
        estimator.label(),
        result.objective(),
        context.source().body().text(),
        plan.features(),
        plan.target().label(),
        training.count(),
        result.metrics(),
        result.parameters(),
        scoring(training));
  }
}
