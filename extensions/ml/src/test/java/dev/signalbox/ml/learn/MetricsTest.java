package dev.signalbox.ml.learn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MetricsTest {
  @Test
  void unlabeledRowsAreSkippedAndAnUnknownClassIsWrong() {
    Metrics metrics = new Metrics(List.of("accuracy", "loss"), 2);

    metrics.add(new float[] {0, 1, 0, 1, 1, 0}, new float[] {1, Float.NaN, -1}, 3);

    assertThat(metrics.rows()).isEqualTo(2);
    assertThat(metrics.values()).containsEntry("accuracy", 0.5);
    assertThat(metrics.values().get("loss")).isFinite().isGreaterThan(5);
  }

  @Test
  void undefinedValuesAreNaN() {
    Metrics metrics = new Metrics(List.of("AUC", "Precision"), 2);
    assertThat(metrics.values().get("Precision")).isNaN();

    metrics.add(new float[] {0.9f, 0.1f}, new float[] {0}, 1);

    assertThat(metrics.values().get("AUC")).isNaN();
    assertThat(metrics.values().get("Precision")).isZero();
  }

  @Test
  void aMetricOfAnotherKindOfModelIsRejected() {
    assertThatThrownBy(() -> new Metrics(List.of("AUC"), 1))
        .hasMessageContainingAll("SB-MODEL-430", "a regression", "r2_score");
    assertThatThrownBy(() -> new Metrics(List.of("TruePositives"), 3))
        .hasMessageContaining("3 classes");
  }

  @Test
  void aFullHistogramStaysCloseToTheExactValues() {
    Histogram exact = new Histogram(Integer.MAX_VALUE);
    Histogram small = new Histogram(4096);
    SplittableRandom random = new SplittableRandom(1);
    for (int row = 0; row < 30_000; row++) {
      float score = random.nextFloat();
      boolean positive = random.nextFloat() < score;
      exact.addProbability(score, positive, 1);
      small.addProbability(score, positive, 1);
    }

    assertThat(exact.areaUnderRoc()).isCloseTo(5.0 / 6, within(0.01));
    assertThat(small.areaUnderRoc())
        .isNotEqualTo(exact.areaUnderRoc())
        .isCloseTo(exact.areaUnderRoc(), within(1e-4));
    assertThat(small.averagePrecision()).isCloseTo(exact.averagePrecision(), within(1e-3));
  }
}
