package dev.signalbox.core.queue;

import dev.signalbox.core.budget.ServerHeaps;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The index of queues, workers, and the runs and tasks that wait for them. Except for the settings
 * of queues and workers, it is derived from the live runs. Callers must therefore {@code delist} a
 * run before they change it, and {@code enlist} it again afterwards.
 */
public final class ReadyQueues {

  private volatile ByName<RunQueue> queues = ByName.empty();
  private final ConcurrentSkipListMap<String, WorkerSlots> workers = new ConcurrentSkipListMap<>();

  private final WorkerRanking ranking = new WorkerRanking();

  /** The ready tasks and queued runs, grouped by their requirements. */
  private final TreeMap<Requirements, Demand> demands = new TreeMap<>();

  /**
   * The entries of {@code demands} whose labels some worker has, plus the default entry. Scheduling
   * scans only these, so tasks without a matching worker cost nothing.
   */
  private final TreeMap<Requirements, Demand> open = new TreeMap<>();

  /** The runs that share a concurrency limit, by job and key. Most runs are in no group. */
  private final TreeMap<String, RunGroup> groups = new TreeMap<>();

  /** The attempts that hold a slot, by the labels that they require. */
  private ByName<Long> inSlots = ByName.empty();

  private DefaultEngines engines = DefaultEngines.NONE;
  private volatile WorkerPolicy policy = WorkerPolicy.NONE;
  private final Namespaces namespaces = new Namespaces();
  private final AwaitedRuns awaited = new AwaitedRuns();
  private final Pools pools;
  private final Quotas quotas;
  private final ServerHeaps heaps = new ServerHeaps();

  private final Function<Submission, RunLimits> limits;
  private final Supplier<PlacementRules> rules;

  /**
   * A run's {@code limits} and the {@code rules} must not change between {@code enlist} and {@code
   * delist}.
   */
  public ReadyQueues(
      Function<Submission, RunLimits> limits, Supplier<PlacementRules> rules, StateBudget budget) {
    this.rules = rules;
    pools = new Pools(budget);
    quotas = new Quotas(budget);
    this.limits = limits;
    open.put(
        Requirements.ANY_WORKER, demands.computeIfAbsent(Requirements.ANY_WORKER, Demand::new));
  }

  public Collection<RunQueue> queues() {
    return queuesAfter("");
  }

  /** The queues whose names follow this one. Later changes leave the result alone. */
  public Collection<RunQueue> queuesAfter(String name) {
    return queues.after(name);
  }

  /** Any thread may call this, but the counts are exact only under the state's lock. */
  public Optional<RunQueue> queue(String name) {
    return Optional.ofNullable(queues.get(name));
  }

  boolean hasRoom(String name) {
    RunQueue queue = queues.get(name);
    return queue != null && queue.free() > 0;
  }

  public DefaultEngines engines() {
    return engines;
  }

  public void configure(DefaultEngines defaults) {
    engines = defaults;
  }

  public Quotas quotas() {
    return quotas;
  }

  public Pools pools() {
    return pools;
  }

  ByName<Long> inSlots() {
    return inSlots;
  }

  public Namespaces namespaces() {
    return namespaces;
  }

  public Collection<WorkerSlots> workers() {
    return Collections.unmodifiableCollection(workers.values());
  }

  public Optional<WorkerSlots> worker(WorkerId id) {
    return Optional.ofNullable(workers.get(id.value()));
  }

  /** The drained workers and the maximum lease duration. May be read by any thread. */
  public WorkerPolicy policy() {
    return policy;
  }

  public void configure(WorkerPolicy other) {
    policy = other;
  }

  AwaitedRuns awaited() {
    return awaited;
  }

  /** All waiting tasks, including those whose labels no worker has. */
  NavigableMap<Requirements, Demand> allDemands() {
    return demands;
  }

  WorkerRanking ranking() {
    return ranking;
  }

  /** Whether the worker may get such tasks when it has a free slot. */
  boolean takes(WorkerSlots worker, Demand demand) {
    return (worker.slots() > 0 || demand.asked().isAlwaysAllowedOn(worker))
        && !policy.isDrained(worker.id());
  }

  PlacementRules rules() {
    return rules.get();
  }

  /** The waiting tasks that a worker's labels could match, grouped by requirements. */
  Collection<Demand> demands() {
    return open.values();
  }

  /** The tasks of RUNNING runs that may be assigned, next one first. */
  public NavigableSet<QueuePosition> ready() {
    TreeSet<QueuePosition> ready = new TreeSet<>();
    for (Demand demand : demands.values()) {
      demand.byQueue().forEach((queueKey, all) -> ready.addAll(queueKey.begun() ? all : List.of()));
    }
    return ready;
  }

  /** Whether quotas, policies, capabilities and resources let the worker take the task now. */
  public boolean admits(Run run, int task, WorkerSlots worker) {
    Requirements asked = rules().ofReady(run, task);
    String namespace = Quotas.namespaceOf(run);
    return quotas.lacksForTask(namespace, asked).isEmpty()
        && mayUse(namespace, asked, worker)
        && worker.fits(asked.onWorker());
  }

