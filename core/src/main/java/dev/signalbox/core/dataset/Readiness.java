package dev.signalbox.core.dataset;

import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.Dependency;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a job's inputs are ready for a time window. Each input must cover the window, and
 * no run that changes it for that window may be active, pending or failed halfway.
 *
 * <p>Runs upstream of a triggered producer count too, because they will trigger it. If the consumer
 * or a producing run has no window, a steady stream of runs could block forever. Such a run
 * therefore blocks only until the dataset's next update, unless the inputs would be inconsistent
 * without it.
 */
public final class Readiness {
  private final DatasetView state;
  private final Lineage lineage;
  private final String consumer;
  private final long ownRun;

  /** The input datasets that must be mutually consistent when the run has no window. */
  private final List<String> joined;

  /** Whether to wait for runs that still write the inputs. Release 0.4's rules do not. */
  private final boolean waitsForWork;

  private Readiness(
      DatasetView state, String consumer, JobRules rules, long ownRun, List<String> joined) {
    this.waitsForWork = state.readinessRules(rules).tracksWork();
    this.state = state;
    this.lineage = state.lineage();
    this.consumer = consumer;
    this.ownRun = ownRun;
    this.joined = joined;
  }

  /** The blockers that keep pending updates from starting their run. */
  static List<Blocker> ofMatch(DatasetView state, RegisteredJob job, Match match) {
    JobDatasets keys = job.schedule().datasets();
    var rule =
        new Readiness(
            state, job.name(), job.rules(), 0, keys.byWindow() ? match.required() : List.of());
    List<Blocker> blockers =
        rule.of(match.need(), match.window(), name -> !match.absent().contains(name));
    return blockers.isEmpty() ? rule.ofAlternatives(keys.trigger(), match) : blockers;
  }

  /**
   * The upstream jobs and datasets that block the run for this scheduled time. A backfill of a job
   * without a schedule waits for the datasets that normally trigger the job.
   */
  static List<Blocker> ofTick(DatasetView state, RegisteredJob job, Tick tick, boolean backfill) {
    JobDatasets keys = job.schedule().datasets();
    DatasetCondition need =
        job.schedule().isNone()
            ? keys.trigger()
            : DatasetCondition.allOf(keys.after().stream().map(DatasetCondition::of).toList());
    List<Blocker> blockers = new ArrayList<>();
    var rule = new Readiness(state, job.name(), job.rules(), 0, need.datasets());
    for (String upstream : job.schedule().after().jobs()) {
      rule.ofJob(upstream, state.scheduleRules().dependency(tick, job.schedule()), backfill)
          .ifPresent(blockers::add);
    }
    DataWindow window = DataWindow.of(tick).orElse(null);
    // Data from before a dataset's first window is not expected to arrive. Treat it as present, so
    // that a scheduled run goes on to fail instead of waiting forever. Backfills keep waiting.
    Predicate<String> present =
        name ->
            has(state, name, window, tick.timeMs())
                || (!backfill && state.tooEarly(name, tick).isPresent());
    blockers.addAll(rule.of(need, window, present));
    return blockers;
  }

  /** What keeps a {@code wait-for} task waiting for the dataset, if anything. */
  static Optional<Blocker> ofTask(DatasetView state, Run run, int task, String dataset) {
    DataWindow window = DatasetWaits.window(state, run, task).orElse(null);
    String job = run.submission().origin().version() > 0 ? run.spec().name() : "";
    return new Readiness(state, job, JobRules.of(run.taskSpec(task)), run.id().value(), List.of())
        .of(dataset, window, has(state, dataset, window, RunMetadata.firstCreatedMs(run)));
  }

  /** Whether the dataset covers the window or, without one, has been updated since this time. */
  static boolean has(DatasetView state, String dataset, @Nullable DataWindow window, long sinceMs) {
    return state.datasets().has(dataset, window, sinceMs)
        || (window != null
            && state.datasets().coverage(dataset).covers(window, offTimes(state, dataset)));
  }

