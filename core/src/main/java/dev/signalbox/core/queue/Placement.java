package dev.signalbox.core.queue;

import dev.signalbox.core.run.TaskRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next task to start, and its worker.
 *
 * <p>Namespaces get a weighted fair share of each queue and of the worker slots, and are skipped at
 * their quota. Within a namespace, tasks of RUNNING runs come first, then higher priority. Of the
 * permitted workers with the labels and resources, the one with the most free slots wins. {@link
 * Reservations} keep room for large tasks. Tasks without a slot come last, because they do not
 * compete with others. The cost depends on the number of queues, namespaces, workers and distinct
 * task requirements, not of live runs.
 *
 * <p>From feature level 6, only the leader runs this heuristic, and the Raft log stores its result.
 * Lower levels run it during replay: see {@code OldPlacement} before changing its choices.
 */
public final class Placement {
  public record Choice(QueuePosition position, WorkerSlots worker) {
    public TaskRef task() {
      return new TaskRef(position.run(), position.task());
    }
  }

  /** A task that could start next. */
  private record Candidate(
      Demand.QueueKey queueKey, long ahead, Choice choice, List<Claim> claims) {
    /** Whether this candidate takes precedence over a competing one. */
    boolean before(@Nullable Candidate other) {
      if (other == null || ahead != other.ahead) {
        return other == null || ahead < other.ahead;
      }
      return queueKey.begun() == other.queueKey.begun()
          ? choice.position().compareTo(other.choice.position()) < 0
          : queueKey.begun();
    }
  }

  private Placement() {}

  public static Optional<Choice> next(
      ReadyQueues readyQueues, EligibleWorkers workers, ReservationRules rules) {
    Namespaces namespaces = readyQueues.namespaces();
    Candidate first = null;
    for (Candidate each : candidates(readyQueues, workers, rules)) {
      Candidate atSlots =
          new Candidate(
              each.queueKey(),
              namespaces.aheadAtSlots(each.queueKey().namespace()),
              each.choice(),
              each.claims());
      first = atSlots.before(first) ? atSlots : first;
    }
    return first == null ? waits(readyQueues, workers) : Optional.of(first.choice());
  }

  /** The best queued run of each queue, and each namespace's best task of its started runs. */
  private static Collection<Candidate> candidates(
      ReadyQueues readyQueues, EligibleWorkers workers, ReservationRules rules) {
    TreeMap<Demand.QueueKey, Candidate> next = new TreeMap<>();
    for (Candidate one : withinPools(readyQueues, heads(readyQueues, workers, rules))) {
      Demand.QueueKey want =
          one.queueKey().begun() ? one.queueKey() : new Demand.QueueKey(one.queueKey().queue(), "");
      next.merge(want, one, (before, now) -> now.before(before) ? now : before);
    }
    return next.values();
  }

  /** The head of each ready queue that could start now, ignoring competition for pools. */
  private static List<Candidate> heads(
      ReadyQueues readyQueues, EligibleWorkers workers, ReservationRules rules) {
    List<Candidate> heads = new ArrayList<>(2);
    Reservations reservations = null;
    for (Demand demand : readyQueues.demands()) {
      WorkerSlots worker =
          demand.isEmpty() || !demand.isEligible(readyQueues.pools())
              ? null
              : workers.leastBusy(demand, demand::fits);
      if (worker == null) {
        continue;
      }
      Reservations reserved =
          reservations == null ? new Reservations(readyQueues, rules) : reservations;
      reservations = reserved;
      for (var waiting : demand.byQueue().entrySet()) {
        Demand.QueueKey queueKey = waiting.getKey();
        boolean hasRoom =
            queueKey.begun() ? demand.takesSlots() : readyQueues.hasRoom(queueKey.queue());
        var head = new Reservations.Head(demand, queueKey, waiting.getValue().first());
        Predicate<WorkerSlots> unreserved = each -> reserved.holderOf(each, head).isEmpty();
        WorkerSlots own =
            hasRoom && reserved.holderOfLimit(head).isEmpty()
                ? forNamespace(readyQueues, workers, head, worker, unreserved)
                : null;
        if (own != null && (demand.hasRoomIn(readyQueues.pools()) || !rules.hasLapsed(head))) {
          heads.add(
              new Candidate(
                  queueKey,
                  readyQueues.namespaces().ahead(queueKey.queue(), queueKey.namespace()),
                  new Choice(head.position(), own),
                  demand.claims()));
        }
      }
    }
    return heads;
  }

  /** Returns {@code best} if the task's namespace may use it, or else another worker or null. */
  private static @Nullable WorkerSlots forNamespace(
      ReadyQueues readyQueues,
      EligibleWorkers workers,
      Reservations.Head head,
      WorkerSlots best,
      Predicate<WorkerSlots> unreserved) {
    Demand demand = head.demand();
    Demand.QueueKey queueKey = head.queueKey();
    if (readyQueues.quotas().lacksForTask(queueKey.namespace(), demand.asked()).isPresent()) {
      return null;
    }
    Predicate<WorkerSlots> suitable =
        worker ->
            demand.fits(worker)
                && readyQueues.mayUse(queueKey.namespace(), demand.asked(), worker)
                && unreserved.test(worker);
    return suitable.test(best) ? best : workers.leastBusy(demand, suitable);
  }

  /**
   * Filters the candidates so that only the first in line for each pool may take its slots.
   * Otherwise tasks that need few slots could starve one that needs many.
   */
  private static List<Candidate> withinPools(ReadyQueues readyQueues, List<Candidate> heads) {
    if (readyQueues.pools().sizes().isEmpty()) {
      return heads;
    }
    List<Candidate> allowed = new ArrayList<>();
    Map<String, Candidate> firsts = new TreeMap<>();
    for (Candidate one : heads) {
      one.claims().stream()
          .filter(claim -> claim.kind() == Claim.Kind.POOL)
          .findFirst()
          .ifPresentOrElse(
              pool ->
                  firsts.merge(
                      pool.name(),
                      one,
                      (a, b) ->
                          a.choice().position().compareTo(b.choice().position()) <= 0 ? a : b),
              () -> allowed.add(one));
    }
    firsts.values().stream()
        .filter(one -> one.claims().stream().allMatch(readyQueues.pools()::hasRoom))
        .forEach(allowed::add);
    return allowed;
  }

  /** Places the next task that needs no worker slot, such as a timer or an approval. */
  private static Optional<Choice> waits(ReadyQueues readyQueues, EligibleWorkers workers) {
    Choice next = null;
    for (Demand demand : readyQueues.demands()) {
      WorkerSlots worker = demand.takesSlots() ? null : workers.leastBusy(demand, demand::metBy);
      if (worker == null) {
        continue;
      }
      for (var waiting : demand.byQueue().entrySet()) {
        QueuePosition first = waiting.getValue().first();
        if (waiting.getKey().begun() && (next == null || first.compareTo(next.position()) < 0)) {
          var head = new Reservations.Head(demand, waiting.getKey(), first);
          WorkerSlots own = forNamespace(readyQueues, workers, head, worker, _ -> true);
          next = own == null ? next : new Choice(first, own);
        }
      }
    }
    return Optional.ofNullable(next);
  }
}