  /** Whether the task is waiting, and can start on the worker without exceeding any limit. */
  public boolean mayStart(Run run, int task, WorkerSlots worker) {
    Demand demand = demands.get(rules.get().requirements(run, task));
    var key =
        new Demand.QueueKey(
            run.state() == RunState.QUEUED ? run.spec().queue() : "", Quotas.namespaceOf(run));
    return demand != null
        && demand.contains(key, position(run, task))
        && isWithinLimits(demand, key)
        && suits(worker, demand, key);
  }

  /** Whether the run queue, the pools and the quotas have room for one of these tasks. */
  boolean isWithinLimits(Demand demand, Demand.QueueKey key) {
    return (key.begun() || hasRoom(key.queue()))
        && demand.hasRoomIn(pools)
        && quotas.lacksForTask(key.namespace(), demand.asked()).isEmpty();
  }

  boolean suits(WorkerSlots worker, Demand demand, Demand.QueueKey key) {
    return takes(worker, demand)
        && (worker.free() > 0 || !demand.takesSlots())
        && demand.fits(worker)
        && mayUse(key.namespace(), demand.asked(), worker);
  }

  boolean mayUse(String namespace, Requirements asked, WorkerSlots worker) {
    return asked.isAlwaysAllowedOn(worker)
        || quotas.access().obstacle(asked.namespace(namespace), asked.engine(), worker).isEmpty();
  }

  /** Concurrency 0 removes the queue once it has no live runs. See {@link RunQueue#own}. */
  public void configure(String name, int concurrency, boolean own) {
    RunQueue queue = queueOrEmpty(name);
    int added = Integer.signum(concurrency) - Integer.signum(queue.concurrency());
    if (!name.equals(JobSpec.QUEUE_DEFAULT)) {
      quotas.budget().charge(name, StateKind.QUEUES, added * QueueDecisions.ENTRY_BYTES, added);
    }
    RunQueue next = new RunQueue(name, concurrency, own, queue.running(), queue.waiting());
    queues = queues.with(name, next);
    dropIfEmpty(next);
  }

  public void register(WorkerId worker, int slots, List<String> labels) {
    WorkerSlots known = workers.computeIfAbsent(worker.value(), id -> new WorkerSlots(worker));
    ranking.update(known, () -> known.offer(slots, labels));
    reopen();
  }

  public void configure(WorkerId worker, Capabilities capabilities) {
    worker(worker).ifPresent(known -> known.capabilities(capabilities));
  }

  public void remove(WorkerId worker) {
    Optional.ofNullable(workers.remove(worker.value())).ifPresent(ranking::remove);
    namespaces.forget(worker);
    reopen();
  }

  public void configure(WorkerId worker, Capacity capacity) {
    worker(worker).ifPresent(known -> known.capacity(capacity));
    if (capacity.stateBytes() > 0) {
      heaps.set(worker.value(), capacity.stateBytes());
    }
  }

  public ServerHeaps heaps() {
    return heaps;
  }

  private void reopen() {
    open.clear();
    demands.forEach(this::openIfMet);
  }

  private void openIfMet(Requirements asked, Demand demand) {
    if (asked.equals(Requirements.ANY_WORKER)
        || workers.values().stream().anyMatch(demand::metBy)) {
      open.put(asked, demand);
    }
  }

  private Demand demand(Requirements asked) {
    Demand known = demands.get(asked);
    if (known != null) {
      return known;
    }
    Demand made = new Demand(asked);
    demands.put(asked, made);
    openIfMet(asked, made);
    return made;
  }

  private void dropIfEmpty(Requirements asked, Demand demand) {
    if (demand.isEmpty() && !asked.equals(Requirements.ANY_WORKER)) {
      demands.remove(asked);
      open.remove(asked);
    }
  }

  public void enlist(Run run) {

    boolean waits = run.state() == RunState.QUEUED;
    if (waits) {

      awaited.count(run, 1);
    } else {

      for (int task = 0; task < run.tasks().size(); task++) {
        enlist(run, task);
      }
    }
    count(run, 1);
    String name = groupOf(run.submission());
    if (!name.isEmpty()) {
      RunGroup group = groups.computeIfAbsent(name, any -> new RunGroup());
      change(group, () -> group.add(run, limits.apply(run.submission()).atMost(), rules.get()));
    } else if (waits) {
      offer(Waiting.of(run, rules.get()));
    }
  }

  public void delist(Run run) {

    boolean waits = run.state() == RunState.QUEUED;
    if (waits) {

      awaited.count(run, -1);
    } else {

      for (int task = 0; task < run.tasks().size(); task++) {
        delist(run, task);
      }
    }
    count(run, -1);
    String name = groupOf(run.submission());
    RunGroup group = groups.get(name);
    if (group != null) {
      change(group, () -> group.remove(run, rules.get()));
      if (group.isEmpty()) {
        groups.remove(name);
      }
    } else if (waits) {
      withdraw(Waiting.of(run, rules.get()));
    }
  }

