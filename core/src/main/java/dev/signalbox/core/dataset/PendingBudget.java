package dev.signalbox.core.dataset;

import dev.signalbox.core.job.FullName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures the pending updates of each namespace's jobs, and of the whole cluster. An update that
 * several inboxes share counts once.
 */
final class PendingBudget {
  /** Beyond it, a long inbox only counts new updates, without their fields. */
  static final long BYTES_MAX = 32L * 1024 * 1024;

  /** Beyond it, a long inbox drops its oldest window for each new one. */
  static final int ENTRIES_MAX = 250_000;

  /** How many namespaces can use their whole budget. */
  private static final int CLUSTER_FACTOR = 4;

  /** A job with so few entries is not affected by the backlog of others. */
  private static final int SHORT_INBOX = 100;

  private static final class Usage {
    final Map<DatasetUpdate, Integer> references = new LinkedHashMap<>();
    long bytes;
    long entries;

    void count(Inbox.Entry entry, int change) {
      entries += change;
      for (DatasetUpdate update : entry.pending().updates()) {
        Integer after =
            references.merge(update, change, (old, by) -> old + by == 0 ? null : old + by);
        if (after == null || after == change) {
          bytes += change * update.bytes();
        }
      }
    }
  }

  private final Map<String, Usage> byNamespace = new TreeMap<>();
  private final Usage cluster = new Usage();

  void change(Inbox before, Inbox after) {
    Usage own = usageOf(before);
    List<Inbox.Entry> removed = new ArrayList<>();
    before
        .entries()
        .all()
        .items()
        .compare(
            after.entries().all().items(),
            removed::add,
            added -> {
              own.count(added, 1);
              cluster.count(added, 1);
            });
    for (Inbox.Entry entry : removed) {
      own.count(entry, -1);
      cluster.count(entry, -1);
    }
  }

  boolean lacksBytes(Inbox inbox) {
    return (inbox.size() > SHORT_INBOX || usageOf(inbox).bytes > 2 * BYTES_MAX)
        && (usageOf(inbox).bytes > BYTES_MAX || cluster.bytes > CLUSTER_FACTOR * BYTES_MAX);
  }

  boolean lacksEntries(Inbox inbox) {
    return inbox.size() > SHORT_INBOX
        && (usageOf(inbox).entries >= ENTRIES_MAX
            || cluster.entries >= (long) CLUSTER_FACTOR * ENTRIES_MAX);
  }

  private Usage usageOf(Inbox inbox) {
    return byNamespace.computeIfAbsent(FullName.namespace(inbox.name()), _ -> new Usage());
  }
}
