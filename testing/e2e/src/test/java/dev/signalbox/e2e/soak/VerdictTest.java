package dev.signalbox.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.soak.Verdict.Sample;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private static final long SECONDS = 90 * 60;
  private static final long RUNS_PER_SECOND = 3;

  /** Judges one series, given as a function of the second. A negative value was not measured. */
  private static List<String> growth(String name, LongUnaryOperator series) {
    return Verdict.growth(
        LongStream.iterate(20, second -> second < SECONDS, second -> second + 30)
            .mapToObj(
                second -> {
                  long value = series.applyAsLong(second);
                  return new Sample(
                      second, second * RUNS_PER_SECOND, value < 0 ? Map.of() : Map.of(name, value));
                })
            .toList(),
        SECONDS);
  }

  private static long sawtooth(long second) {
    return second % 290 * 4_000;
  }

  @Test
  void aSlowLeakFails() {
    assertThat(growth("a threads", second -> 60 + second / 60))
        .containsExactly("grows: a threads: 105, 120, 135");
    assertThat(growth("a heap bytes", second -> 40_000_000 + 200 * RUNS_PER_SECOND * second))
        .hasSize(1);
  }

  @Test
  void aLeakFailsBelowNoiseOrASawtooth() {
    Random random = new Random(1);
    assertThat(growth("a files", second -> second / 60 + random.nextInt(20))).hasSize(1);
    assertThat(growth("a bytes", second -> sawtooth(second) + 300 * RUNS_PER_SECOND * second))
        .hasSize(1);
  }

  @Test
  void noiseASawtoothAFullCacheAndOneStepPass() {
    Random random = new Random(1);
    assertThat(growth("a files", _ -> 100 + random.nextInt(50))).isEmpty();
    assertThat(growth("a bytes", VerdictTest::sawtooth)).isEmpty();
    assertThat(growth("a bytes", second -> 10_000 * Math.min(second, SECONDS / 2))).isEmpty();
    assertThat(growth("a threads", second -> second < 4_000 ? 60 : 80)).isEmpty();
  }

  @Test
  void missingMeasurementsFail() {
    assertThat(growth("a threads", second -> second < 4_000 ? 60 : -1))
        .containsExactly("not measured throughout the second half: a threads");
    assertThat(Verdict.growth(List.of(), SECONDS)).hasSize(1);
  }

  @Test
  void eachItemMustRunInOneRunWhichMayRetry() {
    List<String> items = List.of("a", "b");
    assertThat(Verdict.work(items, List.of("a r1 1", "b r2 1", "b r2 2"))).isEmpty();
    assertThat(Verdict.work(items, List.of("a r1 1"))).containsExactly("lost: b");
    assertThat(Verdict.work(items, List.of("a r1 1", "b r2 1", "b r3 1")))
        .containsExactly("doubled: b in [r2, r3]");
    assertThat(Verdict.work(items, List.of("a r1 1", "b r2 1", "b r2 1")))
        .containsExactly("doubled: b in attempt 1 of r2");
  }
}
