package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Holds;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.JobWindows;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.dataset.TriggeredRuns;
import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the runs that dataset updates trigger. One command both starts a run and removes its
 * updates from the job's pending list ({@link Inbox}).
 */
public final class DatasetTriggers {
  private DatasetTriggers() {}

  /** Returns whether it started a run. If the cluster is full, the job is checked again later. */
  static boolean startNext(Step<? extends TriggerView> step, Inbox due) {
    TriggerView state = step.state();
    String name = due.name();
    RegisteredJob job = state.jobs().get(name).orElseThrow();
    Optional<Match> match =
        job.paused() || isFull(job, due) ? Optional.empty() : nextReady(step, job, due);
    if (match.isEmpty()) {
      DatasetsChanged.store(step, state.datasets().inbox(name, due.key()).withDue(false));
      return false;
    }
    if (state.liveRuns() >= StateView.LIVE_RUNS_MAX || !hasRoom(state, job)) {
      return false;
    }
    Inbox inbox = state.datasets().inbox(name, due.key());
    List<Inbox.Entry> entries = match.get().entriesIn(inbox);
    DataWindow window = match.get().window();
    if (match.get().scheduled()) {
      startScheduled(step, job, match.get());
    } else if (window != null
        && entries.stream().allMatch(entry -> entry.pending().count() == 0)
        && !hasUnreadData(state, job, inbox, window)) {
      // After a release, an input may still be missing.
      boolean outdated = !Readiness.ofMatch(state, job, match.get()).isEmpty();
      DatasetsChanged.store(step, inbox.without(entries));
      EmptyWindows.ofJob(step, job.name(), due.key(), window, outdated);
    } else {
      start(step, job, match.get());
    }
    return true;
  }

  /** Whether an input has data although its update is not pending, as for a new key. */
  private static boolean hasUnreadData(
      TriggerView state, RegisteredJob job, Inbox inbox, DataWindow window) {
    var states = new JobWindows(state);
    return states.hasData(job, inbox.key(), window)
        && !inbox.runs().windows().overlaps(window)
        && !states.hasRun(job, inbox.key(), window);
  }

  /** Finds the first run that can start, and marks earlier pending updates as waiting. */
  private static Optional<Match> nextReady(
      Step<? extends TriggerView> step, RegisteredJob job, Inbox inbox) {
    TriggerView state = step.state();
    // First try the run for dataset updates that have no time window. Otherwise a run that
    // processes only one window would consume those updates too.
    Optional<Match> ready =
        Match.withoutWindow(state, job, inbox)
            .filter(
                match ->
                    isReleased(inbox, match) || state.readinessRules().isReady(step, job, match));
    List<Inbox.Entry> setAside = new ArrayList<>();
    long wakeMs = Long.MAX_VALUE;
    for (Iterator<Inbox.Entry> open = inbox.open().iterator();
        ready.isEmpty() && open.hasNext(); ) {
      Inbox.Entry entry = open.next();
      Match match = Match.of(state, job, inbox.key(), entry);
      if (liveRunFor(state, inbox, match).isPresent()) {
        continue;
      }
      if (entry.status() == Inbox.Status.RELEASED
          || timeoutMs(job, match) <= state.clockMs()
          || state.readinessRules().isReady(step, job, match)) {
        ready = Optional.of(match);
      } else if (state.readinessRules().tracksWork()) {
        long earliestMs = match.earliestMs(job);
        wakeMs =
            Math.min(wakeMs, earliestMs > state.clockMs() ? earliestMs : timeoutMs(job, match));
        setAside.add(
            match.isComplete()
                ? new Inbox.Entry(entry.order(), entry.pending(), Inbox.Status.HELD, match.window())
                : entry.in(Inbox.Status.INCOMPLETE));
      }
    }
    if (!setAside.isEmpty()) {
      Inbox now = state.datasets().inbox(job.name(), inbox.key());
      DatasetsChanged.store(step, now.changed(setAside.stream()).wakingBy(wakeMs));
    }
    return ready;
  }

