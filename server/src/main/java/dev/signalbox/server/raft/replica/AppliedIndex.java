package dev.signalbox.server.raft.replica;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The index of the last log entry that is fully visible to readers. It has its own lock, so that
 * Raft's threads and the event loops never wait while an entry is applied.
 */
final class AppliedIndex {
  private final TreeMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();
  private volatile long index;

  long get() {
    return index;
  }

  /** Completes on the thread that applies the entry, unless it is applied already. */
  synchronized CompletionStage<Void> await(long wanted) {
    return wanted <= index
        ? CompletableFuture.completedFuture(null)
        : waiters.computeIfAbsent(wanted, _ -> new CompletableFuture<>());
  }

  void advance(long applied) {
    List<CompletableFuture<Void>> due;
    synchronized (this) {
      index = applied;
      if (waiters.isEmpty()) {
        return;
      }
      due = List.copyOf(waiters.headMap(applied, true).values());
      waiters.headMap(applied, true).clear();
    }
    due.forEach(waiter -> waiter.complete(null));
  }
}