  /** Reindexes the group's next runs, because the change may alter which ones they are. */
  private void change(RunGroup group, Runnable change) {
    group.next().forEach(this::withdraw);
    change.run();
    group.next().forEach(this::offer);
  }

  /** Makes a queued run eligible for placement. */
  private void offer(Waiting run) {
    run.beginnings().forEach((asked, place) -> add(asked, run.queueKey(), place));
  }

  private void withdraw(Waiting run) {
    run.beginnings().forEach((asked, place) -> remove(asked, run.queueKey(), place));
  }

  private void add(Requirements asked, Demand.QueueKey key, QueuePosition place) {
    if (demand(asked).add(key, place)) {
      pools.countWaiting(asked.claims(), 1);
    }
  }

  private void remove(Requirements asked, Demand.QueueKey key, QueuePosition place) {
    Demand demand = demand(asked);
    if (demand.remove(key, place)) {
      pools.countWaiting(asked.claims(), -1);
    }
    dropIfEmpty(asked, demand);
  }

  /** The live runs that share a concurrency limit with this submission, if there are any. */
  public Optional<RunGroup> group(Submission run) {
    return Optional.ofNullable(groups.get(groupOf(run)));
  }

  private String groupOf(Submission run) {
    return RunGroup.of(run, limits.apply(run));
  }

  /** The run's concurrency key; empty if all runs of the job share one limit. */
  public String concurrencyKey(Submission run) {
    return JobParameters.concurrencyKey(limits.apply(run), run.effectiveParams());
  }

  /** Adds one task of a RUNNING run to the index. */
  public void enlist(Run run, int task) {
    if (assignable(run, task)) {
      add(rules().ofReady(run, task), Demand.QueueKey.begun(run), position(run, task));
    } else if (run.task(task).live().isPresent()) {
      countLive(run, task, 1);
    }
  }

  public void delist(Run run, int task) {
    if (assignable(run, task)) {
      remove(rules().ofReady(run, task), Demand.QueueKey.begun(run), position(run, task));
    } else if (run.task(task).live().isPresent()) {
      countLive(run, task, -1);
    }
  }

  private void countLive(Run run, int task, int sign) {
    Requirements asked = Requirements.of(run, task);
    pools.count(asked.claims(), sign);
    quotas.countTask(run, asked, sign);
    inSlots = ByName.counted(inSlots, asked.labels(), asked.slot() ? sign : 0);
    Attempt attempt = run.liveAttempt(task);
    WorkerSlots worker = workers.get(attempt.worker().value());
    TaskRef ref = new TaskRef(run.id().value(), task);
    if (worker != null && sign > 0) {
      ranking.update(worker, () -> worker.hold(ref, asked, attempt.gpus()));
    } else if (worker != null) {
      ranking.update(worker, () -> worker.release(ref, asked, attempt.gpus()));
    }
  }

  /** Removes a deleted queue after its last run. The run must have been delisted. */
  public void ended(Run run) {
    queue(run.spec().queue()).ifPresent(this::dropIfEmpty);
  }

  private void dropIfEmpty(RunQueue queue) {
    if (queue.concurrency() == 0 && queue.running() == 0 && queue.waiting() == 0) {
      queues = queues.with(queue.name(), null);
      namespaces.forget(queue.name());
    }
  }

  private RunQueue queueOrEmpty(String name) {
    RunQueue queue = queues.get(name);
    return queue == null ? new RunQueue(name, 0, false, 0, 0) : queue;
  }

  private void count(Run run, int sign) {
    String name = run.spec().queue();
    queues = queues.with(name, queueOrEmpty(name).counted(run.state() == RunState.QUEUED, sign));
    namespaces.count(run, sign);
  }

  static QueuePosition position(Run run, int task) {
    return new QueuePosition(
        run.submission().priority() + run.taskSpec(task).get(TaskOption.PRIORITY),
        run.id().value(),
        task);
  }

  private static boolean assignable(Run run, int task) {
    Task now = run.task(task);
    return run.state() == RunState.RUNNING
        && now.state() == TaskState.READY
        && now.notBeforeMs() == 0;
  }

  public void apply(QueueEvent event) {
    switch (event) {
      case QueueEvent.WorkerRegistered e -> register(e.worker(), e.slots(), e.labels());
      case QueueEvent.WorkerLost e -> remove(e.worker());
      case QueueEvent.CapacityChanged e -> configure(e.worker(), e.capacity());
      case QueueEvent.ServerForgotten e -> heaps.set(e.server(), 0);
      case QueueEvent.CapabilitiesChanged e -> configure(e.worker(), e.capabilities());
      case QueueEvent.PolicyChanged e -> configure(e.policy());
      case QueueEvent.OutputExpired e -> quotas.stored().expire(e.expiry());
      case QueueEvent.QueueConfigured e -> configure(e.name(), e.concurrency(), e.own());
      case QueueEvent.EnginesConfigured e -> configure(e.engines());
      case QueueEvent.NamespaceWeighed e -> namespaces.weigh(e.name(), e.weight());
      case QueueEvent.PoolConfigured e -> pools.configure(e.name(), e.slots());
    }
  }
}