  /** When a scheduled time stops waiting for its inputs, and fails. */
  private static long timeoutMs(RegisteredJob job, Match match) {
    long spanMs = job.schedule().after().timeoutMs();
    DataWindow window = match.window();
    return (match.scheduled() && window != null && spanMs > 0)
        ? window.tick().timeMs() + spanMs
        : Long.MAX_VALUE;
  }

  private static void startScheduled(
      Step<? extends TriggerView> step, RegisteredJob job, Match match) {
    TriggerView state = step.state();
    Inbox inbox = state.datasets().inbox(job.name(), match.key());
    Tick tick = Objects.requireNonNull(match.window()).tick();
    boolean released = isReleased(inbox, match);
    Optional<String> lack =
        BlockedWaits.describe(state, job.name(), Readiness.ofMatch(state, job, match));
    Submission run =
        OriginWarnings.afterDeferral(
            state, job, ScheduleDecisions.submission(job, tick, match.key()));
    RunId id =
        step.submit(
            released ? RunMetadata.released(run, lack) : run,
            begun -> consume(step, inbox, match, begun));
    if (!released) {
      ScheduleDecisions.failUnlessReady(step, job, tick, id, lack);
    }
  }

  private static void consume(
      Step<? extends TriggerView> step, Inbox inbox, Match match, RunId run) {
    TriggeredRuns runs =
        inbox.runs().afterStart(run.value(), match.window(), step.state().readinessRules());
    DatasetsChanged.store(step, inbox.without(match.entriesIn(inbox)).with(runs));
  }

  private static boolean isReleased(Inbox inbox, Match match) {
    return match.entriesIn(inbox).stream()
        .anyMatch(entry -> entry.status() == Inbox.Status.RELEASED);
  }

  private static void start(Step<? extends TriggerView> step, RegisteredJob job, Match match) {
    TriggerView state = step.state();
    Inbox inbox = state.datasets().inbox(job.name(), match.key());
    DataWindow window = match.window();
    List<Pending> consumed =
        match.entriesIn(inbox).stream()
            .map(Inbox.Entry::pending)
            .filter(each -> each.count() > 0)
            .toList();
    Submission run =
        RunMetadata.startedByUpdates(
            new Submission(
                job.spec(),
                job.keys().addTo(window == null ? Map.of() : window.tick().params(), match.key()),
                job.priority(),
                0,
                Cause.DATASET,
                "",
                Origin.ofVersion(job.latest().number())),
            Match.updates(job.name(), consumed));
    if (!consumed.isEmpty() && consumed.stream().allMatch(Pending::backfill)) {
      run = RunMetadata.triggeredByBackfill(run);
    } else if (window != null
        && state.readinessRules().tracksWindows()
        && isOutdated(state, inbox, match, window)) {
      run = RunMetadata.outdated(run);
    }
    if (isReleased(inbox, match)) {
      run =
          RunMetadata.released(
              run, BlockedWaits.describe(state, job.name(), Readiness.ofMatch(state, job, match)));
    }
    step.submit(
        RunMetadata.inZone(run, zoneOf(state, job.name(), match, consumed), state.level()),
        id -> consume(step, inbox, match, id));
  }

  /** Whether the job has run a later window, or has the data for one. */
  private static boolean isOutdated(
      TriggerView state, Inbox inbox, Match match, DataWindow window) {
    return inbox.runs().windows().hasLater(window)
        || match.required().stream()
            .allMatch(name -> state.datasets().coverage(name).reachesNext(window));
  }

  /** The time zone of the job's schedule, or else of the scheduled job that set its window. */
  private static Optional<TimeZoneRules> zoneOf(
      TriggerView state, String job, Match match, List<Pending> consumed) {
    Rollup rollup = state.jobs().get(job).orElseThrow().schedule().datasets().rollup();
    if (rollup != null) {
      return Optional.ofNullable(rollup.rules());
    }
    List<String> producers =
        consumed.stream()
            .flatMap(each -> each.updates().reversed().stream().limit(1))
            .map(update -> update.producer().job())
            .toList();
    return Stream.of(List.of(job), producers, state.lineage().sourcesOf(match.required()))
        .flatMap(Collection::stream)
        .flatMap(name -> state.jobs().get(name).stream())
        .filter(each -> !each.schedule().isNone())
        .findFirst()
        .flatMap(each -> state.zones().of(each.schedule()));
  }

