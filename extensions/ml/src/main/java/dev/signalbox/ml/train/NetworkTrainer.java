package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.LabelDerivation;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.model.Scorecard;
import dev.signalbox.ml.net.Net;
import dev.signalbox.ml.net.NetTrainer;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Trains neural networks and linear models. */
final class NetworkTrainer implements Trainer {
  private static final String CLASSES = "model.n_classes";

  private final Estimator estimator;
  private final Attributes attributes;
  private final Context context;

  NetworkTrainer(Estimator estimator, Attributes attributes, Context context) {
    this.estimator = estimator;
    this.attributes = attributes;
    this.context = context;
  }

  @Override
  public Label label(LabelDerivation values) {
    return estimator == Estimator.DNN_CLASSIFIER || estimator == Estimator.LINEAR_CLASSIFIER
        ? values.classes(attributes.integer(CLASSES, 0), CLASSES)
        : values.regression();
  }

  /** Estimates memory for the matrix, the labels, and the shuffled row order. */
  @Override
  public MemoryBudget.Need need(long rows, int width, int outputs) {
    long bytes = rows * (4L * width + 12);
    return new MemoryBudget.Need(bytes, bytes);
  }

  @Override
  public Result train(
      Plan plan, EncodedRows training, @Nullable EncodedRows validation, @Nullable Result validated)
      throws SQLException {
    Model earlier = plan.earlier();
    Target target = plan.target();
    Consumer<String> log = validated == null ? context.log()::line : _ -> {};
    int outputs = target.label().outputs();
    if (attributes.integer(CLASSES, outputs) != outputs) {
      throw Training.differs(CLASSES, String.valueOf(outputs), attributes.offset(CLASSES));
    }
    NetTrainer.Rows rows = load(training, normalize(training.weights(target.classWeights())));
    NetTrainer.Result result =
        new NetTrainer(
                estimator, attributes, target.scoring(), log, context.cancellation()::cancelled)
            .train(
                rows,
                validation == null ? null : load(validation, validation.weights(Map.of())),
                outputs,
                earlier == null ? null : Net.fromBytes(earlier.parameters()));
    Map<String, Double> metrics = new LinkedHashMap<>();
    result.training().forEach((name, value) -> metrics.put("train-" + name, value));
    result.validation().forEach((name, value) -> metrics.put("validation-" + name, value));
    log.accept("Final metrics:" + Scorecard.format(metrics));
    return new Result("", 0, metrics, result.net().toBytes());
  }

  /** Scales the weights to a mean of 1, so their unit affects neither step size nor penalty. */
  private static float @Nullable [] normalize(float @Nullable [] weights) {
    if (weights != null) {
      double sum = 0;
      for (float weight : weights) {
        sum += weight;
      }
      for (int row = 0; row < weights.length; row++) {
        weights[row] = (float) (weights[row] / sum * weights.length);
      }
    }
    return weights;
  }

  private static NetTrainer.Rows load(EncodedRows rows, float @Nullable [] weights) {
    float[] values = (float[]) rows.features().heapBase().orElseThrow();
    return new NetTrainer.Rows(
        new Matrix(rows.count(), rows.width(), values), rows.labels(), weights);
  }
}
