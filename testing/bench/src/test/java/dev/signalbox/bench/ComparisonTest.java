package dev.signalbox.bench;

import static dev.signalbox.bench.Comparison.Better.HIGHER;
import static dev.signalbox.bench.Comparison.Better.LOWER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  private static final List<Comparison> WITHIN_TOLERANCE =
      List.of(
          new Comparison("rate_at_limit", "runs/s", HIGHER, 90, 100),
          new Comparison("rate_doubled", "runs/s", HIGHER, 200, 100),
          new Comparison("time_at_limit", "ms", LOWER, 110, 100),
          new Comparison("time_halved", "ms", LOWER, 50, 100));

  @Test
  void figuresThatAreMoreThanTenPercentWorseAreNamed() {
    List<Figure> figures =
        Comparison.figures(
            List.of(
                new Comparison("rate_fell", "runs/s", HIGHER, 89.9, 100),
                new Comparison("same", "ms", LOWER, 100, 100),
                new Comparison("time_rose", "ms", LOWER, 110.1, 100)));

    assertThat(figures).extracting(Figure::met).containsExactly(false, true, false, false);
    assertThat(figures.getLast().value()).isEqualTo(2);
    assertThat(figures.getLast().line()).contains("(rate_fell, time_rose)").endsWith("MISSED");
  }

  @Test
  void smallLossesAndGainsAreNoRegressions() {
    List<Figure> figures = Comparison.figures(WITHIN_TOLERANCE);

    assertThat(figures).allMatch(Figure::met);
    assertThat(figures.getLast().value()).isZero();
  }
}
