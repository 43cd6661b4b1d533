package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.feature.LabelDerivation;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.net.Net;
import dev.signalbox.ml.net.NetTrainer;
import dev.signalbox.sql.child.Extension.Context;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import java.lang.foreign.MemorySegment;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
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

  /** The matrix, the labels, and the shuffled order of the rows. */
  @Override
  public MemoryBudget.Need need(long rows, int width, int outputs) {
    long bytes = rows * (4L * width + 12);
    return new MemoryBudget.Need(bytes, bytes);
  }

  @Override
  public Result train(Examples training, @Nullable Examples validation, @Nullable Model earlier)
      throws SQLException {
    int outputs = training.label().outputs();
    if (attributes.integer(CLASSES, outputs) != outputs) {
      throw Training.differs(CLASSES, String.valueOf(outputs), attributes.offset(CLASSES));
    }
    NetTrainer.Rows rows = load(training);
    NetTrainer.Result result =
        new NetTrainer(
                estimator, attributes, context.log()::line, context.cancellation()::cancelled)
            .train(
                rows,
                validation == null ? null : load(validation),
                outputs,
                earlier == null ? null : Net.fromBytes(earlier.parameters()));
    Map<String, Double> metrics = new LinkedHashMap<>();
    result.training().forEach((name, value) -> metrics.put("train-" + name, value));
    result.validation().forEach((name, value) -> metrics.put("validation-" + name, value));
    context.log().line("Final metrics:" + Progress.format(metrics));
    return new Result("", rows.labels().length, metrics, result.net().toBytes());
  }

  private NetTrainer.Rows load(Examples examples) throws SQLException {
    int width = examples.features().width();
    float[] values = new float[Math.toIntExact(examples.rows().rows() * width)];
    float[] labels = examples.drain(MemorySegment.ofArray(values), context.cancellation());
    return new NetTrainer.Rows(new Matrix(labels.length, width, values), labels);
  }
}
