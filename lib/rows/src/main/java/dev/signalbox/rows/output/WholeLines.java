package dev.signalbox.rows.output;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reassembles lines from one stream of an attempt, and selects those with a given prefix. */
public final class WholeLines {
  /** Longer lines are skipped. The dbt runner wraps its prefixed lines below this length. */
  private static final int LINE_BYTES_MAX = 16 * 1024;

  private final String prefix;
  private final StreamKind stream;
  private final byte[] line = new byte[LINE_BYTES_MAX];
  private int size;

  public WholeLines(String prefix) {
    this(prefix, StreamKind.STDOUT);
  }

  public WholeLines(String prefix, StreamKind stream) {
    this.prefix = prefix;
    this.stream = stream;
  }

  /** The lines that the frame completes, with their line feeds. */
  public List<String> add(Frame frame) {
    List<String> lines = new ArrayList<>();
    if (frame instanceof Frame.Log log && log.stream() == stream) {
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
