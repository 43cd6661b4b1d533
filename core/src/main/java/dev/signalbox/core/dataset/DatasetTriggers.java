package dev.signalbox.core.dataset;

import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts the runs that dataset updates trigger. One command both starts a run and removes its
 * updates from the job's pending list ({@link Inbox}).
 */
public final class DatasetTriggers {
  private DatasetTriggers() {}

  /** Returns whether it started a run. If the cluster is full, the job is checked again later. */
  static boolean startNext(Step<? extends DatasetView> step, String name) {
    DatasetView state = step.state();
    RegisteredJob job = state.jobs().get(name).orElseThrow();
    Optional<Match> match =
        job.paused() || isFull(job, state.datasets().inbox(name))
            ? Optional.empty()
            : nextReady(step, job);
    if (match.isEmpty()) {
      DatasetsChanged.store(step, state.datasets().inbox(name).withDue(false));
      return false;
    }
    if (state.liveRuns() >= StateView.LIVE_RUNS_MAX
        || !state.hasQueue(job.spec().queue())
        || state.readyQueues().quotas().lacksForRun(name).isPresent()) {
      return false;
    }
    start(step, job, match.get());
    return true;
  }

  /** Finds the first run that can start, and marks earlier pending updates as waiting. */
  private static Optional<Match> nextReady(Step<? extends DatasetView> step, RegisteredJob job) {
    DatasetView state = step.state();
    Inbox inbox = state.datasets().inbox(job.name());
    // First try the run for dataset updates that have no time window. Otherwise a run that
    // processes only one window would consume those updates too.
    Optional<Match> ready =
        Match.withoutWindow(job, inbox)
            .filter(
                match ->
                    isReleased(inbox, match) || state.readinessRules().isReady(step, job, match));
    List<Inbox.Entry> setAside = new ArrayList<>();
    for (Iterator<Inbox.Entry> open = inbox.open().iterator();
        ready.isEmpty() && open.hasNext(); ) {
      Inbox.Entry entry = open.next();
      Match match = Match.of(state, job, entry);
      if (liveRunFor(state, inbox, match).isPresent()) {
        continue;
      }
      if (entry.status() == Inbox.Status.RELEASED
          || state.readinessRules().isReady(step, job, match)) {
        ready = Optional.of(match);
      } else if (state.readinessRules().tracksWork()) {
        setAside.add(
            match.isComplete()
                ? new Inbox.Entry(entry.order(), entry.pending(), Inbox.Status.HELD, match.window())
                : entry.in(Inbox.Status.INCOMPLETE));
      }
    }
    if (!setAside.isEmpty()) {
      DatasetsChanged.store(step, state.datasets().inbox(job.name()).changed(setAside.stream()));
    }
    return ready;
  }

  private static boolean isReleased(Inbox inbox, Match match) {
    return inbox.consumedBy(match).stream()
        .anyMatch(entry -> entry.status() == Inbox.Status.RELEASED);
  }

  private static void start(Step<? extends DatasetView> step, RegisteredJob job, Match match) {
    DatasetView state = step.state();
    Inbox inbox = state.datasets().inbox(job.name());
    DataWindow window = match.window();
    List<Inbox.Entry> entries = inbox.consumedBy(match);
    List<Pending> consumed = entries.stream().map(Inbox.Entry::pending).toList();
    Submission run =
        RunMetadata.startedByUpdates(
            new Submission(
                job.spec(),
                window == null ? Map.of() : window.tick().params(),
                job.priority(),
                0,
                Cause.DATASET,
                "",
                Origin.ofVersion(job.latest().number())),
            Match.updates(job.name(), consumed));
    if (consumed.stream().allMatch(Pending::backfill)) {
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
        id ->
            DatasetsChanged.store(
                step,
                inbox
                    .without(entries)
                    .with(inbox.runs().afterStart(id.value(), window, state.readinessRules()))));
  }

  /** Whether the job has run a later window, or has the data for one. */
  private static boolean isOutdated(
      DatasetView state, Inbox inbox, Match match, DataWindow window) {
    return inbox.runs().windows().hasLater(window)
        || match.required().stream()
            .allMatch(name -> state.datasets().coverage(name).reachesNext(window));
  }

  /** The time zone of the job's schedule, or else of the scheduled job that set its window. */
  private static Optional<TimeZoneRules> zoneOf(
      DatasetView state, String job, Match match, List<Pending> consumed) {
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

  /** Whether a job has updates to check, and room in its namespace's quota. */
  public static boolean anyDue(DatasetView state) {
    Optional<String> job = state.datasets().dueAfter("");
    while (job.isPresent() && state.readyQueues().quotas().lacksForRun(job.get()).isPresent()) {
      job = state.datasets().dueAfter(job.get());
    }
    return job.isPresent();
  }

  static boolean isFull(RegisteredJob job, Inbox inbox) {
    return inbox.runs().live().size() >= Math.max(1, job.limits().atMost());
  }

  /** A live run of the job for the same window. A second run would write the same data. */
  static Optional<Long> liveRunFor(DatasetView state, Inbox inbox, Match match) {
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
                        .filter(
                            ran -> DataWindow.of(ran.tick()).filter(window::includes).isPresent())
                        .map(Backfill.Ran::run)
                        .findFirst())
            .or(() -> writerOf(state, inbox.name(), window));
  }

  /**
   * A live run of the job, such as a retry or manual run, that is still writing this window. It
   * could overwrite a new run's results with stale ones.
   */
  private static Optional<Long> writerOf(DatasetView state, String job, DataWindow window) {
    Holds holds = state.datasets().holds();
    return holds.isEmpty()
        ? Optional.empty()
        : state.lineage().outputsOf(job).stream()
            .flatMap(dataset -> holds.on(dataset, window))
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
