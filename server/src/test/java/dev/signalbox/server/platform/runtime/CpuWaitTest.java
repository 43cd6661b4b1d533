package dev.signalbox.server.platform.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CpuWaitTest {
  @ParameterizedTest
  @CsvSource({
    "1000000000 5000000000 70, true",
    "1000000000 3000000000 70, false",
    "1000000 900000000 3, false",
    "0 0 0, false",
    "unknown, false"
  })
  void onlyLongAndDominantWaitsAreExcessive(String statistics, boolean expected) {
    assertThat(CpuWait.isExcessive(statistics + "\n")).isEqualTo(expected);
  }
}