  /** The periods that each upstream schedule skips. Empty if data can arrive for any time. */
  static List<OffTimes> offTimes(DatasetView state, String dataset) {
    List<OffTimes> all = new ArrayList<>();
    Lineage lineage = state.lineage();
    for (String source :
        state.datasets().hasOffTimes()
            ? lineage.upstreamOf(List.of(dataset), "")
            : Set.<String>of()) {
      Schedule schedule =
          state.jobs().get(source).map(RegisteredJob::schedule).orElse(Schedule.NONE);
      Optional<OffTimes> known = state.datasets().offTimes(source);
      boolean external =
          schedule.datasets().trigger().datasets().stream()
              .anyMatch(name -> lineage.producersOf(name).isEmpty());
      if (external || (!schedule.isNone() && known.isEmpty())) {
        return List.of();
      }
      known.ifPresent(all::add);
    }
    return all;
  }

  private List<Blocker> of(
      DatasetCondition need, @Nullable DataWindow window, Predicate<String> present) {
    Map<String, Optional<Blocker>> known = new TreeMap<>();
    Function<String, Optional<Blocker>> blocker =
        dataset -> known.computeIfAbsent(dataset, name -> of(name, window, present.test(name)));
    return need.missing(name -> blocker.apply(name).isEmpty()).stream()
        .flatMap(name -> blocker.apply(name).stream())
        .toList();
  }

  private Optional<Blocker> of(String dataset, @Nullable DataWindow window, boolean present) {
    if (present && !waitsForWork) {
      return Optional.empty();
    }
    if (!state.readinessRules().tracksWork()) {
      return Optional.of(noData(dataset, window));
    }
    Optional<Blocker> work = workOn(dataset, window, present);
    return present || work.filter(each -> each.kind() == Blocker.Kind.FAILED).isPresent()
        ? work
        : Optional.of(noData(dataset, window));
  }

  private Blocker noData(String dataset, @Nullable DataWindow window) {
    String text = state.datasets().describe(dataset, window, offTimes(state, dataset));
    return new Blocker(Blocker.Kind.NO_DATA, dataset, "", 0, text);
  }

  /** Data to check for unfinished writes: a {@code direct} input, or one further upstream. */
  private record Source(String dataset, @Nullable DataWindow window, boolean direct) {}

  /** Searches upstream for an active, failed or pending run that has yet to write the input. */
  private Optional<Blocker> workOn(String input, @Nullable DataWindow window, boolean present) {
    Deque<Source> open = new ArrayDeque<>(List.of(new Source(input, window, true)));
    Set<Source> seen = new LinkedHashSet<>(open);
    Optional<Blocker> pending = Optional.empty();
    while (!open.isEmpty()) {
      Source source = open.remove();
      Optional<Hold> hold =
          first(
              state
                  .datasets()
                  .holds()
                  .on(source.dataset(), source.window())
                  .filter(each -> counts(each, source, input, present)));
      if (hold.isPresent()) {
        return hold.map(each -> blocker(each, input, window));
      }
      matchedWindows(source).filter(seen::add).forEach(open::add);
      for (String name : lineage.producersOf(source.dataset())) {
        RegisteredJob producer = state.jobs().get(name).orElseThrow();
        if (pending.isEmpty()
            && isPending(producer, source, input)
            && !waitsForConsumer(producer)) {
          pending =
              Optional.of(
                  new Blocker(Blocker.Kind.PENDING, input, name, 0, describe(input, window)));
        }
        List<String> upstream = producer.schedule().datasets().trigger().datasets();
        if (!upstream.isEmpty()
            && !name.equals(consumer)
            && (window != null || isBranch(name, input))) {
          DataWindow own = source.window();
          DataWindow wide =
              own == null ? null : state.datasets().coverage(source.dataset()).widen(own);
          upstream.stream()
              .map(each -> new Source(each, wide, false))
              .filter(seen::add)
              .forEach(open::add);
        }
      }
    }
    return pending;
  }

