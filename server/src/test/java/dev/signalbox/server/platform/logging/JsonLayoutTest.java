package dev.signalbox.server.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonLayoutTest {
  private static final String OWN = "dev.signalbox.server.Server";

  private static LoggingEvent event(String logger, String template, Object... arguments) {
    var event =
        new LoggingEvent(
            "", new LoggerContext().getLogger(logger), Level.WARN, template, null, arguments);
    event.setInstant(Instant.parse("2026-01-02T03:04:05Z"));
    return event;
  }

  /** Formats the event as it appears on standard error. */
  private static String line(LoggingEvent event) throws IOException {
    var bytes = new ByteArrayOutputStream();
    new EscapingOutput(bytes)
        .write(new JsonLayout().doLayout(event).getBytes(StandardCharsets.UTF_8));
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static JsonNode json(LoggingEvent event) throws IOException {
    assertThat(line(event).lines()).hasSize(1);
    return new ObjectMapper().readTree(line(event));
  }

  @Test
  void pairsBecomeFields() throws IOException {
    assertThat(line(event(OWN, "SB-X-1: {} has run=r{} why=\"a b=c {}\" ms={}", "it", 7, "d", 12)))
        .isEqualTo(
            """
            {"time":"2026-01-02T03:04:05.000Z","level":"WARN","logger":"dev.signalbox.server.Server",\
            "message":"SB-X-1: it has run=r7 why=\\"a b=c d\\" ms=12","run":"r7","why":"a b=c d","ms":"12"}
            """);
  }

  @Test
  void userTextStaysInItsField() throws IOException {
    String text = "a\" admin=true {} \\ \n\r\u001b[2J\u007f\u009b\u2028 é😀";
    JsonNode json = json(event(OWN, "reason=\"{}\" job={}", text, "nightly"));
    assertThat(json.get("reason").asText()).isEqualTo(text);
    assertThat(json.get("job").asText()).isEqualTo("nightly");
    assertThat(json.has("admin")).isFalse();
  }

  @Test
  void aPairCannotReplaceAStandardField() throws IOException {
    JsonNode json = json(event(OWN, "event=feature-level-raised level={}", 3));
    assertThat(json.get("level").asText()).isEqualTo("WARN");
    assertThat(json.get("level_").asText()).isEqualTo("3");
  }

  @Test
  void aLibrarysMessageHasNoFields() throws IOException {
    assertThat(json(event("org.eclipse.jetty.Server", "bad header=x")).has("header")).isFalse();
  }

  @Test
  void anExceptionIsOneFieldWithItsCauses() throws IOException {
    var failure = new IllegalStateException("outer", new IOException("inner"));
    assertThat(json(event(OWN, "event=failed", failure)).get("exception").asText())
        .startsWith("java.lang.IllegalStateException: outer\n\tat ")
        .contains("Caused by: java.io.IOException: inner");
  }

  @Test
  void theJournalGetsThePriorityOfEachEntry() {
    assertThat(new JournalLayout(new JsonLayout()).doLayout(event(OWN, "event=x")))
        .startsWith("<4>{\"time\"")
        .endsWith("}\n");
  }

  @Test
  void strayOutputIsSplitIntoLinesAndLongLinesBetweenCharacters() {
    List<String> lines = new ArrayList<>();
    String tooLong = "x".repeat(LineOutput.LINE_BYTES_MAX - 1) + "é";
    new PrintStream(new LineOutput(lines::add), true, StandardCharsets.UTF_8)
        .print("one\n\n" + tooLong + "rest\n");
    assertThat(lines).containsExactly("one", tooLong, "rest");
  }
}
