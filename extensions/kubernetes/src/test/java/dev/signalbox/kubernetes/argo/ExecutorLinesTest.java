package dev.signalbox.kubernetes.argo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.output.LogSink;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/**
 * Tests the filter for the log lines of Argo's executor. The engine tests with the fake Argo
 * controller do not cover it, because that has no executor.
 */
final class ExecutorLinesTest implements LogSink {
  private static final String EXITED =
      "time=\"2026-01-02T03:04:05.678Z\" level=info msg=\"sub-process exited\" argo=true\n";

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @Test
  void executorLinesAreRemovedInBothFormats() throws Exception {
    assertThat(filter("{\"argo\":true,\"level\":\"info\",\"msg\":\"x\"}\né argo\n" + EXITED))
        .isEqualTo("é argo\n");
  }

  @Test
  void jsonLinesOfArgo4AreRemovedAndThoseOfTheProgramStay() throws Exception {
    String start = "{\"time\":\"2026-01-02T03:04:05.6Z\",\"level\":\"INFO\",\"msg\":";
    String own = start + "\"cargo loaded\"}\n";
    assertThat(filter(own + start + "\"sub-process exited\",\"error\":null,\"argo\":true}\n"))
        .isEqualTo(own);
  }

  @Test
  void anUnterminatedLastLineIsPreserved() throws Exception {
    assertThat(filter("last" + EXITED)).isEqualTo("last\n");
  }

  @Test
  void anExitStatusIsRemovedOnlyAfterTheProgramHasExited() throws Exception {
    assertThat(filter("Error: exit status 1\n" + EXITED + "Error: exit status 3\n"))
        .isEqualTo("Error: exit status 1\n");
  }

  private String filter(String log) throws InterruptedException {
    byte[] bytes = log.getBytes(StandardCharsets.UTF_8);
    new ExecutorLines(this).write(StreamKind.STDOUT, bytes, 0, bytes.length);
    return output.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void write(StreamKind stream, byte[] bytes, int from, int count) {
    output.write(bytes, from, count);
  }

  @Override
  public void flush() {}

  @Override
  public long length() {
    return output.size();
  }
}
