package dev.signalbox.core.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TraceContextTest {
  private static final String IDS = "0123456789abcdef0123456789abcdef-0123456789abcdef";

  @ParameterizedTest
  @CsvSource({"00-%s-01, 01", "00-%s-00, 00", "00-%s-03, 01", "01-%s-01-more, 01"})
  void aValidHeaderKeepsItsIdsAndItsSampling(String form, String flags) {
    assertThat(TraceContext.parse(form.replace("%s", IDS)).map(Object::toString))
        .contains("00-" + IDS + "-" + flags);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "ff-" + IDS + "-01",
        "00-" + IDS + "-01-more",
        "00-00000000000000000000000000000000-0123456789abcdef-01",
        "00-0123456789abcdef0123456789abcdef-0000000000000000-01",
        "00-0123456789ABCDEF0123456789abcdef-0123456789abcdef-01"
      })
  void anInvalidHeaderIsIgnored(String text) {
    assertThat(TraceContext.parse(text)).isEmpty();
  }
}
