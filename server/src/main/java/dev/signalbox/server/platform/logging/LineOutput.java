package dev.signalbox.server.platform.logging;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Passes each non-blank line of UTF-8 text to a consumer. Very long lines are split. */
final class LineOutput extends OutputStream {
  static final int LINE_BYTES_MAX = 16 * 1024;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final Consumer<String> lines;

  LineOutput(Consumer<String> lines) {
    this.lines = lines;
  }

  @Override
  public synchronized void write(int b) {
    boolean continuesCharacter = (b & 0xc0) == 0x80 && line.size() < LINE_BYTES_MAX + 3;
    if (b == '\n' || (line.size() >= LINE_BYTES_MAX && !continuesCharacter)) {
      String text = line.toString(StandardCharsets.UTF_8);
      line.reset();
      if (!text.isBlank()) {
        lines.accept(text);
      }
    }
    if (b != '\n') {
      line.write(b);
    }
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int count) {
    for (int i = offset; i < offset + count; i++) {
      write(bytes[i]);
    }
  }
}
