package dev.signalbox.ml.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.net.NetTrainer.Result;
import dev.signalbox.ml.net.NetTrainer.Rows;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.Expression.ListOf;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.ExtendedStatement.Attribute;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class NetTest {
  private static final Rows QUADRANTS = rows(400, (a, b) -> a * b > 0 ? 1 : 0);
  private static final Rows PLANE = rows(400, (a, b) -> 5e5 + 3e4 * a - 1e4 * b);

  private final List<String> log = new ArrayList<>();

  /**
   * Generates random rows with two features of very different magnitudes, so that training must
   * standardize them.
   */
  private static Rows rows(int count, DoubleBinaryOperator label) {
    SplittableRandom random = new SplittableRandom(7);
    float[] values = new float[2 * count];
    float[] labels = new float[count];
    for (int row = 0; row < count; row++) {
      double a = random.nextDouble(-1, 1);
      double b = random.nextDouble(-1, 1);
      values[2 * row] = (float) (1e6 + 1e4 * a);
      values[2 * row + 1] = (float) (1e-3 * b);
      labels[row] = (float) label.applyAsDouble(a, b);
    }
    return new Rows(new Matrix(count, 2, values), labels);
  }

  /** Each setting is {@code key=value}, where the value is a number, a name or {@code [a,b]}. */
  private static Attributes attributes(Estimator estimator, String... settings) {
    return new Attributes(
        Arrays.stream(settings)
            .map(setting -> setting.split("=", 2))
            .map(parts -> new Attribute(new Name(parts[0], 0), value(parts[1])))
            .toList(),
        estimator.attributes());
  }

  private static Expression value(String text) {
    if (text.startsWith("[")) {
      return new ListOf(
          Arrays.stream(text.substring(1, text.length() - 1).split(",", -1))
              .map(NetTest::value)
              .toList(),
          0);
    }
    return Character.isDigit(text.charAt(0))
        ? new Numeral(Double.parseDouble(text), 0)
        : new Name(text, 0);
  }

  private NetTrainer trainer(Estimator estimator, String... settings) {
    return new NetTrainer(
        estimator, attributes(estimator, settings), Scoring.DEFAULT, log::add, () -> false);
  }

  private Result classify(String... settings) throws SQLException {
    return trainer(Estimator.DNN_CLASSIFIER, settings).train(QUADRANTS, QUADRANTS, 2, null);
  }

  private static double metric(Result result, String name) {
    return Objects.requireNonNull(result.training().get(name));
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "3, 0", "3, 0.3"})
  void gradientsMatchFiniteDifferences(int outputs, double dropout) {
    Rows rows = rows(5, (a, _) -> Math.floor(1.5 * (a + 1)));
    rows.features().values()[3] = Float.NaN;
    Net net =
        Net.random(
            Scaling.fit(rows, outputs == 1), List.of(7, 6), outputs, new SplittableRandom(3));
    // Sets nonzero biases. Otherwise a unit without active inputs would be exactly at 0, where ReLU
    // has no derivative and the numerical gradient check below would fail.
    Arrays.stream(net.weights).forEach(layer -> Arrays.fill(layer[layer.length - 1], 0.3f));
    float[][][] gradient = net.zeros();
    loss(net, rows, dropout, gradient);

    for (int layer = 0; layer < gradient.length; layer++) {
      for (int input = 0; input < gradient[layer].length; input++) {
        float[] weights = net.weights[layer][input];
        for (int i = 0; i < weights.length; i++) {
          float weight = weights[i];
          weights[i] = weight + 5e-4f;
          double above = loss(net, rows, dropout, net.zeros());
          weights[i] = weight - 5e-4f;
          double below = loss(net, rows, dropout, net.zeros());
          weights[i] = weight;
          assertThat((double) gradient[layer][input][i])
              .isCloseTo((above - below) / 1e-3, within(3e-3));
        }
      }
    }
  }

  private static double loss(Net net, Rows rows, double dropout, float[][][] gradient) {
    Propagation propagation = new Propagation(net, dropout, new SplittableRandom(5));
    return IntStream.range(0, rows.labels().length)
        .mapToDouble(
            row -> propagation.addGradient(rows.features(), row, rows.labels()[row], 1, gradient))
        .sum();
  }

  @ParameterizedTest
  @EnumSource
  void everyOptimizerLearnsANonLinearBoundary(Optimizer.Rule rule) throws SQLException {
    Result result =
        classify("model.optimizer=" + rule, "model.hidden_units=[16]", "train.epoch=40");

    assertThat(metric(result, "Accuracy")).isGreaterThan(0.93);
  }

  @Test
  void aLinearRegressionPredictsInTheLabelsUnit() throws SQLException {
    Result result = trainer(Estimator.LINEAR_REGRESSOR).train(PLANE, null, 1, null);

    float[] predicted = result.net().predict(new Matrix(1, 2, new float[] {1.01e6f, -1e-3f}));
    assertThat(predicted[0]).isCloseTo(5.4e5f, within(300f));
  }

  @Test
  void aMissingValueIsASignal() throws SQLException {
    Rows rows = rows(200, (a, _) -> a > 0.3 ? 1 : 0);
    for (int row = 0; row < 200; row++) {
      rows.features().values()[2 * row] = 5;
      rows.features().values()[2 * row + 1] *= rows.labels()[row] == 1 ? Float.NaN : 1;
    }

    Result result = trainer(Estimator.LINEAR_CLASSIFIER).train(rows, null, 2, null);

    assertThat(metric(result, "Accuracy")).isEqualTo(1);
  }

  @Test
  void theSeedDeterminesTheWeights() throws SQLException {
    byte[] first = classify("train.epoch=2", "model.dropout=0.2").net().toBytes();

    assertThat(classify("train.epoch=2", "model.dropout=0.2").net().toBytes()).isEqualTo(first);
    assertThat(classify("train.epoch=2", "model.dropout=0.2", "train.seed=1").net().toBytes())
        .isNotEqualTo(first);
    assertThat(classify("train.epoch=2").net().toBytes()).isNotEqualTo(first);
  }

  @Test
  void logsEveryEpochOnlyOnRequestAndStopsAtMaxSteps() throws SQLException {
    classify(
        "train.epoch=50",
        "train.batch_size=100",
        "train.max_steps=81",
        "train.verbose=1",
        "validation.metrics=AUC");

    assertThat(log).filteredOn(line -> line.contains("validation-AUC=")).hasSize(21);
    assertThat(log.getLast()).startsWith("epoch 21/21: train-loss=");
    log.clear();
    classify("train.epoch=200", "train.batch_size=400", "model.hidden_units=[2]");
    assertThat(log).hasSizeBetween(12, 50);
  }

  @Test
  void continuesFromAnEarlierModelOfTheSameShape() throws SQLException {
    Net start = classify("model.hidden_units=[16]", "train.epoch=30").net();
    byte[] before = start.toBytes();

    Result result =
        trainer(Estimator.DNN_CLASSIFIER, "train.max_steps=1").train(QUADRANTS, null, 2, start);

    assertThat(metric(result, "Accuracy")).isGreaterThan(0.9);
    assertThat(result.net().toBytes()).isNotEqualTo(before);
    assertThat(start.toBytes()).isEqualTo(before);
    assertThatThrownBy(
            () ->
                trainer(Estimator.DNN_CLASSIFIER, "model.hidden_units=[8]")
                    .train(QUADRANTS, null, 2, start))
        .hasMessageContainingAll("SB-MODEL-434", "[16]", "[8]");
  }

  @Test
  void divergenceAndUnusableSettingsAreErrors() {
    assertThatThrownBy(
            () ->
                trainer(
                        Estimator.LINEAR_REGRESSOR,
                        "model.optimizer=SGD",
                        "optimizer.learning_rate=50")
                    .train(PLANE, null, 1, null))
        .hasMessageStartingWith("SB-MODEL-431");
    assertThatThrownBy(() -> classify("model.hidden_units=[100000,100000]"))
        .hasMessageStartingWith("SB-MODEL-432");
    assertThatThrownBy(() -> classify("optimizer.momentum=0.9"))
        .hasMessageContaining("optimizer.momentum needs");
  }

  @Test
  void cancellationStopsTheTrainingWithinABatch() {
    AtomicInteger checks = new AtomicInteger();
    Attributes endless =
        attributes(Estimator.DNN_CLASSIFIER, "train.epoch=2000000000", "train.batch_size=400");
    NetTrainer trainer =
        new NetTrainer(
            Estimator.DNN_CLASSIFIER,
            endless,
            Scoring.DEFAULT,
            log::add,
            () -> checks.incrementAndGet() > 3);

    assertThatThrownBy(() -> trainer.train(QUADRANTS, null, 2, null))
        .isInstanceOf(SQLException.class);
    assertThat(log).noneMatch(line -> line.startsWith("epoch"));
  }

  @Test
  void storedWeightsPredictTheSameAndDamageIsDetected() throws SQLException {
    Net net = classify("train.epoch=1", "model.hidden_units=[3]").net();
    byte[] bytes = net.toBytes();

    assertThat(Net.fromBytes(bytes).predict(QUADRANTS.features()))
        .isEqualTo(net.predict(QUADRANTS.features()));
    for (int i = 0; i < bytes.length; i++) {
      byte[] flipped = bytes.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(bytes, i))) {
        assertThatThrownBy(() -> Net.fromBytes(damaged)).hasMessageStartingWith("SB-MODEL-433");
      }
    }
    assertThatThrownBy(() -> Net.fromBytes(withField(bytes, 1, 2)))
        .hasMessageContaining("format 2");
    for (int field = 2; field < bytes.length / 4 - 1; field++) {
      // This value is invalid in any field: too large as a count, and NaN as a float.
      byte[] forged = withField(bytes, field, Integer.MAX_VALUE);
      assertThatThrownBy(() -> Net.fromBytes(forged)).hasMessageStartingWith("SB-MODEL-433");
    }
  }

  /** Changes a field, and corrects the checksum. */
  private static byte[] withField(byte[] bytes, int field, int value) {
    ByteBuffer changed = ByteBuffer.wrap(bytes.clone()).putInt(4 * field, value);
    CRC32C crc = new CRC32C();
    crc.update(changed.array(), 0, bytes.length - 4);
    return changed.putInt(bytes.length - 4, (int) crc.getValue()).array();
  }
}
