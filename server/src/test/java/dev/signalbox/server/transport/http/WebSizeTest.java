package dev.signalbox.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WebSizeTest {
  private static final int SCRIPT_BYTES_MAX = 100_000;

  /**
   * Measures only the scripts named in index.html. UiFrameTest checks that the first page loads no
   * others.
   */
  @Test
  void theCompressedScriptsOfTheFirstPageFitTheirBudget() {
    WebFiles files = WebFiles.load();
    String index = new String(files.content(WebFiles.INDEX).orElseThrow(), StandardCharsets.UTF_8);
    List<String> scripts =
        files
            .names()
            .filter(name -> name.matches(".*\\.m?js") && index.contains("ASSETS/" + name))
            .toList();

    assertThat(scripts).contains("main.js", "lib/preact.mjs");
    assertThat(scripts.stream().mapToInt(name -> files.gzip(name).length).sum())
        .as("gzipped bytes of %s", scripts)
        .isLessThanOrEqualTo(SCRIPT_BYTES_MAX);
  }
}
