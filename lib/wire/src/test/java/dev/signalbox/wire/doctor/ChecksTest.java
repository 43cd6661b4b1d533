package dev.signalbox.wire.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChecksTest {
  @Test
  void smallSizesAreNotRoundedToZero() {
    assertThat(
            LongStream.of(0, 1_023, 100 << 10, 3 << 19, 64 << 20, 1 << 30).mapToObj(Checks::bytes))
        .containsExactly("0 B", "1023 B", "100 KiB", "1.5 MiB", "64 MiB", "1.0 GiB");
  }

  @Test
  void spansAreRoundedToAReadableUnit() {
    assertThat(LongStream.of(90, 932, 5_430, 100_000).mapToObj(s -> Checks.span(1_000 * s)))
        .containsExactly("90s", "15m", "90m", "27h");
  }
}
