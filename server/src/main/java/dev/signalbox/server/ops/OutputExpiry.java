package dev.signalbox.server.ops;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.StoredOutput;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.TimeRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** On the leader, subtracts the output of expired runs from each namespace's stored bytes. */
final class OutputExpiry {
  private static final long ROUND_MS_MAX = 20_000;
  private static final int PAGE_RUNS = 10_000;

  private final Replica replica;
  private final RunHistory history;
  private final long retentionMs;

  /** The sizes of the retained runs by id, so that each is read once. */
  private Map<Long, Long> sizes = Map.of();

  OutputExpiry(Replica replica, RunHistory history, Duration retention) {
    this.replica = replica;
    this.history = history;
    this.retentionMs = retention.toMillis();
  }

  long roundMs() {
    return Math.min(ROUND_MS_MAX, retentionMs / 2);
  }

  void round() {
    if (!replica.leads()) {
      return;
    }
    long untilMs = read(stored -> stored.expiredUntilMs(System.currentTimeMillis() - retentionMs));
    if (untilMs > 0) {
      var expiry = new StoredOutput.Expiry(untilMs, retained(untilMs));
      if (!expiry.equals(read(StoredOutput::expiry))) {
        // Ignores the result: if the command is lost, the next periodic call sends it again.
        var _ = replica.commands().report(new QueueCommand.ExpireOutput(expiry));
      }
    }
  }

  private <T> T read(Function<StoredOutput, T> view) {
    return view.apply(replica.read(state -> state.readyQueues().quotas().stored().frozen()));
  }

  /** Sums, by namespace, the output bytes of runs that outlive the default retention. */
  private SortedMap<String, Long> retained(long untilMs) {
    Map<String, Long> countedFromMs = read(stored -> stored.countedFromMs(untilMs));
    RunFilter old = RunFilter.of(NameFilter.ANY, Set.of(), new TimeRange(0, untilMs + 1));
    SortedMap<String, Long> totals = new TreeMap<>();
    Map<Long, Long> seen = new HashMap<>();
    for (List<RunRow> page = history.search().list(old, Long.MAX_VALUE, PAGE_RUNS);
        !page.isEmpty();
        page = history.search().list(old, page.getLast().id(), PAGE_RUNS)) {
      for (RunRow run : page) {
        String namespace = FullName.namespace(run.name());
        if (run.endedMs() < countedFromMs.getOrDefault(namespace, Long.MAX_VALUE)) {
          totals.merge(namespace, seen.computeIfAbsent(run.id(), this::size), Long::sum);
        }
      }
    }
    sizes = seen;
    totals.values().removeIf(bytes -> bytes == 0);
    return totals;
  }

  private long size(long id) {
    Long known = sizes.get(id);
    return known != null
        ? known
        : history.find(new RunId(id)).map(StoredOutput::bytesOf).orElse(0L);
  }
}
