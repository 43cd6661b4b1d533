package dev.signalbox.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpansTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0ms",
    "1, 1ms",
    "1500, 1500ms",
    "30000, 30s",
    "90000, 90s",
    "120000, 2m",
    "5400000, 90m",
    "3600000, 1h",
    "86400000, 24h",
    "31536000000, 8760h"
  })
  void formatsInTheLargestWholeUnit(long ms, String text) {
    assertThat(Spans.text(ms)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"30s,30000", "5m,300000", "1h30m,5400000", "250ms,250", "1d,86400000", "0s,0"})
  void durationsAreRead(String text, long ms) {
    assertThat(Spans.parse(text)).hasValue(ms);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "30", "s", "-1s", "1.5h", "5m1h", "1h1h", "1 h", "366d", "99999999999999999s"})
  void rejectsInvalidDurations(String text) {
    assertThat(Spans.parse(text)).isEmpty();
  }
}
