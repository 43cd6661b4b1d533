package dev.signalbox.server.ops.metrics;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.queue.Backlog;
import dev.signalbox.core.queue.Pools;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.run.FrozenRuns;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.state.State;
import dev.signalbox.server.platform.metrics.Scrape;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Exports gauges for the workers, queues, pools and jobs in the replicated state. There can be any
 * number of them, so they get only the time series that remain under the scrape's limit. Totals
 * still include the omitted items.
 */
public record StateMetrics(Reader replica, LongSupplier wallClockMs) {
  private static final int SERIES_PER_WORKER = 2;
  private static final int SERIES_PER_QUEUE = 4;
  private static final int SERIES_PER_POOL = 3;

  /** Reads the state with its lock held. */
  public interface Reader {
    <T> T read(Function<State, T> view);
  }

  /** Captured together, in constant time. */
  private record Frozen(
      State state,
      Collection<RunQueue> queues,
      FrozenRuns runs,
      Pools.Frozen pools,
      Quotas quotas,
      ByName<Plan> plans) {
    static Frozen of(State state) {
      return new Frozen(
          state,
          state.queues(),
          state.frozenRuns(),
          state.readyQueues().pools().frozen(),
          state.readyQueues().quotas().frozen(),
          state.plans().frozen());
    }
  }

  private record Worker(String id, int slots, int used, boolean drained) {}

  public void collect(Scrape scrape) {
    Frozen frozen = replica.read(Frozen::of);
    State state = frozen.state();
    long nowMs = wallClockMs.getAsLong();
    scrape.gauge("signalbox_feature_level", "The cluster's feature level.", state.level().number());
    workers(scrape, state);
    queues(scrape, frozen, nowMs);
    pools(scrape, frozen.pools().after("").toList());
    CapacityMetrics.backlog(scrape, Backlog.of(state, this::hold));
    var quotas =
        frozen.quotas().all().stream()
            .filter(usage -> NamespaceMetrics.isInUse(state, usage))
            .toList();
    NamespaceMetrics.collect(scrape, quotas);
    CapacityMetrics.collect(scrape, state, quotas);
    scrape.gauge(
        "signalbox_unresolved_failures",
        "Pieces of work of registered jobs that have failed, and are not resolved.",
        state.failures().all().size());
    DatasetMetrics.collect(scrape, state.datasets(), nowMs);
    new JobMetrics(frozen.plans(), nowMs).collect(scrape, state);
  }

  private <T> T hold(Supplier<T> lookup) {
    return replica.read(_ -> lookup.get());
  }

  private List<Worker> workersOf(State state) {
    return state.workers().stream()
        .map(
            worker ->
                new Worker(
                    worker.id().value(),
                    worker.slots(),
                    hold(worker::taken),
                    state.readyQueues().policy().isDrained(worker.id())))
        .toList();
  }

  private void workers(Scrape scrape, State state) {
    List<Worker> all = workersOf(state);
    scrape.gauge("signalbox_workers", "Workers, including those of servers.", all.size());
    scrape.gauge(
        "signalbox_workers_drained",
        "Workers that are drained.",
        all.stream().filter(Worker::drained).count());
    scrape.gauge(
        "signalbox_slots",
        "Slots of all workers, except the free slots of drained ones.",
        all.stream().mapToLong(each -> each.drained() ? each.used() : each.slots()).sum());
    scrape.gauge(
        "signalbox_slots_used", "Slots in use.", all.stream().mapToLong(Worker::used).sum());
    var slots = scrape.gauges("signalbox_worker_slots", "Slots of a worker.");
    var used = scrape.gauges("signalbox_worker_slots_used", "Slots in use on a worker.");
    int shown = Math.min(all.size(), scrape.room() / 4 / SERIES_PER_WORKER);
    for (Worker worker : all.subList(0, shown)) {
      slots.add(worker.slots(), "worker", worker.id());
      used.add(worker.used(), "worker", worker.id());
    }
    scrape.omitted("worker", all.size() - shown);
  }

  private static void queues(Scrape scrape, Frozen frozen, long nowMs) {
    Collection<RunQueue> all = frozen.queues();
    scrape.gauge(
        "signalbox_waiting_runs",
        "Runs that wait in all queues.",
        all.stream().mapToLong(RunQueue::waiting).sum());
    scrape.gauge(
        "signalbox_running_runs",
        "Running runs of all queues.",
        all.stream().mapToLong(RunQueue::running).sum());
    Map<String, Long> oldestMs =
        oldestWaitingMs(frozen, all.stream().filter(queue -> queue.waiting() > 0).count());
    var waiting = scrape.gauges("signalbox_queue_waiting_runs", "Runs that wait in a queue.");
    var running = scrape.gauges("signalbox_queue_running_runs", "Running runs of a queue.");
    var limit = scrape.gauges("signalbox_queue_concurrency", "A queue's limit of running runs.");
    var age =
        scrape.gauges(
            "signalbox_queue_oldest_waiting_seconds", "Age of a queue's oldest waiting run, or 0.");
    List<RunQueue> shown =
        all.stream()
            .sorted(
                Comparator.comparingLong(
                        (RunQueue queue) -> oldestMs.getOrDefault(queue.name(), Long.MAX_VALUE))
                    .thenComparing(queue -> queue.running() == 0))
            .limit(scrape.room() / 3 / SERIES_PER_QUEUE)
            .toList();
    for (RunQueue queue : shown) {
      long ageMs = Math.max(0, nowMs - oldestMs.getOrDefault(queue.name(), nowMs));
      waiting.add(queue.waiting(), "queue", queue.name());
      running.add(queue.running(), "queue", queue.name());
      limit.add(queue.concurrency(), "queue", queue.name());
      age.add(ageMs / 1e3, "queue", queue.name());
    }
    scrape.omitted("queue", all.size() - shown.size());
  }

  private static void pools(Scrape scrape, List<Pools.Usage> all) {
    var slots = scrape.gauges("signalbox_pool_slots", "Slots of a pool.");
    var used = scrape.gauges("signalbox_pool_slots_used", "Slots in use in a pool.");
    var waiting = scrape.gauges("signalbox_pool_waiting_tasks", "Ready tasks that need a pool.");
    List<Pools.Usage> shown =
        all.stream()
            .sorted(
                Comparator.comparingInt(Pools.Usage::waiting)
                    .thenComparingInt(Pools.Usage::used)
                    .reversed())
            .limit(scrape.room() / 4 / SERIES_PER_POOL)
            .toList();
    for (Pools.Usage pool : shown) {
      slots.add(pool.slots(), "pool", pool.name());
      used.add(pool.used(), "pool", pool.name());
      waiting.add(pool.waiting(), "pool", pool.name());
    }
    scrape.omitted("pool", all.size() - shown.size());
  }

  /** Runs are ordered oldest first, so the search can end early. */
  private static Map<String, Long> oldestWaitingMs(Frozen frozen, long queuesWithWaiting) {
    Map<String, Long> oldest = new HashMap<>();
    for (Run run : frozen.runs().queued().asCollection()) {
      if (oldest.size() >= queuesWithWaiting) {
        break;
      }
      if (!frozen.state().held(run)) {
        oldest.putIfAbsent(run.spec().queue(), run.createdMs());
      }
    }
    return oldest;
  }
}
