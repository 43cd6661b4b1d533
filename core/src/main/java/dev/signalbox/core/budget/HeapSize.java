package dev.signalbox.core.budget;

import java.util.Collection;
import java.util.Map;

/**
 * Estimates the heap size of strings. Commands are accepted or rejected by these estimates, so all
 * servers must compute the same ones. A change therefore needs a new feature level.
 */
public final class HeapSize {
  /** The overhead of a string: the object, its array and a reference to it. */
  private static final long TEXT_BYTES = 48;

  private static final long MAP_ENTRY_BYTES = 40;
  private static final char LATIN_1_MAX = 0xff;

  private HeapSize() {}

  /** The JVM uses one byte per character for Latin-1 text, and otherwise two. */
  public static long of(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > LATIN_1_MAX) {
        return TEXT_BYTES + 2L * text.length();
      }
    }
    return text.isEmpty() ? 0 : TEXT_BYTES + text.length();
  }

  public static long of(Collection<String> texts) {
    long bytes = 0;
    for (String text : texts) {
      bytes += Math.max(TEXT_BYTES, of(text));
    }
    return bytes;
  }

  public static long of(Map<String, String> texts) {
    return texts.isEmpty()
        ? 0
        : MAP_ENTRY_BYTES * (texts.size() + 2L) + of(texts.keySet()) + of(texts.values());
  }
}
