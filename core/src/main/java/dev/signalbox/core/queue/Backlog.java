package dev.signalbox.core.queue;

import dev.signalbox.core.job.Resources;
import dev.signalbox.core.machine.StateLock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tasks with one set of labels that wait for a worker or run on one, for autoscalers.
 *
 * @param waiting the ready tasks that their queues, pools and quotas would let start
 * @param requested the resources that those tasks need on workers
 */
public record Backlog(long waiting, Resources requested, long running) {
  private static final Backlog NONE = new Backlog(0, Resources.NONE, 0);

  /** How many ready queues are counted before the lock is released. */
  private static final int QUEUES_PER_LOCK = 50;

  /** The first ready queue of a page. */
  private record Cursor(Requirements asked, Demand.QueueKey key) {
    static final Demand.QueueKey FIRST_KEY = new Demand.QueueKey("", "");
  }

  /** By the required labels, which are sorted and comma-separated. */
  public static SortedMap<String, Backlog> of(QueueView state, StateLock lock) {
    ReadyQueues queues = state.readyQueues();
    Map<Requirements, Long> startable = new TreeMap<>();
    Optional<Cursor> next =
        Optional.of(new Cursor(lock.hold(queues.allDemands()::firstKey), Cursor.FIRST_KEY));
    while (next.isPresent()) {
      Cursor from = next.get();
      next = lock.hold(() -> countPage(state, from, startable));
    }
    SortedMap<String, Backlog> all = new TreeMap<>(Map.of("", NONE));
    startable.forEach(
        (asked, tasks) -> {
          long count = lock.hold(() -> limited(queues, new Demand(asked), tasks));
          if (count > 0) {
            Resources sum = Resources.NONE.plus(asked.onWorker(), (int) count);
            all.merge(labels(asked.labels()), new Backlog(count, sum, 0), Backlog::plus);
          }
        });
    lock.hold(queues::inSlots)
        .entries()
        .forEach(
            each ->
                all.merge(
                    labels(each.getKey()),
                    new Backlog(0, Resources.NONE, each.getValue()),
                    Backlog::plus));
    return all;
  }

  /**
   * Counts the tasks that their queues and quotas would let start, and returns the next page. Each
   * limit is applied to one kind of task at a time, so the sum can be too high.
   */
  private static Optional<Cursor> countPage(
      QueueView state, Cursor from, Map<Requirements, Long> counts) {
    ReadyQueues queues = state.readyQueues();
    var reservations =
        new Reservations(queues, state.placementRules().reservations(state, state.clockMs()));
    int visited = 0;
    for (Demand demand : queues.allDemands().tailMap(from.asked(), true).values()) {
      Demand.QueueKey first =
          demand.asked().compareTo(from.asked()) == 0 ? from.key() : Cursor.FIRST_KEY;
      for (var entry : demand.byQueue().tailMap(first).entrySet()) {
        Demand.QueueKey key = entry.getKey();
        if (visited++ == QUEUES_PER_LOCK) {
          return Optional.of(new Cursor(demand.asked(), key));
        }
        long room =
            key.begun() ? Long.MAX_VALUE : queues.queue(key.queue()).map(RunQueue::free).orElse(0);
        room = Math.min(room, queues.quotas().room(key.namespace(), demand.asked()));
        if (!reservations.yieldsQuota(
            new Reservations.Head(demand, key, entry.getValue().first()))) {
          counts.merge(
              demand.asked(), (long) Math.clamp(room, 0, entry.getValue().size()), Long::sum);
        }
      }
    }
    return Optional.empty();
  }

  private static String labels(String asked) {
    return String.join(",", Labels.withoutTaskTypes(List.of(asked.split(",", -1))));
  }

  /** How many of these tasks their pools would let start. */
  private static long limited(ReadyQueues queues, Demand demand, long tasks) {
    long count = tasks;
    for (Claim claim : demand.claims()) {
      count =
          Math.min(
              count, (queues.pools().slots(claim) - queues.pools().used(claim)) / claim.weight());
    }
    if (demand.takesSlots()) {
      return count;
    }
    // Waits need a worker but no slot, so one is enough for all of them.
    boolean hasWorker =
        queues.workers().stream()
            .anyMatch(each -> queues.takes(each, demand) && demand.metBy(each));
    return Math.min(count, hasWorker ? 0 : 1);
  }

  private Backlog plus(Backlog other) {
    return new Backlog(
        waiting + other.waiting, requested.plus(other.requested, 1), running + other.running);
  }
}
