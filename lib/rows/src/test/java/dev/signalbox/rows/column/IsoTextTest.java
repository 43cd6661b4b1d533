package dev.signalbox.rows.column;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class IsoTextTest {
  @Test
  void everyPrefixAndChangedCharacterParsesAsInTheJdk() {
    assertSameAs(LocalDate::parse, IsoText::date, "2024-02-290");
    assertSameAs(LocalTime::parse, IsoText::time, "20:00:00.1234567891");
    assertSameAs(LocalDateTime::parse, IsoText::timestamp, "2024-02-29T23:59:58.1234567891");
  }

  private static void assertSameAs(
      Function<String, Object> jdk, Function<String, Object> ours, String sample) {
    for (int length = 1; length <= sample.length(); length++) {
      for (int at = 0; at < length; at++) {
        for (char other : "0134569-:.T ".toCharArray()) {
          String text = sample.substring(0, at) + other + sample.substring(at + 1, length);
          assertThat(outcome(ours, text)).as(text).isEqualTo(outcome(jdk, text));
        }
      }
    }
  }

  private static Object outcome(Function<String, Object> parser, String text) {
    try {
      return parser.apply(text);
    } catch (DateTimeException e) {
      return "rejected";
    }
  }
}
