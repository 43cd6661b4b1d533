package dev.signalbox.worker.output;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The end of what a process wrote to stderr: most programs say there why they failed. Costs a copy
 * of a few hundred bytes for each piece of output.
 */
final class LastError {
  private static final int BYTES_MAX = 2_048;
  private static final int CHARS_MAX = 300;

  /** The length limit of a line with an error code. Leaves room to prefix the task's name. */
  private static final int CODED_CHARS_MAX = 800;

  /** The beginning of the oldest line in {@code tail}, which is where an error code would be. */
  private final byte[] head = new byte[BYTES_MAX];

  private int headSize;
  private final byte[] tail = new byte[BYTES_MAX];
  private int size;

  void add(MemorySegment bytes, long from, long count) {
    int taken = (int) Math.min(count, BYTES_MAX);
    makeRoom(taken);
    drop(bytes, from, from + count - taken);
    MemorySegment.copy(bytes, JAVA_BYTE, from + count - taken, tail, size, taken);
    size += taken;
  }

  private void drop(MemorySegment bytes, long from, long to) {
    long start = to;
    while (start > from && bytes.get(JAVA_BYTE, start - 1) != '\n') {
      start--;
    }
    headSize = start > from ? 0 : headSize;
    int count = (int) Math.min(to - start, BYTES_MAX - headSize);
    MemorySegment.copy(bytes, JAVA_BYTE, start, head, headSize, count);
    headSize += count;
  }

  private void makeRoom(int count) {
    int over = size + count - BYTES_MAX;
    if (over > 0) {
      drop(MemorySegment.ofArray(tail), 0, over);
      System.arraycopy(tail, over, tail, 0, size - over);
      size -= over;
    }
  }

  /**
   * Returns the most informative line: the last with a Signalbox error code, or else the last with
   * text that does not quote SQL. Empty if there is none.
   */
  String line() {
    byte[] bytes = Arrays.copyOf(head, headSize + size);
    System.arraycopy(tail, 0, bytes, headSize, size);
    int from =
        ErrorCode.isCoded(new String(head, 0, headSize, StandardCharsets.UTF_8)) ? 0 : headSize;
    String text = new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8);
    String last = "";
    String headline = "";
    String coded = "";
    for (String line : text.split("[\\r\\n]+", -1)) {
      String clean = line.replaceAll("\\p{Cntrl}(\\[[0-9;]*m)?", " ").strip();
      if (clean.codePoints().anyMatch(Character::isLetterOrDigit)
          && !clean.matches("LINE \\d+:.*")) {
        // A line that starts with a tab, such as a PostgreSQL hint or a Java stack frame, continues
        // an error message. Report it together with that message's first line.
        boolean continues = line.startsWith("\t");
        headline = continues ? headline : clean;
        last = continues ? (headline + " " + clean).strip() : clean;
      }
      coded = ErrorCode.isCoded(clean) ? clean : coded;
    }
    if (coded.isEmpty()) {
      return last.length() <= CHARS_MAX ? last : last.substring(0, CHARS_MAX - 1) + "…";
    }
    // Keep the end too: it has the SQLSTATE, and often the cause after a long quotation.
    return coded.length() <= CODED_CHARS_MAX
        ? coded
        : Bounds.cut(coded, CODED_CHARS_MAX - CHARS_MAX)
            + coded.substring(coded.offsetByCodePoints(coded.length(), -CHARS_MAX / 2));
  }
}
