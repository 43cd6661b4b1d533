package dev.signalbox.worker.engine.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.worker.keeper.OutputWriter;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a rotation has taken is noticed. */
class PodLogTest {
  private static final String FIRST = "2026-01-01T00:00:00Z " + "x".repeat(2 << 20) + "\n";
  private static final String NEXT = "2026-01-01T00:00:01Z next\n";

  @TempDir Path temp;

  private boolean hasGap(String... answers) throws Exception {
    PodLog log = new PodLog("", time -> {});
    try (OutputWriter writer = new OutputWriter(temp.resolve("output"), 1 << 20, List.of())) {
      for (String answer : answers) {
        log.copy(
            new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)), writer, bytes -> {});
      }
    }
    return log.hasGap();
  }

  @Test
  void aLogThatGoesOnWhereItWasHasNoGap() throws Exception {
    assertThat(hasGap(FIRST, FIRST + NEXT)).isFalse();
  }

  @Test
  void aLogThatLacksTheLastLineThatWasReadHasOne() throws Exception {
    assertThat(hasGap(FIRST, NEXT)).isTrue();
  }

  @Test
  void aLogWhoseTimeJumpsWhileItsReaderIsBehindHasOne() throws Exception {
    assertThat(hasGap(FIRST + "2026-01-01T00:00:11Z later\n")).isTrue();
  }
}
