package dev.signalbox.worker.output;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.core.error.ErrorCode;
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

  private final byte[] tail = new byte[BYTES_MAX];
  private int size;

  void add(MemorySegment bytes, long from, long count) {
    int taken = (int) Math.min(count, BYTES_MAX);
    makeRoom(taken);
    MemorySegment.copy(bytes, JAVA_BYTE, from + count - taken, tail, size, taken);
    size += taken;
  }

  private void makeRoom(int count) {
    int over = size + count - BYTES_MAX;
    if (over > 0) {
      System.arraycopy(tail, over, tail, 0, size - over);
      size -= over;
    }
  }

  /**
   * The line that tells most: the last one with an error code of ours, else the last one that has
   * words, and is no quotation of SQL. Empty if there is none.
   */
  String line() {
    String text = new String(Arrays.copyOf(tail, size), StandardCharsets.UTF_8);
    String last = "";
    String coded = "";
    for (String line : text.split("[\\r\\n]+", -1)) {
      String said = line.replaceAll("\\p{Cntrl}(\\[[0-9;]*m)?", " ").strip();
      last =
          said.codePoints().anyMatch(Character::isLetterOrDigit) && !said.matches("LINE \\d+:.*")
              ? said
              : last;
      coded = ErrorCode.isCoded(said) ? said : coded;
    }
    String told = coded.isEmpty() ? last : coded;
    return told.length() <= CHARS_MAX ? told : told.substring(0, CHARS_MAX - 1) + "…";
  }
}
