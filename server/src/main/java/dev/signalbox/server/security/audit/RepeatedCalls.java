package dev.signalbox.server.security.audit;

import dev.signalbox.api.v1.AuditEntry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Aggregates repeated denials or reads, so that a flood neither fills the disk nor displaces other
 * entries. The first call of its kind in a window is recorded at once, and the others as one count.
 */
final class RepeatedCalls {
  static final int KINDS_PER_SOURCE_MAX = 100;
  static final int KINDS_MAX = 1_000;

  private static final long WINDOW_NS = 60_000_000_000L;
  private static final String SEVERAL = "*";

  /** The latest of a group of identical calls, and how many of them were not recorded. */
  private record Repeats(AuditEntry last, long count) {}

  private final Map<List<String>, Repeats> kinds = new LinkedHashMap<>();
  private final Map<List<String>, Integer> kindsBySource = new HashMap<>();
  private final boolean mergesExcess;
  private long windowNs;

  /** With {@code mergesExcess}, calls beyond the limit of distinct kinds are only counted. */
  RepeatedCalls(long nowNs, boolean mergesExcess) {
    this.mergesExcess = mergesExcess;
    windowNs = nowNs;
  }

  /** Returns whether the call must be recorded now. Otherwise it has been counted. */
  synchronized boolean isFirst(AuditEntry call) {
    List<String> source = List.of(call.getCaller(), call.getAddress());
    if (kinds.containsKey(key(call))) {
      count(call);
    } else if (kinds.size() < KINDS_MAX
        && kindsBySource.merge(source, 1, Integer::sum) <= KINDS_PER_SOURCE_MAX) {
      kinds.put(key(call), new Repeats(call, 0));
      return true;
    } else if (!mergesExcess) {
      return true;
    } else {
      AuditEntry bySource =
          call.toBuilder()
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

  private void count(AuditEntry call) {
    kinds.merge(key(call), new Repeats(call, 1), (old, _) -> new Repeats(call, old.count() + 1));
  }

  private static List<String> key(AuditEntry call) {
    return List.of(
        call.getCaller(),
        call.getTokenId(),
        call.getAddress(),
        call.getProtocol(),
        call.getOperation(),
        call.getResource(),
        call.getErrorCode());
  }

  /** Returns and resets the counts once the window has ended, or at once if {@code early}. */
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