  /**
   * Further time windows of the source dataset to check for unfinished writes. If the dataset is
   * produced in longer windows, or in days of another time zone, the needed data also depends on
   * data outside the consumer's window.
   */
  private Stream<Source> matchedWindows(Source source) {
    DataWindow window = source.window();
    if (window == null
        || lineage.producersOf(source.dataset()).stream()
            .allMatch(job -> lineage.triggersOf(job).isEmpty())) {
      return Stream.empty();
    }
    Coverage coverage = state.datasets().coverage(source.dataset());
    return Stream.concat(Stream.of(coverage.widen(window)), coverage.daysAtEndsOf(window))
        .map(each -> new Source(source.dataset(), each, source.direct()));
  }

  /** The blocker to report: an active run, which may be a retry, or else the latest failure. */
  private static Optional<Hold> first(Stream<Hold> holds) {
    Hold failed = null;
    for (Iterator<Hold> all = holds.iterator(); all.hasNext(); ) {
      Hold hold = all.next();
      if (!hold.hasFailed()) {
        return Optional.of(hold);
      }
      failed = failed == null || hold.run() > failed.run() ? hold : failed;
    }
    return Optional.ofNullable(failed);
  }

  private boolean counts(Hold hold, Source source, String input, boolean present) {
    if (hold.run() == ownRun
        || hold.job().equals(consumer)
        || !(source.direct() || hold.triggers())
        || (present && hold.phase() == Hold.Phase.FAILED_EARLY)) {
      return false;
    }
    DataWindow window = source.window();
    boolean applies =
        (window != null && hold.window() != null)
            ? !hold.repaired().covers(window)
            : (hold.sinceUpdate() == state.datasets().lastNumber(hold.dataset())
                || (!hold.hasFailed() && isBranch(hold.job(), input)));
    return applies && !waitsForConsumer(hold);
  }

  private boolean isPending(RegisteredJob producer, Source source, String input) {
    DataWindow window = source.window();
    Inbox inbox = state.datasets().inbox(producer.name());
    boolean unwindowed =
        Match.withoutWindow(producer, inbox).filter(Match::isComplete).isPresent()
            || inbox.runs().live().stream()
                .filter(run -> window == null || run.window() == null)
                .flatMap(
                    run -> state.datasets().holds().ofRun(run.run(), source.dataset()).stream())
                .anyMatch(hold -> hold.phase() == Hold.Phase.QUEUED);
    if (unwindowed && isBranch(producer.name(), input)) {
      return true;
    }
    if (window == null) {
      return inbox.size() > 0
          && isBranch(producer.name(), input)
          && inbox.open().anyMatch(entry -> Match.of(state, producer, entry).isComplete());
    }
    Stream<Tick> due =
        state.plans().get(producer.name()).filter(plan -> !plan.paused()).stream()
            .flatMap(plan -> plan.ticks().stream())
            .takeWhile(tick -> tick.timeMs() <= state.clockMs());
    Stream<Tick> backfilled =
        state.backfills().live().stream()
            .filter(
                each ->
                    each.job().equals(producer.name())
                        && (source.direct() || each.order().triggers()))
            .flatMap(each -> each.notStarted().stream());
    return Stream.concat(due, backfilled)
            .anyMatch(tick -> DataWindow.of(tick).filter(window::overlaps).isPresent())
        || inbox
            .overlapping(window)
            .anyMatch(entry -> Match.of(state, producer, entry).isComplete());
  }

  /**
   * Whether the job and another input of the consumer share an upstream source (a diamond). That
   * other input can then have newer data than {@code input}.
   */
  private boolean isBranch(String job, String input) {
    List<String> own = lineage.triggersOf(job);
    List<String> others = joined.stream().filter(name -> !name.equals(input)).toList();
    return !own.isEmpty()
        && !others.isEmpty()
        && !Collections.disjoint(lineage.originsOf(own, job), lineage.originsOf(others, job));
  }

  /** Whether the producer depends on the consumer, so that waiting for it would deadlock. */
  private boolean waitsForConsumer(RegisteredJob producer) {
    JobDatasets keys = producer.schedule().datasets();
    return producer.name().equals(consumer)
        || producer.schedule().after().jobs().contains(consumer)
        || comesFromConsumer(
            Stream.concat(keys.trigger().datasets().stream(), keys.after().stream()).toList());
  }