  private static boolean hasRoom(TriggerView state, RegisteredJob job) {
    return state.hasQueue(job.queue())
        && state.readyQueues().quotas().lacksForRun(job.name()).isEmpty();
  }

  /** Whether a job has updates to check, a queue, and room in its namespace's quota. */
  public static boolean anyDue(TriggerView state) {
    Optional<Inbox> due = state.datasets().dueAfter("");
    while (due.isPresent() && !hasRoom(state, state.jobs().get(due.get().name()).orElseThrow())) {
      due = state.datasets().dueAfter(due.get().name() + "!");
    }
    return due.isPresent();
  }

  /** Whether an entry for the window waits only for its turn, or for its next check. */
  static boolean isAboutToRun(TriggerView state, Inbox inbox, @Nullable DataWindow window) {
    RegisteredJob job = state.jobs().get(inbox.name()).orElseThrow();
    return Stream.ofNullable(window)
        .flatMap(inbox::overlapping)
        .anyMatch(
            entry ->
                !entry.isSetAside()
                    || Readiness.ofMatch(state, job, Match.of(state, job, inbox.key(), entry))
                        .isEmpty());
  }

  public static boolean isFull(RegisteredJob job, Inbox inbox) {
    int atMost = inbox.key().isEmpty() ? job.limits().atMost() : 1;
    return inbox.runs().live().size() >= Math.max(1, atMost);
  }

  /** A live run of the job for the same window. A second run would write the same data. */
  public static Optional<Long> liveRunFor(TriggerView state, Inbox inbox, Match match) {
    DataWindow window = match.window();
    return window == null
        ? Optional.empty()
        : triggeredRunFor(inbox, window)
            .or(
                () ->
                    state.backfills().live().stream()
                        .filter(
                            each ->
                                each.job().equals(inbox.name())
                                    && state.scheduleRules().serializesWindows())
                        .flatMap(each -> each.live().stream())
                        .filter(ran -> ran.key().equals(inbox.key()))
                        .filter(
                            ran -> DataWindow.of(ran.tick()).filter(window::includes).isPresent())
                        .map(Backfill.Ran::run)
                        .findFirst())
            .or(() -> writerOf(state, inbox, window))
            .or(() -> match.scheduled() ? lastScheduled(state, inbox) : Optional.empty());
  }

  /** The live run of the job's schedule, if other scheduled runs must not overlap it. */
  private static Optional<Long> lastScheduled(TriggerView state, Inbox inbox) {
    return state
        .plans()
        .get(inbox.name())
        .filter(
            plan ->
                plan.schedule().overlap() != Schedule.Overlap.ALLOW
                    && state.plans().isLastRunLive(plan))
        .map(Plan::lastRun);
  }

  /**
   * A live run of the job, such as a retry or manual run, that is still writing this window. It
   * could overwrite a new run's results with stale ones.
   */
  private static Optional<Long> writerOf(TriggerView state, Inbox inbox, DataWindow window) {
    String job = inbox.name();
    Holds holds = state.datasets().holds();
    return holds.isEmpty()
        ? Optional.empty()
        : state.lineage().outputsOf(job).stream()
            .flatMap(dataset -> holds.on(dataset, inbox.key(), window))
            .filter(hold -> hold.job().equals(job) && !hold.hasFailed())
            .filter(hold -> hold.window() != null && window.includes(hold.window()))
            .map(Hold::run)
            .findFirst();
  }

  static Optional<Long> triggeredRunFor(Inbox inbox, DataWindow window) {
    return inbox.runs().live().stream()
        .filter(run -> run.window() != null && window.includes(run.window()))
        .map(TriggeredRuns.Started::run)
        .findFirst();
  }
}
