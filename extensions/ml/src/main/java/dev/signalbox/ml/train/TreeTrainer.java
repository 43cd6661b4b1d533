package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.LabelDerivation;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.read.Select;
import dev.signalbox.ml.tree.Booster;
import dev.signalbox.ml.tree.TreeData;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.TreeAttributes;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Trains XGBoost's boosters. */
final class TreeTrainer implements Trainer {
  static final String EARLY_STOPPING = "train.early_stopping_rounds";

  /** Attributes that {@link #configure} translates instead of passing them to XGBoost unchanged. */
  private static final Set<String> DERIVED =
      Set.of(
          "objective",
          "num_class",
          "eval_metric",
          ColumnParameters.MONOTONE,
          ColumnParameters.INTERACTION,
          ColumnParameters.WEIGHTS);

  private final Estimator estimator;
  private final Attributes attributes;
  private final Context context;

  TreeTrainer(Estimator estimator, Attributes attributes, Context context) {
    this.estimator = estimator;
    this.attributes = attributes;
    this.context = context;
  }

  @Override
  public Label label(LabelDerivation values) {
    if (estimator.isBoostedTrees()) {
      return estimator == Estimator.BOOSTED_TREES_REGRESSOR
          ? values.regression()
          : values.classes(attributes.integer("model.n_classes", 0), "model.n_classes");
    }
    String objective = attributes.text("objective", "");
    int declared = attributes.integer("num_class", 0);
    if (objective.startsWith("binary:")) {
      return values.classes(2, objective);
    }
    boolean classes =
        objective.isEmpty()
            ? declared > 0 || values.suggestsClasses()
            : objective.startsWith("multi:");
    return classes ? values.classes(declared, "num_class") : values.regression();
  }

  /**
   * Estimates training memory. A cell takes 4 bytes in our matrix, 8 in XGBoost's copy, and 2 in
   * the histogram index, which is built after the matrix is freed. Non-histogram methods also keep
   * sorted columns.
   */
  @Override
  public MemoryBudget.Need need(long rows, int width, int outputs) {
    boolean histogram =
        estimator != Estimator.GBLINEAR
            && Set.of("auto", "hist").contains(attributes.text("tree_method", "auto"));
    long cellBytes = histogram ? 12 : 28;
    return new MemoryBudget.Need(rows * (cellBytes * width + 40 + 20L * outputs), 8 * rows);
  }

  @Override
  public Result train(
      Plan plan, EncodedRows training, @Nullable EncodedRows validation, @Nullable Result validated)
      throws SQLException {
    Model earlier = plan.earlier();
    Target target = plan.target();
    Consumer<String> log = validated == null ? context.log()::line : _ -> {};
    Label label = target.label();
    String objective = objective(label, earlier);
    log.accept("Objective: " + objective + ".");
    if (target.scoring().positive() == 0) {
      log.accept(
          "XGBoost's eval_metric, base_score and SHAP values refer to the class '"
              + label.className(1)
              + "'.");
    }
    try (TreeData train = load(training);
        TreeData validate = validation == null ? null : load(validation);
        Booster booster =
            Booster.create(
                objective,
                label.outputs(),
                validate == null ? List.of(train) : List.of(train, validate))) {
      training.close();
      train.set("weight", training.weights(target.classWeights()));
      if (validate != null && validation != null) {
        validate.set("weight", validation.weights(Map.of()));
      }
      if (earlier != null) {
        booster.restore(earlier.parameters());
      }
      configure(booster, objective, label);
      constrain(booster, train, plan, objective, log);
      int rounds =
          validated != null
              ? validated.rounds()
              : attributes.integer(
                  estimator.isBoostedTrees() ? "model.n_trees" : "train.num_boost_round");
      return boost(booster, objective, train, validate, new Progress(log, rounds));
    }
  }

  /** Sets the parameters that refer to columns or classes. */
  private void constrain(
      Booster booster, TreeData train, Plan plan, String objective, Consumer<String> log) {
    ColumnParameters columns = new ColumnParameters(attributes, plan, log);
    train.set(ColumnParameters.WEIGHTS, columns.weights());
    if (attributes.has(ColumnParameters.MONOTONE)) {
      booster.set(
          ColumnParameters.MONOTONE,
          columns.monotone(plan.target(), objective.startsWith("multi:")));
    }
    if (attributes.has(ColumnParameters.INTERACTION)
        && !attributes.groups(ColumnParameters.INTERACTION).isEmpty()) {
      booster.set(ColumnParameters.INTERACTION, columns.interactions());
    }
    if (plan.target().scalesFirstClass(attributes)) {
      booster.set("scale_pos_weight", "1");
    }
  }

