package dev.signalbox.core.queue;

import dev.signalbox.core.job.Resources;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a large task from starving behind small ones: a later task may start only if it leaves room
 * for earlier ones that wait for resources. Recomputed for each assignment.
 *
 * <p>A waiting task reserves resources in its quota and on one fixed worker, so other workers stay
 * in use. It also reserves the last free slot of its queue, pool and task quota, because it would
 * lose its reservation if those filled up. A task that waits for its pool reserves only its place
 * in that pool. {@link ReservationRules} decide when a reservation lapses.
 */
final class Reservations {
  /** The maximum number of reservations per namespace. Later tasks reserve once these start. */
  private static final int WAITERS_MAX = 16;

  /** The first task of a ready queue. */
  record Head(Demand demand, Demand.QueueKey queueKey, QueuePosition position) {
    Requirements asked() {
      return demand.asked();
    }

    String namespace() {
      return queueKey.namespace();
    }

    boolean isBefore(Head other) {
      return position.compareTo(other.position) < 0;
    }
  }

  /**
   * A task with a reservation.
   *
   * @param fitting the workers that have its resources free
   * @param target the worker that it reserves; null while its quota or pool has no room
   * @param onlyInPool whether it reserves nothing but its place in its pool
   */
  private record Waiter(
      Head head, List<WorkerSlots> fitting, @Nullable WorkerSlots target, boolean onlyInPool) {
    /**
     * Whether this task lacks resources that running attempts will release, as opposed to yielding
     * to another task's reservation. Later tasks can then wait behind it without deadlock.
     */
    boolean waitsForAttempts() {
      return fitting.isEmpty() || target == null;
    }
  }

  private final ReadyQueues readyQueues;
  private final ReservationRules rules;
  private final List<Waiter> waiters = new ArrayList<>(0);

  Reservations(ReadyQueues readyQueues, ReservationRules rules) {
    this.rules = rules;
    this.readyQueues = readyQueues;
    List<Head> heads = new ArrayList<>(0);
    for (Demand demand : readyQueues.demands()) {
      if (!demand.asked().resources().isEmpty() && demand.isEligible(readyQueues.pools())) {
        demand
            .byQueue()
            .forEach((queueKey, all) -> heads.add(new Head(demand, queueKey, all.first())));
      }
    }
    heads.sort(Comparator.comparing(Head::position));
    Map<String, Integer> counts = new TreeMap<>();
    for (Head head : heads) {
      if (counts.getOrDefault(head.namespace(), 0) < WAITERS_MAX && add(head)) {
        counts.merge(head.namespace(), 1, Integer::sum);
      }
    }
  }

  /**
   * Reserves resources for the task, and returns whether it did. It does not if the task could not
   * start even with free resources, for example because its queue is full.
   */
  private boolean add(Head head) {
    Quotas quotas = readyQueues.quotas();
    Requirements asked = head.asked();
    if (!(head.queueKey().begun() || readyQueues.hasRoom(head.queueKey().queue()))
        || quotas.lacksSlot(head.namespace(), asked).isPresent()
        || quotas.tooSmall(head.namespace(), asked).isPresent()) {
      return false;
    }
    List<WorkerSlots> capable = Shortages.capable(readyQueues, head.namespace(), head.demand());
    if (capable.isEmpty() || rules.hasLapsed(head)) {
      return false;
    }
    boolean hasPool = asked.claims().stream().allMatch(readyQueues.pools()::hasRoom);
    boolean hasRoom = hasPool && quotas.lacksResources(head.namespace(), asked).isEmpty();
    List<WorkerSlots> targets = rules.reservable(head, capable);
    int spread = (int) ((head.position().run() + head.position().task()) % targets.size());
    return waiters.add(
        new Waiter(
            head,
            capable.stream().filter(worker -> worker.fits(asked.onWorker())).toList(),
            hasRoom ? targets.get(spread) : null,
            !hasPool && !rules.reservesWithoutPool()));
  }

