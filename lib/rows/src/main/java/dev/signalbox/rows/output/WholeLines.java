package dev.signalbox.rows.output;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reassembles lines from an attempt's stdout frames, and selects those with a given prefix. */
public final class WholeLines {
  /** Longer lines are skipped. The dbt runner wraps its prefixed lines below this length. */
  private static final int LINE_BYTES_MAX = 16 * 1024;

  private final String prefix;
  private final byte[] line = new byte[LINE_BYTES_MAX];
  private int size;

  public WholeLines(String prefix) {
    this.prefix = prefix;
  }

  /** The lines that the frame completes, with their line feeds. */
  public List<String> add(Frame frame) {
    List<String> lines = new ArrayList<>();
    if (frame instanceof Frame.Log log && log.stream() == StreamKind.STDOUT) {
      for (byte each : log.bytes()) {
        if (size < line.length) {
          line[size++] = each;
        }
        if (each == '\n') {
          String text = new String(line, 0, size, StandardCharsets.UTF_8);
          if (size < line.length && text.startsWith(prefix)) {
            lines.add(text);
          }
          size = 0;
        }
      }
    }
    return lines;
  }
}
