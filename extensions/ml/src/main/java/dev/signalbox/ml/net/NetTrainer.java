package dev.signalbox.ml.net;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Metrics;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.ExtendedException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Trains a DNNClassifier, DNNRegressor, LinearClassifier or LinearRegressor, once. */
public final class NetTrainer {
  /** Features with a label for each row: a finite value, or a class number from 0. */
  @SuppressWarnings("ArrayRecordComponent") // equals is never called.
  public record Rows(Matrix features, float[] labels, float @Nullable [] weights) {
    public Rows(Matrix features, float[] labels) {
      this(features, labels, null);
    }

    float weight(int row) {
      return weights == null ? 1 : weights[row];
    }
  }

  /**
   * A trained model.
   *
   * @param training the loss and {@code validation.metrics} on the training rows
   * @param validation the same on the validation rows; empty without them
   */
  public record Result(Net net, Map<String, Double> training, Map<String, Double> validation) {}

  private static final int REPORTS = 10;
  private static final long REPORT_INTERVAL_NANOS = 5_000_000_000L;
  private static final int ROWS_PER_CANCELLATION_CHECK = 32;

  /** The loss above which training has diverged. Random guessing gives a loss of about 1. */
  private static final double DIVERGED_LOSS = 100;

  private final boolean linear;
  private final Attributes attributes;
  private final Consumer<String> log;
  private final BooleanSupplier cancelled;
  private final SplittableRandom random;
  private final List<String> metrics;
  private final Scoring scoring;
  private long reportedNanos = System.nanoTime();

  public NetTrainer(
      Estimator estimator,
      Attributes attributes,
      Scoring scoring,
      Consumer<String> log,
      BooleanSupplier cancelled) {
    this.scoring = scoring;
    this.linear =
        estimator == Estimator.LINEAR_CLASSIFIER || estimator == Estimator.LINEAR_REGRESSOR;
    this.attributes = attributes;
    this.log = log;
    this.cancelled = cancelled;
    random = new SplittableRandom(attributes.integer("train.seed"));
    metrics =
        Stream.concat(Stream.of("loss"), attributes.texts("validation.metrics").stream())
            .distinct()
            .toList();
  }

  /**
   * Trains on at least one row.
   *
   * @param outputs 1 for a regression, and otherwise the number of classes
   * @param start an earlier model to continue from, with its layers and scaling; it is not changed
   * @throws SQLException if the statement is cancelled
   */
  public Result train(Rows training, @Nullable Rows validation, int outputs, @Nullable Net start)
      throws SQLException {
    // Rejects an unsuitable metric before training starts.
    Metrics _ = new Metrics(metrics, outputs);
    List<Integer> hidden = linear ? List.of() : attributes.integers("model.hidden_units");
    Net net =
        start == null
            ? Net.random(Scaling.fit(training, outputs == 1), hidden, outputs, random)
            : resume(start, hidden, training.features().columns(), outputs);
    fit(net, training, validation);
    Map<String, Double> fitted = evaluate(net, training);
    double loss = Objects.requireNonNull(fitted.get("loss"));
    double unit = Math.pow(net.scaling.labelDeviation(), 2);
    // A very high loss means that training diverged, but only for a new model. A continued model
    // keeps its old label scaling, under which the loss on new labels may rightly be high.
    if (!Double.isFinite(loss) || (start == null && loss > DIVERGED_LOSS * unit)) {
      throw diverged();
    }
    return new Result(net, fitted, validation == null ? Map.of() : evaluate(net, validation));
  }

  private Net resume(Net start, List<Integer> hidden, int features, int outputs) {
    List<Integer> wanted =
        linear || attributes.has("model.hidden_units") ? hidden : start.hiddenUnits();
    if (!wanted.equals(start.hiddenUnits())
        || features != start.features()
        || outputs != start.outputs()) {
      throw new ExtendedException(
          ErrorCode.MODEL_LAYERS_DIFFER,
          "the model after USING has %d features, hidden units %s and %d outputs, but this statement has %d, %s and %d. Use the same shape, or remove USING."
              .formatted(
                  start.features(),
                  start.hiddenUnits(),
                  start.outputs(),
                  features,
                  wanted,
                  outputs));
    }
    return Net.fromBytes(start.toBytes());
  }

