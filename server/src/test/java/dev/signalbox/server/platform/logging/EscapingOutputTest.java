package dev.signalbox.server.platform.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class EscapingOutputTest {
  @Test
  void escapesControlCharactersAndKeepsTextAcrossSplitWrites() throws IOException {
    byte[] bytes = "a\u001b[2J\u009b\r\u007f §ě€\t\n".getBytes(UTF_8);
    for (int cut = 0; cut <= bytes.length; cut++) {
      ByteArrayOutputStream shown = new ByteArrayOutputStream();
      try (EscapingOutput out = new EscapingOutput(shown)) {
        out.write(bytes, 0, cut);
        out.write(bytes, cut, bytes.length - cut);
      }
      assertThat(shown.toString(UTF_8)).isEqualTo("a\\x1b[2J\\x9b\\x0d\\x7f §ě€\t\n");
    }
  }
}