  /** The earlier task whose reservation on the worker blocks {@code next}, if any. */
  Optional<Head> holderOf(WorkerSlots worker, Head next) {
    for (Waiter waiter : waiters) {
      Head first = waiter.head();
      if (worker.equals(waiter.target())
          && precedesAt(worker, first, next)
          && !bothFit(first.asked().onWorker(), next.asked().onWorker(), worker::free)) {
        return Optional.of(first);
      }
    }
    return Optional.empty();
  }

  private boolean precedesAt(WorkerSlots worker, Head first, Head next) {
    long own = readyQueues.namespaces().aheadAt(worker.id(), first.namespace());
    long other = readyQueues.namespaces().aheadAt(worker.id(), next.namespace());
    return own != other ? own < other : first.isBefore(next);
  }

  /** The earlier task whose reservation in a quota, queue or pool blocks {@code next}, if any. */
  Optional<Head> holderOfLimit(Head next) {
    for (Waiter waiter : waiters) {
      if (holdsLimit(waiter, next)) {
        return Optional.of(waiter.head());
      }
    }
    return Optional.empty();
  }

  /** Whether {@code next} waits behind a task that waits for its quota, so no worker would help. */
  boolean yieldsQuota(Head next) {
    return waiters.stream().anyMatch(each -> each.target() == null && holdsLimit(each, next));
  }

  private boolean holdsLimit(Waiter waiter, Head next) {
    Head first = waiter.head();
    if (waiter.onlyInPool()) {
      return first.isBefore(next) && takesLastClaimOf(first, next, true);
    }
    return waiter.waitsForAttempts()
        ? takesQuotaOf(first, next) || takesLastPlaceOf(first, next)
        : takesQuotaOf(first, next)
            && waiter.fitting().stream().anyMatch(each -> holderOf(each, first).isEmpty());
  }

  private boolean takesQuotaOf(Head first, Head next) {
    Resources own = first.asked().resources();
    return sharedPayers(first, next).stream()
        .anyMatch(
            payer ->
                !bothFit(
                    own, next.asked().resources(), name -> readyQueues.quotas().free(payer, name)));
  }

  private static List<String> sharedPayers(Head first, Head next) {
    List<String> others = Quotas.payers(next.namespace(), next.asked());
    return first.isBefore(next)
        ? Quotas.payers(first.namespace(), first.asked()).stream().filter(others::contains).toList()
        : List.of();
  }

  private boolean takesLastPlaceOf(Head first, Head next) {
    return takesLastRunOf(first, next)
        || (first.isBefore(next) && takesLastClaimOf(first, next, false))
        || sharedPayers(first, next).stream()
            .map(readyQueues.quotas()::usage)
            .anyMatch(now -> now.tasks() + 1 == now.quota().tasksMax());
  }

  private boolean takesLastRunOf(Head first, Head next) {
    String queue = first.queueKey().queue();
    if (first.queueKey().begun()
        || !queue.equals(next.queueKey().queue())
        || readyQueues.queue(queue).orElseThrow().free() > 1) {
      return false;
    }
    long own = readyQueues.namespaces().ahead(queue, first.namespace());
    long other = readyQueues.namespaces().ahead(queue, next.namespace());
    return own != other ? own < other : first.isBefore(next);
  }

  private boolean takesLastClaimOf(Head first, Head next, boolean onlyPools) {
    Pools pools = readyQueues.pools();
    for (Claim own : first.asked().claims()) {
      for (Claim other : next.asked().claims()) {
        if (Claim.BY_LIMIT.compare(own, other) == 0
            && (!onlyPools || own.kind() == Claim.Kind.POOL)
            && pools.used(own) + own.weight() + other.weight() > pools.slots(own)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether both requests fit together, considering only the resources that both need. */
  private static boolean bothFit(Resources first, Resources next, ToLongFunction<String> free) {
    return next.amounts().keySet().stream()
        .allMatch(
            name ->
                first.get(name) == 0 || first.get(name) + next.get(name) <= free.applyAsLong(name));
  }
}
