package dev.signalbox.core.budget;

import java.util.Collection;
import java.util.Map;

/**
 * Estimates the heap that texts take. Decisions depend on it, so a change needs a feature level.
 */
public final class HeapSize {
  /** A string, its array and a reference to it. */
  private static final long TEXT_BYTES = 48;

  private static final long MAP_ENTRY_BYTES = 40;
  private static final char LATIN_1_MAX = 0xff;

  private HeapSize() {}

  /** The JVM stores two bytes for each character, unless all of them fit into one. */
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
