package dev.signalbox.core.schedule;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.collect.TreeMaps;
import dev.signalbox.core.registry.DatasetGraph;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The schedule progress ({@link Plan}) of all scheduled jobs, indexed by due time. */
public final class Plans {
  private record Due(long timeMs, String job) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(timeMs, other.timeMs);
      return byTime != 0 ? byTime : job.compareTo(other.job);
    }
  }

  private static final Comparator<Plan> BY_TICK =
      Comparator.comparingLong(Plan::firstTickMs).thenComparing(Plan::job);

  private static final TreeSet<String> NO_DEPENDENTS = new TreeSet<>();

  private ByName<Plan> plans = ByName.empty();
  private SortedTree<Plan> byTick = SortedTree.empty(BY_TICK);
  private final TreeMap<Due, Plan> due = new TreeMap<>();
  private final TreeSet<String> needsTicks = new TreeSet<>();

  /** The downstream jobs of each job or dataset. */
  private final TreeMap<String, TreeSet<String>> dependents = new TreeMap<>();

  private final LongPredicate lives;
  private final BiFunction<String, Tick, Optional<String>> datasetLacks;
  private final Supplier<ScheduleRules> rules;
  private final Predicate<String> defers;

  /**
   * {@code lives} tells whether the run with a number is live. {@code datasetLacks} describes the
   * data that a dataset is missing for a scheduled time. {@code defers} is {@link
   * ScheduleRules#defers}.
   */
  public Plans(
      LongPredicate lives,
      Supplier<ScheduleRules> rules,
      BiFunction<String, Tick, Optional<String>> datasetLacks,
      Predicate<String> defers) {
    this.defers = defers;
    this.datasetLacks = datasetLacks;
    this.lives = lives;
    this.rules = rules;
  }

  public Optional<Plan> get(String job) {
    return Optional.ofNullable(plans.get(job));
  }

  public Collection<Plan> all() {
    return plans.after("");
  }

  /** The plans as they are now, which later changes leave alone. */
  public ByName<Plan> frozen() {
    return plans;
  }

  /** Like {@link #frozen}, in the order of {@link Plan#firstTickMs}. */
  public SortedTree<Plan> frozenByTick() {
    return byTick;
  }

  /** When the next scheduled run is due, by the wall clock. */
  public OptionalLong nextDueMs() {
    return nextDueMs(_ -> 0);
  }

  /** When the next scheduled run is due, if each plan is postponed until {@code heldUntilMs}. */
  public OptionalLong nextDueMs(ToLongFunction<Plan> heldUntilMs) {
    long firstMs = Plan.NEVER;
    for (Map.Entry<Due, Plan> next : due.entrySet()) {
      long dueMs = next.getKey().timeMs();
      if (dueMs >= firstMs) {
        break;
      }
      firstMs = Math.min(firstMs, Math.max(dueMs, heldUntilMs.applyAsLong(next.getValue())));
    }
    return firstMs == Plan.NEVER ? OptionalLong.empty() : OptionalLong.of(firstMs);
  }

  /** Up to {@code countMax} plans whose next run is due, most overdue first. */
  public List<Plan> due(long nowMs, int countMax) {
    return due(nowMs, countMax, _ -> 0);
  }

  /** Filters out postponed plans before the limit applies, so they cannot starve the others. */
  public List<Plan> due(long nowMs, int countMax, ToLongFunction<Plan> heldUntilMs) {
    return due.entrySet().stream()
        .takeWhile(next -> next.getKey().timeMs() <= nowMs)
        .filter(next -> heldUntilMs.applyAsLong(next.getValue()) <= nowMs)
        .limit(countMax)
        .map(Map.Entry::getValue)
        .toList();
  }

  public List<Plan> needsTicks(int countMax) {
    return needsTicks.stream().limit(countMax).flatMap(job -> get(job).stream()).toList();
  }

  public boolean isLastRunLive(Plan plan) {
    return plan.lastRun() > 0 && lives.test(plan.lastRun());
  }

  /** The scheduled jobs that wait for this job, by listing it under {@code after}. */
  public Set<String> followersOf(String job) {
    return Collections.unmodifiableSet(dependents.getOrDefault(job, NO_DEPENDENTS));
  }

  public Delay delay(String job, long clockMs) {
    return delay(job, clockMs, this::lacks);
  }

  Delay delay(String job, long clockMs, Function<Plan, Optional<String>> inputs) {
    Plan plan = plans.get(job);
    if (plan == null) {
      return Delay.NONE;
    }
    boolean due = !plan.paused() && !plan.ticks().isEmpty() && plan.dueMs() <= clockMs;
    return new Delay(due ? waitsFor(plan, inputs) : "", plan.skippedMs());
  }

  private String waitsFor(Plan plan, Function<Plan, Optional<String>> inputs) {
    return plan.schedule().overlap() == Schedule.Overlap.QUEUE && isLastRunLive(plan)
        ? "r" + plan.lastRun() + ", which is still running"
        : inputs.apply(plan).orElse("");
  }

  /** Describes the job or dataset that the next scheduled run waits for; empty if it can start. */
  public Optional<String> lacks(Plan plan) {
    if (plan.ticks().isEmpty()) {
      return Optional.empty();
    }
    Dependency dependency = rules.get().dependency(plan.ticks().getFirst(), plan.schedule());
    for (String other : plan.schedule().after().jobs()) {
      Optional<String> lack =
          other.equals(plan.job()) ? rules.get().lacksLast(plan) : lacks(other, dependency);
      if (lack.isPresent()) {
        return lack;
      }
    }
    return plan.schedule().datasets().after().stream()
        .flatMap(name -> datasetLacks.apply(name, plan.ticks().getFirst()).stream())
        .findFirst();
  }

  /** Describes the upstream job's scheduled run that the downstream job still waits for. */
  public Optional<String> lacks(String upstream, Dependency downstream) {
    Plan plan = plans.get(upstream);
    return plan == null
        ? Optional.of(upstream + ", which has no schedule")
        : plan.lacks(downstream);
  }

  /** Updates the plan after its job was changed, paused or resumed. */
  public void change(RegisteredJob job, long nowMs) {
    if (!job.paused() && rules.get().recordsResume()) {
      get(job.name()).filter(Plan::paused).ifPresent(plan -> put(plan.resumed(nowMs)));
    }
    change(job.name(), job.schedule(), job.paused(), nowMs);
  }

  void change(String job, Schedule schedule, boolean paused, long nowMs) {
    Plan before = plans.get(job);
    if (schedule.isNone()) {
      remove(job);
    } else if (before != null && before.schedule().equals(schedule)) {
      put(before.paused(paused));
    } else {
      put(
          before == null
              ? Plan.begin(job, schedule, paused, nowMs)
              : before.changed(schedule, nowMs).paused(paused));
    }
  }

  /** A renamed job continues where its schedule was. */
  public void copy(String from, String to) {
    get(from).ifPresent(plan -> put(plan.named(to)));
  }

  public void remove(String job) {
    Plan before = plans.get(job);
    if (before != null) {
      plans = plans.with(job, null);
      byTick = byTick.without(before);
      delist(before);
      relistFollowers(job);
    }
  }

  public void learn(String job, List<Tick> ticks, long untilMs) {
    get(job).ifPresent(plan -> put(plan.withNextTicks(ticks, untilMs)));
  }

  public void skipUntil(String job, long nowMs) {
    get(job).ifPresent(plan -> put(plan.skippedUntil(nowMs)));
  }

  /** Moves a schedule back only if it has never started a run, which it could then repeat. */
  public void continueAfter(String job, long afterMs) {
    get(job)
        .ifPresent(
            plan ->
                put(plan.lastRun() > 0 ? plan.skippedUntil(afterMs) : plan.startingAfter(afterMs)));
  }

  public void decided(String job, long run) {
    get(job).ifPresent(plan -> put(plan.decided(run, rules.get())));
  }

  public void queued(String job, Tick tick) {
    get(job).ifPresent(plan -> put(plan.queued(tick, rules.get())));
  }

  /** Re-evaluates waiting schedules, whose dependencies can change when the cluster is upgraded. */
  public void reconsider() {
    dependents.keySet().forEach(this::relistFollowers);
  }

  public void datasetChanged(String dataset) {
    relistFollowers(DatasetGraph.DATASET + dataset);
  }

  public void setBack(long nowMs) {
    all().forEach(plan -> put(plan.setBack(nowMs)));
  }

  public void waits(String job, long deadlineMs) {
    get(job).ifPresent(plan -> put(plan.waiting(deadlineMs)));
  }

  public void hold(String job, boolean held) {
    get(job).ifPresent(plan -> put(plan.waiting(plan.waiting().held(held))));
  }

  /** Re-evaluates the job's plan after a run has ended, which may unblock its next run. */
  public void ended(String job) {
    get(job).ifPresent(this::put);
  }

  /** Records a successful run for this scheduled time, which may unblock other jobs. */
  public void done(String job, long timeMs) {
    get(job).ifPresent(plan -> put(plan.done(timeMs)));
  }

  /** Restores plans from a snapshot. Restore the runs first, because a plan may wait for one. */
  public void restore(List<Plan> all) {
    Map<String, Plan> byJob = new TreeMap<>();
    TreeMaps.putAll(byJob, all.stream().map(plan -> Map.entry(plan.job(), plan)).toList());
    plans = plans.with(byJob, List.of());
    byTick =
        byTick.withSorted(
            all.stream().sorted(Comparator.comparingLong(Plan::firstTickMs)).toList());
    List<Map.Entry<Due, Plan>> coming = new ArrayList<>(all.size());
    for (Plan plan : all) {
      enlist(plan);
      next(plan).ifPresent(next -> coming.add(Map.entry(next, plan)));
    }
    // Sort by time only. The plans arrive in job name order and the sort is stable, so ties stay in
    // name order. Comparing the names too would take seconds in a large snapshot.
    coming.sort((a, b) -> Long.compare(a.getKey().timeMs(), b.getKey().timeMs()));
    TreeMaps.putAll(due, coming);
  }

  private void put(Plan plan) {
    Plan before = plans.get(plan.job());
    plans = plans.with(plan.job(), plan);
    byTick =
        (before != null && before.firstTickMs() != plan.firstTickMs()
                ? byTick.without(before)
                : byTick)
            .with(plan);
    if (before != null) {
      delist(before);
    }
    enlist(plan);
    next(plan).ifPresent(next -> due.put(next, plan));
    relistFollowers(plan.job());
  }

  /** The plan's keys in {@link #dependents}. */
  private static List<String> upstream(Plan plan) {
    List<String> jobs = plan.schedule().after().jobs();
    List<String> datasets = plan.schedule().datasets().after();
    return datasets.isEmpty()
        ? jobs
        : Stream.concat(jobs.stream(), datasets.stream().map(DatasetGraph.DATASET::concat))
            .toList();
  }

  private void enlist(Plan plan) {
    for (String other : upstream(plan)) {
      dependents.computeIfAbsent(other, _ -> new TreeSet<>()).add(plan.job());
    }
    if (plan.needsTicks()) {
      needsTicks.add(plan.job());
    }
  }

  /** When the plan next needs a decision; empty while it is blocked. */
  private Optional<Due> next(Plan plan) {
    boolean waits = plan.schedule().overlap() == Schedule.Overlap.QUEUE && isLastRunLive(plan);
    if (plan.paused() || plan.ticks().isEmpty() || waits) {
      return Optional.empty();
    }
    if (!plan.waits() || (!plan.waiting().held() && lacks(plan).isEmpty())) {
      return Optional.of(new Due(plan.dueMs(), plan.job()));
    }
    long untilMs = Math.min(waitsUntilMs(plan), deferredMs(plan));
    return untilMs == Plan.NEVER ? Optional.empty() : Optional.of(new Due(untilMs, plan.job()));
  }

  /** When a waiting scheduled time makes way for the following one. */
  public long deferredMs(Plan plan) {
    return (Dependency.hasWindow(plan.ticks().getFirst()) && defers.test(plan.job()))
        ? plan.secondDueMs()
        : Plan.NEVER;
  }

  /** When a waiting scheduled run becomes late or times out, whichever comes first. */
  private static long waitsUntilMs(Plan plan) {
    return Math.min(
        Math.max(plan.dueMs(), plan.waiting().deadlineMs()),
        plan.schedule().after().timeoutMs() > 0 ? timeoutMs(plan) : Plan.NEVER);
  }

  /** When the next scheduled run stops waiting for other jobs, and fails. */
  public static long timeoutMs(Plan plan) {
    return plan.dueMs() + plan.schedule().after().timeoutMs();
  }

  private void delistDue(Plan plan) {
    if (!plan.ticks().isEmpty()) {
      due.remove(new Due(plan.dueMs(), plan.job()));
      due.remove(new Due(waitsUntilMs(plan), plan.job()));
      due.remove(new Due(plan.secondDueMs(), plan.job()));
    }
  }

  private void delist(Plan plan) {
    delistDue(plan);
    needsTicks.remove(plan.job());
    for (String other : upstream(plan)) {
      TreeSet<String> all = dependents.get(other);
      if (all != null && all.remove(plan.job()) && all.isEmpty()) {
        dependents.remove(other);
      }
    }
  }

  /** Re-evaluates the plans that depend on this job, which may now be unblocked. */
  private void relistFollowers(String job) {
    for (String follower : dependents.getOrDefault(job, NO_DEPENDENTS)) {
      get(follower)
          .ifPresent(
              plan -> {
                delistDue(plan);
                next(plan).ifPresent(next -> due.put(next, plan));
              });
    }
  }
}
