package dev.signalbox.core.queue;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Run;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The ready tasks and queued runs that have the same {@link Requirements}. */
final class Demand {
  /** The key of a ready queue. {@code queue} is empty for the tasks of started runs. */
  record QueueKey(String queue, String namespace) implements Comparable<QueueKey> {
    @Override
    public int compareTo(QueueKey other) {
      int order = queue.compareTo(other.queue);
      return order != 0 ? order : namespace.compareTo(other.namespace);
    }

    /** The key for the tasks of a started run. */
    static QueueKey begun(Run run) {
      return new QueueKey("", FullName.namespace(run.spec().name()));
    }

    boolean begun() {
      return queue.isEmpty();
    }
  }

  private final List<String> labels;
  private final Requirements asked;
  private final TreeMap<QueueKey, TreeSet<QueuePosition>> byQueue = new TreeMap<>();

  Demand(Requirements asked) {
    String all = asked.labels();
    this.labels = all.isEmpty() ? List.of() : List.of(all.split(",", -1));
    this.asked = asked;
  }

  Requirements asked() {
    return asked;
  }

  List<Claim> claims() {
    return asked.claims();
  }

  boolean takesSlots() {
    return asked.slot();
  }

  boolean metBy(WorkerSlots worker) {
    return labels.isEmpty() || worker.labels().containsAll(labels);
  }

  /** Whether the worker has the required labels and enough free resources. */
  boolean fits(WorkerSlots worker) {
    return metBy(worker) && worker.fits(asked.onWorker());
  }

  /** Whether the tasks' pool is large enough, and their other concurrency limits have room. */
  boolean isEligible(Pools pools) {
    for (Claim claim : claims()) {
      if (claim.kind() == Claim.Kind.POOL
          ? claim.weight() > pools.slots(claim)
          : !pools.hasRoom(claim)) {
        return false;
      }
    }
    return true;
  }

  boolean hasRoomIn(Pools pools) {
    return claims().stream().allMatch(pools::hasRoom);
  }

  boolean isEmpty() {
    return byQueue.isEmpty();
  }

  /** The non-empty ready queues, each in scheduling order. */
  SortedMap<QueueKey, ? extends NavigableSet<QueuePosition>> byQueue() {
    return Collections.unmodifiableSortedMap(byQueue);
  }

  boolean contains(QueueKey queueKey, QueuePosition position) {
    TreeSet<QueuePosition> positions = byQueue.get(queueKey);
    return positions != null && positions.contains(position);
  }

  boolean add(QueueKey queueKey, QueuePosition position) {
    return byQueue.computeIfAbsent(queueKey, any -> new TreeSet<>()).add(position);
  }

  boolean remove(QueueKey queueKey, QueuePosition position) {
    TreeSet<QueuePosition> positions = byQueue.get(queueKey);
    boolean removed = positions != null && positions.remove(position);
    if (positions != null && positions.isEmpty()) {
      byQueue.remove(queueKey);
    }
    return removed;
  }
}
