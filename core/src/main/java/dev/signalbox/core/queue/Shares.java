package dev.signalbox.core.queue;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Weighted fair sharing of one resource between namespaces, by stride scheduling. Each grant adds
 * to a namespace's usage in inverse proportion to its weight, and the lowest usage goes next. Idle
 * namespaces accumulate no credit.
 */
final class Shares {
  /** The usage that one grant adds for a namespace of weight 1. */
  private static final long STRIDE = 1_000_000;

  /** At this many namespaces all usage is reset, because each grant scans them all. */
  private static final int NAMESPACES_MAX = 10_000;

  /** Each namespace's weighted usage, relative to the others. A missing entry means 0. */
  private final TreeMap<String, Long> ahead = new TreeMap<>();

  long ahead(String namespace) {
    return ahead.getOrDefault(namespace, 0L);
  }

  SortedMap<String, Long> all() {
    return Collections.unmodifiableSortedMap(ahead);
  }

  void taken(String namespace, int weight) {
    long by = ahead(namespace);
    if (by > 0) {
      // Rebase all usage so that this namespace is at 0. Any namespace with less usage was idle, so
      // clamp it to 0 instead of letting it build up credit.
      ahead.replaceAll((name, far) -> far - by);
      ahead.values().removeIf(far -> far <= 0);
    }
    if (ahead.size() >= NAMESPACES_MAX) {
      ahead.clear();
    }
    restore(namespace, STRIDE / weight);
  }

  void restore(String namespace, long far) {
    ahead.put(namespace, far);
  }

  Shares copy() {
    Shares copy = new Shares();
    copy.ahead.putAll(ahead);
    return copy;
  }
}