  private String objective(Label label, @Nullable Model earlier) {
    if (earlier == null) {
      String multi = label.outputs() == 2 ? "binary:logistic" : "multi:softprob";
      return attributes.text("objective", label.classifies() ? multi : "reg:squarederror");
    }
    String objective = attributes.text("objective", earlier.objective());
    if (!objective.equals(earlier.objective())) {
      throw Training.differs("the objective", earlier.objective(), attributes.offset("objective"));
    }
    String classes = estimator.isBoostedTrees() ? "model.n_classes" : "num_class";
    if (attributes.integer(classes, label.outputs()) != label.outputs()) {
      throw Training.differs(
          classes, String.valueOf(label.classes().size()), attributes.offset(classes));
    }
    return objective;
  }

  private static TreeData load(EncodedRows rows) {
    return TreeData.of(rows.features(), rows.width(), rows.labels());
  }

  private void configure(Booster booster, String objective, Label label) {
    if (estimator.isBoostedTrees()) {
      TreeAttributes.BOOSTED_TREES_PARAMETERS.forEach(
          (name, parameter) -> booster.set(parameter, attributes.text(name)));
    } else {
      booster.set("booster", estimator.label().substring("xgboost.".length()));
    }
    booster.set("objective", objective);
    if (objective.startsWith("multi:")) {
      booster.set("num_class", Integer.toString(label.outputs()));
    }
    // Without an explicit seed, the random state of an earlier statement could carry over.
    booster.set("seed", "0");
    for (String name : attributes.names()) {
      if (!name.contains(".") && !DERIVED.contains(name)) {
        booster.set(TreeAttributes.canonical(name), parameter(name));
      }
    }
    attributes.texts("eval_metric").forEach(metric -> booster.set("eval_metric", metric));
    int processors = Runtime.getRuntime().availableProcessors();
    int asked = attributes.integer("nthread", attributes.integer("n_jobs", 0));
    // gblinear gets one thread, because its result would otherwise depend on thread timing.
    int threads = estimator == Estimator.GBLINEAR ? 1 : asked > 0 ? asked : processors;
    booster.set("nthread", Integer.toString(Math.min(threads, processors)));
  }

  private String parameter(String name) {
    return switch (name) {
      case "one_drop", "seed_per_iteration" -> attributes.bool(name) ? "1" : "0";

      default -> attributes.text(name);
    };
  }

  private Result boost(
      Booster booster,
      String objective,
      TreeData train,
      @Nullable TreeData validate,
      Progress progress)
      throws SQLException {
    int rounds = progress.rounds();
    int earlyStoppingRounds = validate == null ? 0 : attributes.integer(EARLY_STOPPING, 0);
    int before = booster.rounds();
    Map<String, Double> best = Map.of();
    byte[] bestModel = {};
    int bestRound = 0;
    for (int round = 1; round <= rounds; round++) {
      Select.checkCancelled(context.cancellation());
      booster.update(before + round - 1, train);
      if (earlyStoppingRounds == 0 && !progress.isDue(round)) {
        continue;
      }
      Map<String, Double> metrics = evaluate(booster, train, validate);
      progress.report(round, metrics);
      if (earlyStoppingRounds == 0 || best.isEmpty() || improves(metrics, best)) {
        best = metrics;
        bestRound = round;
        bestModel = earlyStoppingRounds > 0 || round == rounds ? booster.toBytes() : bestModel;
      } else if (round - bestRound >= earlyStoppingRounds) {
        break;
      }
    }
    if (bestRound < rounds) {
      context.log().line("Early stopping: the model is that of round " + bestRound + ", the best.");
    }
    if (estimator == Estimator.DART) {
      booster.restore(bestModel);
      booster.applyTreeWeights();
      bestModel = booster.toBytes();
    }
    return new Result(objective, bestRound, best, bestModel);
  }

  private static Map<String, Double> evaluate(
      Booster booster, TreeData train, @Nullable TreeData validate) {
    Map<String, Double> metrics = new LinkedHashMap<>();
    booster.evaluate(train).forEach((name, value) -> metrics.put("train-" + name, value));
    if (validate != null) {
      booster.evaluate(validate).forEach((name, value) -> metrics.put("validation-" + name, value));
    }
    return metrics;
  }

  /** Compares only the last validation metric, as XGBoost's Python package does. */
  private static boolean improves(Map<String, Double> metrics, Map<String, Double> best) {
    Map.Entry<String, Double> last = List.copyOf(metrics.entrySet()).getLast();
    double before = best.getOrDefault(last.getKey(), Double.NaN);
    return last.getKey().matches("validation-(auc|aucpr|(map|ndcg|pre)([-@].*)?)")
        ? last.getValue() > before
        : last.getValue() < before;
  }
}