  private boolean waitsForConsumer(Hold hold) {
    Run run = state.runs().get(hold.run());
    return run != null
        && comesFromConsumer(
            IntStream.range(0, run.tasks().size())
                .mapToObj(task -> DatasetWaits.awaited(run, task))
                .flatMap(Optional::stream)
                .toList());
  }

  private boolean comesFromConsumer(List<String> datasets) {
    return lineage.upstreamOf(datasets, "").contains(consumer)
        || datasets.stream()
            .anyMatch(name -> !state.datasets().holds().ofRun(ownRun, name).isEmpty());
  }

  /**
   * Finds a producer run that has updated one of the trigger's datasets and is still rewriting
   * another. The job waits for such a run even if its trigger needs only one of the datasets
   * ({@code any}).
   */
  private List<Blocker> ofAlternatives(DatasetCondition trigger, Match match) {
    Holds holds = state.datasets().holds();
    DataWindow window = match.window();
    if (holds.isEmpty() || trigger.datasets().size() == 1) {
      return List.of();
    }
    return state.datasets().inbox(consumer).consumedBy(match).stream()
        .flatMap(entry -> entry.pending().updates().stream())
        .map(update -> update.producer().run())
        .distinct()
        .flatMap(
            run -> trigger.datasets().stream().flatMap(name -> holds.ofRun(run, name).stream()))
        .filter(hold -> hold.window() == null || window == null || window.overlaps(hold.window()))
        .filter(
            hold ->
                !hold.hasFailed()
                    || (window != null && state.datasets().coverage(hold.dataset()).covers(window)))
        .filter(
            hold -> counts(hold, new Source(hold.dataset(), window, true), hold.dataset(), true))
        .limit(1)
        .map(hold -> blocker(hold, hold.dataset(), window))
        .toList();
  }

  /** The blocker from an upstream job, until all its runs for the needed times have succeeded. */
  private Optional<Blocker> ofJob(String job, Dependency needed, boolean backfill) {
    if (job.equals(consumer)) {
      return backfill ? Optional.empty() : ofPreviousRun();
    }
    Optional<String> gap = state.plans().lacks(job, needed);
    Optional<Hold> hold =
        first(
            state
                .datasets()
                .holds()
                .onWholeJob(job)
                .filter(
                    each -> gap.isPresent() || state.readinessRules().concernsExistingData(each))
                .filter(each -> needed.needs(Objects.requireNonNull(each.window()).tick())));

    if (gap.isEmpty() && !waitsForWork && !backfill) {
      return Optional.empty();
    }
    return hold.filter(each -> gap.isPresent() || each.phase() != Hold.Phase.FAILED_EARLY)
        .map(each -> blocker(each, "", null))
        .or(() -> gap.map(text -> new Blocker(Blocker.Kind.NO_DATA, "", job, 0, text)))
        .or(
            () ->
                state
                    .backfills()
                    .lacks(job, needed, backfill ? 0 : Long.MAX_VALUE)
                    .map(text -> new Blocker(Blocker.Kind.PENDING, "", job, 0, text)));
  }

  private Optional<Blocker> ofPreviousRun() {
    Plan plan = state.plans().get(consumer).orElseThrow();
    boolean failed = !state.plans().isLastRunLive(plan);
    return state
        .scheduleRules()
        .lacksLast(plan)
        .map(
            text ->
                new Blocker(
                    failed ? Blocker.Kind.FAILED : Blocker.Kind.NO_DATA,
                    "",
                    consumer,
                    plan.lastRun(),
                    text));
  }

  private static Blocker blocker(Hold hold, String input, @Nullable DataWindow window) {
    String detail =
        input.isEmpty()
            ? "r%d of %s for %s"
                .formatted(
                    hold.run(),
                    hold.job(),
                    Instant.ofEpochMilli(Objects.requireNonNull(hold.window()).tick().timeMs()))
            : describe(input, window);
    return new Blocker(
        hold.hasFailed() ? Blocker.Kind.FAILED : Blocker.Kind.ACTIVE,
        input,
        hold.job(),
        hold.run(),
        detail);
  }

  private static String describe(String dataset, @Nullable DataWindow window) {
    return "dataset " + dataset + (window == null ? "" : " for " + window);
  }
}
