package dev.signalbox.server.security.audit;

import dev.signalbox.api.v1.AuditEntry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Aggregates repeated denials, so that a flood neither fills the disk nor displaces other entries.
 * The first denial of its kind in a window is recorded at once, and the others as one count.
 */
final class Denials {
  static final int KINDS_PER_SOURCE_MAX = 100;
  static final int KINDS_MAX = 1_000;

  private static final long WINDOW_NS = 60_000_000_000L;
  private static final String SEVERAL = "*";

  /** The latest denial of a kind, and how many have not been recorded. */
  private record Repeats(AuditEntry last, long count) {}

  private final Map<List<String>, Repeats> kinds = new LinkedHashMap<>();
  private final Map<List<String>, Integer> kindsBySource = new HashMap<>();
  private long windowNs;

  Denials(long nowNs) {
    windowNs = nowNs;
  }

  /** Returns whether the denial must be recorded now. Otherwise it has been counted. */
  synchronized boolean isFirst(AuditEntry denial) {
    List<String> source = List.of(denial.getCaller(), denial.getAddress());
    if (kinds.containsKey(key(denial))) {
      count(denial);
    } else if (kinds.size() < KINDS_MAX
        && kindsBySource.merge(source, 1, Integer::sum) <= KINDS_PER_SOURCE_MAX) {
      kinds.put(key(denial), new Repeats(denial, 0));
      return true;
    } else {
      AuditEntry bySource =
          denial.toBuilder()
              .clearDetails()
              .clearNamespace()
              .clearTokenId()
              .setOperation(SEVERAL)
              .setResource(SEVERAL)
              .build();
      count(
          kinds.size() < 2 * KINDS_MAX || kinds.containsKey(key(bySource))
              ? bySource
              : bySource.toBuilder().setCaller(SEVERAL).setAddress(SEVERAL).clearProxy().build());
    }
    return false;
  }

  private void count(AuditEntry denial) {
    kinds.merge(
        key(denial), new Repeats(denial, 1), (old, _) -> new Repeats(denial, old.count() + 1));
  }

  private static List<String> key(AuditEntry denial) {
    return List.of(
        denial.getCaller(),
        denial.getTokenId(),
        denial.getAddress(),
        denial.getProtocol(),
        denial.getOperation(),
        denial.getResource(),
        denial.getErrorCode());
  }

  /**
   * Takes the counts at the end of a window.
   *
   * @param early whether to take them before then too
   */
  synchronized List<AuditEntry> take(long nowNs, boolean early) {
    boolean over = nowNs - windowNs >= WINDOW_NS;
    if (!over && !early) {
      return List.of();
    }
    List<AuditEntry> entries =
        kinds.values().stream()
            .filter(repeats -> repeats.count() > 0)
            .map(repeats -> repeats.last().toBuilder().setCount(repeats.count()).build())
            .toList();
    if (over) {
      kinds.clear();
      kindsBySource.clear();
      windowNs = nowNs;
    } else {
      kinds.replaceAll((_, repeats) -> new Repeats(repeats.last(), 0));
    }
    return entries;
  }
}
