package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JobIdTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "01f3j0g1md4qx7z5qb148qnh4r",
        "00000000000000000000000000",
        "7zzzzzzzzzzzzzzzzzzzzzzzzz",
        // Not ULIDs: too large, other letters, another length.
        "8zzzzzzzzzzzzzzzzzzzzzzzzz",
        "01F3J0G1MD4QX7Z5QB148QNH4R",
        "01f3j0g1md4qx7z5qb148qnh4u",
        "01f3j0g1md4qx7z5qb148qnh4é",
        "job-1",
        ""
      })
  void isWrittenAsItWasRead(String text) {
    assertThat(JobId.of(text).text()).isEqualTo(text);
    assertThat(JobId.of(text)).isEqualTo(JobId.of(text));
  }

  @Test
  void idsOfArmadaArePacked() {
    assertThat(JobId.of("01f3j0g1md4qx7z5qb148qnh4r")).isInstanceOf(JobId.Ulid.class);
    assertThat(JobId.of("01f3j0g1md4qx7z5qb148qnh4r"))
        .isNotEqualTo(JobId.of("01f3j0g1md4qx7z5qb148qnh4s"));
  }
}