  private void fit(Net net, Rows training, @Nullable Rows validation) throws SQLException {
    int rows = training.features().rows();
    Optimizer.Rule rule = rule();
    Schedule schedule = Schedule.of(attributes, rows, rule.defaultRate * (linear ? 3 : 1));
    announce(schedule);
    // With a smaller L2 penalty, a regression network overfits a few hundred noisy rows.
    double defaultL2 = linear ? 1 : net.outputs() == 1 ? 10 : 3;
    double penalty = attributes.number("model.l2", defaultL2) / rows;
    Optimizer optimizer =
        new Optimizer(net, rule, attributes.number("optimizer.momentum"), penalty);
    Propagation propagation =
        new Propagation(net, linear ? 0 : attributes.number("model.dropout"), random);
    float[][][] gradient = net.zeros();
    int[] order = IntStream.range(0, rows).toArray();
    long step = 0;
    for (long epoch = 1; step < schedule.steps(); epoch++) {
      shuffle(order);
      double loss = 0;
      int done = 0;
      while (done < rows && step < schedule.steps()) {
        int count = Math.min(schedule.batchRows(), rows - done);
        for (int i = 0; i < count; i++) {
          checkCancellation(i);
          int row = order[done++];
          loss +=
              propagation.addGradient(
                  training.features(), row, training.labels()[row], training.weight(row), gradient);
        }
        if (!Double.isFinite(loss)) {
          throw diverged();
        }
        // A short last batch is divided by the full size too, so that all rows weigh the same.
        optimizer.step(gradient, schedule.batchRows(), schedule.rateAt(step++));
        if (done < rows && step < schedule.steps() && reportIsOverdue()) {
          report(
              net,
              "epoch %d/%d, row %d".formatted(epoch, schedule.epochs(), done),
              loss / done,
              null);
        }
      }
      if (reportsEpoch(epoch, schedule.epochs())) {
        report(net, "epoch " + epoch + "/" + schedule.epochs(), loss / done, validation);
      }
    }
  }

  private void announce(Schedule schedule) {
    log.accept(
        "%d epochs in batches of %d rows, %s with learning rate %s"
            .formatted(
                schedule.epochs(),
                schedule.batchRows(),
                attributes.text("model.optimizer"),
                number(schedule.rate())));
  }

  private Optimizer.Rule rule() {
    Optimizer.Rule rule =
        Optimizer.Rule.valueOf(attributes.text("model.optimizer").toUpperCase(Locale.ROOT));
    if (attributes.has("optimizer.momentum")
        && rule != Optimizer.Rule.SGD
        && rule != Optimizer.Rule.RMSPROP) {
      throw new ExtendedException(
          ErrorCode.SQL_INVALID_ATTRIBUTE,
          "optimizer.momentum needs model.optimizer=\"SGD\" or \"RMSprop\".",
          attributes.offset("optimizer.momentum"));
    }
    return rule;
  }

  private void shuffle(int[] order) {
    for (int i = order.length - 1; i > 0; i--) {
      int other = random.nextInt(i + 1);
      int row = order[i];
      order[i] = order[other];
      order[other] = row;
    }
  }

  private boolean reportsEpoch(long epoch, long epochs) {
    return epoch == 1
        || epoch == epochs
        || epoch % Math.ceilDiv(epochs, REPORTS) == 0
        || attributes.integer("train.verbose") > 0
        || reportIsOverdue();
  }

  private boolean reportIsOverdue() {
    return System.nanoTime() - reportedNanos > REPORT_INTERVAL_NANOS;
  }

  private void report(Net net, String position, double loss, @Nullable Rows validation)
      throws SQLException {
    // A regression's loss is shown as the mean squared error in the label's own unit.
    double unit = net.outputs() == 1 ? 2 * Math.pow(net.scaling.labelDeviation(), 2) : 1;
    StringBuilder line = new StringBuilder(position + ": train-loss=" + number(loss * unit));
    if (validation != null) {
      evaluate(net, validation)
          .forEach((name, value) -> line.append(" validation-" + name + "=" + number(value)));
    }
    log.accept(line.toString());
    reportedNanos = System.nanoTime();
  }

  private Map<String, Double> evaluate(Net net, Rows rows) throws SQLException {
    Metrics totals = new Metrics(metrics, net.outputs(), scoring);
    Propagation propagation = new Propagation(net, 0, random);

    for (int row = 0; row < rows.features().rows(); row++) {
      checkCancellation(row);

      totals.add(
          propagation.predict(rows.features(), row), 0, rows.labels()[row], rows.weight(row));
    }
    return totals.values();
  }

  private void checkCancellation(int row) throws SQLException {
    if (row % ROWS_PER_CANCELLATION_CHECK == 0 && cancelled.getAsBoolean()) {
      throw new SQLException("The training was cancelled.");
    }
  }

  private ExtendedException diverged() {
    return new ExtendedException(
        ErrorCode.MODEL_DIVERGED,
        "the training diverged: its loss grew instead of falling. Lower optimizer.learning_rate, or remove it to use the default.",
        attributes.offset("optimizer.learning_rate"));
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.5g", value);
  }
}
