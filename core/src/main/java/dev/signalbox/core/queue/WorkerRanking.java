package dev.signalbox.core.queue;

import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The workers that have a free slot: those with the most first, and then by id. */
final class WorkerRanking {
  private final TreeSet<WorkerSlots> ranked = new TreeSet<>(WorkerRanking::compare);

  private static int compare(WorkerSlots one, WorkerSlots other) {
    int byFree = Integer.compare(other.free(), one.free());
    return byFree != 0 ? byFree : one.id().value().compareTo(other.id().value());
  }

  /** The set is ordered by free slots, so every change of those must go through this method. */
  void update(WorkerSlots worker, Runnable change) {
    ranked.remove(worker);
    change.run();
    if (worker.free() > 0) {
      ranked.add(worker);
    }
  }

  void remove(WorkerSlots worker) {
    ranked.remove(worker);
  }

  @Nullable WorkerSlots first(Predicate<WorkerSlots> suitable) {
    for (WorkerSlots worker : ranked) {
      if (suitable.test(worker)) {
        return worker;
      }
    }
    return null;
  }
}
