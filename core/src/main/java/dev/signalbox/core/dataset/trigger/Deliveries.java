package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateBudget.Purpose;
import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.DeferredKeys.Kind;
import dev.signalbox.core.dataset.FreshnessAlerts;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.KeyLimits;
import dev.signalbox.core.dataset.PartLog;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.dataset.PendingBudget;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.registry.RunKeys;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queues a dataset update for each job that it triggers, within size limits. */
public final class Deliveries {
  private Deliveries() {}

  /** {@code run} is null for an external update. {@code before} excludes this update. */
  static void deliver(
      Step<? extends TriggerView> step,
      DatasetUpdate update,
      @Nullable Run run,
      Coverage before,
      List<String> failedKeys) {
    TriggerView state = step.state();
    List<String> causes = run == null ? List.of() : RunMetadata.causes(run);
    Pending shared = Pending.of(update, causes);
    for (String name : state.lineage().jobsOf(update.dataset(), DatasetEdge.Kind.ON)) {
      RegisteredJob job = state.jobs().get(name).orElseThrow();
      boolean own =
          run != null && run.submission().origin().version() > 0 && run.spec().name().equals(name);
      Kind kind =
          (!own && causes.contains(name))
              ? Kind.IGNORE
              : (!own
                      && (run == null || RunMetadata.triggers(run))
                      && !isLeftToRepair(state, job, update))
                  ? Kind.TRIGGER
                  : Kind.RECHECK;
      List<String> keys = keysFor(state, job, update.key(), shared.window());
      if (kind == Kind.TRIGGER && update.key().isEmpty()) {
        keys =
            withChangedKeys(
                state, job, update, new KeylessUpdates(state, job).keys(update, keys, failedKeys));
      }
      KeyBatches.apply(step, new DeferredKeys(kind, name, shared, before.wholeMs(), keys));
    }
  }

  /**
   * A window that a replica makes up for starts only the jobs that follow its date column. A job
   * that replaces its table needs only its last complete window.
   */
  private static boolean isLeftToRepair(
      TriggerView state, RegisteredJob job, DatasetUpdate update) {
    Announcement content = update.content();
    if (!state.recordingRules().knowsReplicas()
        || !ReplicaFacts.isCopy(content)
        || !content.fields().containsKey(ReplicaFacts.MADE_UP)) {
      return false;
    }
    Rollup rollup = job.schedule().datasets().rollup();
    DataWindow window = content.window();
    return Replicas.changes(state, update).isEmpty()
        || (state.lineage().kindOfJob(job.name()) == DatasetKind.SNAPSHOT
            && (rollup == null
                || window == null
                || window.tick().toMs() <= lastComplete(state, rollup).tick().fromMs()));
  }

  private static DataWindow lastComplete(TriggerView state, Rollup rollup) {
    return DataWindow.at(rollup, DataWindow.at(rollup, state.clockMs()).tick().fromMs() - 1);
  }

  /** Adds the keys that have run a window in which a replica's rows have changed. */
  private static List<String> withChangedKeys(
      TriggerView state, RegisteredJob job, DatasetUpdate update, List<String> keys) {
    List<ChangedTimes.Span> spans =
        Replicas.changes(state, update).map(ChangedTimes::spans).orElse(List.of());
    if (spans.isEmpty()) {
      return keys;
    }
    DataWindow all = spans.getFirst().surroundings().through(spans.getLast().surroundings());
    return Stream.concat(keys.stream(), keysFor(state, job, "", all).stream()).distinct().toList();
  }

  /**
   * A replica with a date column starts a window that has run only if its rows have changed. If it
   * is unknown which have, those windows are only outdated.
   */
  private static List<Pending> triggered(
      TriggerView state, RegisteredJob job, String key, Pending update) {
    List<Pending> entries = entries(state, job, key, update);
    ChangedTimes changes =
        update.updates().stream()
            .findFirst()
            .flatMap(first -> Replicas.changes(state, first))
            .map(ChangedTimes::listed)
            .orElse(null);
    if (changes == null || !job.schedule().datasets().byWindow()) {
      return entries;
    }
    Parts runs = state.datasets().parts().runs(job.name(), key);
    Inbox inbox = state.datasets().inbox(job.name(), key);
    Stream<DataWindow> live =
        inbox.runs().live().stream()
            .flatMap(run -> Stream.ofNullable(run.window()))
            .filter(window -> Replicas.concerns(state, job.name(), changes, window));
    // A job that works by windows cannot run without one, as it would after a copy on demand.
    boolean needsWindow = update.window() == null && runs.coverage().last().isPresent();
    List<Pending> first =
        Stream.concat(skipped(state, job, update), entries.stream())
            .filter(
                entry ->
                    entry.window() == null ? !needsWindow : !runs.coverage().covers(entry.window()))
            .toList();
    Stream<DataWindow> again = Stream.concat(Replicas.affected(state, runs, changes), live);
    if (state.lineage().kindOfJob(job.name()) == DatasetKind.SNAPSHOT) {
      // Only the newest run counts, and one for a later window may be about to start.
      List<DataWindow> due =
          Stream.concat(first.stream(), inbox.byArrival().stream().map(Inbox.Entry::pending))
              .flatMap(entry -> Stream.ofNullable(entry.window()))
              .filter(window -> window.tick().toMs() <= state.clockMs())
              .toList();
      again =
          again.max(Comparator.comparingLong(window -> window.tick().toMs())).stream()
              .filter(newest -> due.stream().noneMatch(newest::endsBefore));
    }
    return Stream.concat(first.stream(), again.map(update::in)).distinct().toList();
  }

  /**
   * The job's windows that have ended since the previous update, but before the last complete one.
   * An update without a window brings their rows too.
   */
  private static Stream<Pending> skipped(TriggerView state, RegisteredJob job, Pending update) {
    JobDatasets keys = job.schedule().datasets();
    Rollup rollup = keys.rollup();
    if (rollup == null
        || update.window() != null
        || state.lineage().kindOfJob(job.name()).catchesUp()
        || Completeness.isLookup(state, keys.trigger(), update.dataset())) {
      return Stream.empty();
    }
    long number = update.updates().getFirst().number();
    long previousMs =
        state.datasets().get(update.dataset()).stream()
            .flatMap(dataset -> dataset.updates().stream())
            .filter(each -> each.number() < number)
            .mapToLong(DatasetUpdate::timeMs)
            .max()
            .orElse(state.clockMs());
    long sinceMs = Math.max(previousMs, job.versions().getFirst().timeMs());
    return Stream.iterate(
        lastComplete(state, rollup),
        each -> each.tick().toMs() > sinceMs,
        each -> DataWindow.at(rollup, each.tick().fromMs() - 1))
        .skip(1)
        .limit(DatasetDecisions.MADE_UP_MAX)
        .map(update::in)
        .toList()
        .reversed()
        .stream();
  }

  /** Skips the keys that the job no longer takes, because it may have changed since the update. */
  static void deliverTo(Step<? extends TriggerView> step, DeferredKeys change, List<String> keys) {
    TriggerView state = step.state();
    RegisteredJob job = state.jobs().get(change.job()).orElseThrow();
    if (!job.schedule().datasets().trigger().datasets().contains(change.update().dataset())) {
      return;
    }
    for (String key : keys) {
      if (key.isEmpty() || (!job.keys().isNone() && job.keys().accepts(key))) {
        deliverTo(step, change, job, key);
      }
    }
  }

  private static void deliverTo(
      Step<? extends TriggerView> step, DeferredKeys change, RegisteredJob job, String key) {
    TriggerView state = step.state();
    Pending update = change.update();
    Inbox inbox = state.datasets().inbox(job.name(), key);
    if (change.kind() == Kind.TRIGGER_EMPTY) {
      for (Pending next : entries(state, job, key, update)) {
        DatasetsChanged.store(step, add(step, state.datasets().inbox(job.name(), key), next));
      }
      return;
    }
    JobDatasets keys = job.schedule().datasets();
    DataWindow window = update.window();
    boolean triggers = change.kind() == Kind.TRIGGER;
    // Even an update that does not trigger the job may complete its blocked updates.
    inbox =
        inbox.reopened(
            (triggers && window != null && !mayCompleteOthers(state, keys))
                ? inbox.overlapping(window)
                : inbox.entries().all().near(reach(state, keys, window, change.detail())));
    if (change.kind() == Kind.IGNORE) {
      inbox =
          inbox.withNotice(
              "ignored update %d of dataset %s, because this job's own run led to it"
                  .formatted(update.updates().getFirst().number(), update.dataset()));
    }
    for (Pending next : triggers ? triggered(state, job, key, update) : List.<Pending>of()) {
      inbox = add(step, inbox, next);
    }
    DatasetsChanged.store(step, inbox);
  }

  /**
   * Passes on a window without data. It starts no run, but completes the window of a job's own
   * datasets if its other inputs have no data either.
   */
  static void deliverEmpty(
      Step<? extends TriggerView> step, String dataset, String key, DataWindow window) {
    for (String name : step.state().lineage().jobsOf(dataset, DatasetEdge.Kind.ON)) {
      deliverEmpty(step, step.state().jobs().get(name).orElseThrow(), dataset, key, window);
    }
  }

  private static void deliverEmpty(
      Step<? extends TriggerView> step,
      RegisteredJob job,
      String dataset,
      String key,
      DataWindow window) {
    TriggerView state = step.state();
    DatasetCondition trigger = job.schedule().datasets().trigger();
    List<String> alternatives = new ArrayList<>(trigger.datasets());
    alternatives.removeAll(trigger.through(dataset).datasets());
    if (TriggerWindows.applyTo(job.schedule())
        && !state.lineage().outputsOf(job.name()).isEmpty()
        && !Completeness.isLookup(state, trigger, dataset)
        && alternatives.stream()
            .allMatch(other -> Completeness.has(state, other, key, window, 0))) {
      Pending empty = Pending.empty(dataset, window);
      List<String> keys = keysFor(state, job, key, window);
      KeyBatches.apply(step, new DeferredKeys(Kind.TRIGGER_EMPTY, job.name(), empty, 0, keys));
    }
  }

  /** Passes on the empty windows that a job has missed while it lacked this input. */
  static void deliverMissedEmpty(
      Step<? extends TriggerView> step, String name, String dataset, String key) {
    TriggerView state = step.state();
    RegisteredJob job = state.jobs().get(name).orElse(null);
    if (job == null || !job.schedule().datasets().trigger().datasets().contains(dataset)) {
      return;
    }
    Coverage ran = state.datasets().parts().runs(name, key).coverage();
    state.datasets().parts().seenBy(dataset, key).stream()
        .flatMap(parts -> parts.log().all())
        .filter(part -> part.version() == 0)
        .map(PartLog::windowOf)
        .filter(window -> ran.startsAfter(window).isEmpty() && !ran.covers(window))
        .forEach(window -> deliverEmpty(step, job, dataset, key, window));
  }

  /** Makes a scheduled time wait in the job's inboxes, one for each key. */
  public static void queue(Step<? extends TriggerView> step, String name, Tick tick) {
    RunKeys keys = step.state().jobs().get(name).orElseThrow().keys();
    Pending time = Pending.scheduled(new DataWindow(tick));
    for (String key : keys.isNone() ? List.of("") : keys.values()) {
      DatasetsChanged.store(step, add(step, step.state().datasets().inbox(name, key), time));
    }
  }

  /**
   * The job's keys that an update concerns. One without a key concerns all that have its window.
   */
  private static List<String> keysFor(
      TriggerView state, RegisteredJob job, String key, @Nullable DataWindow window) {
    RunKeys keys = job.keys();
    if (keys.isNone() || !key.isEmpty()) {
      return keys.isNone() ? List.of("") : keys.accepts(key) ? List.of(key) : List.of();
    }
    if (!keys.values().isEmpty()) {
      return keys.values();
    }
    return Stream.concat(
            state.datasets().waitingInboxes(job.name(), ""),
            state.datasets().idleInboxes(job.name(), window))
        .filter(
            inbox ->
                window == null
                    || (inbox.size() > 0 && inbox.awaits(window))
                    || inbox.runs().windows().overlaps(window))
        .map(Inbox::key)
        .filter(own -> !own.isEmpty())
        .sorted()
        .toList();
  }

  /** The entries that an update becomes for this job. */
  private static List<Pending> entries(
      TriggerView state, RegisteredJob job, String key, Pending update) {
    JobDatasets keys = job.schedule().datasets();
    DataWindow window = update.window();
    if (!keys.byWindow()) {
      return List.of(update.withoutWindow());
    }
    if (Completeness.isLookup(state, keys.trigger(), update.dataset())) {
      Optional<DataWindow> corrected =
          state
              .datasets()
              .inbox(job.name(), key)
              .runs()
              .windows()
              .last()
              .filter(newest -> window == null || !newest.endsBefore(window));
      return List.of(update.in(corrected.orElse(null)));
    }
    Rollup rollup = keys.rollup();
    if (rollup == null) {
      return List.of(update);
    }
    return (window == null ? Stream.of(lastComplete(state, rollup)) : window.split(rollup))
        .map(update::in)
        .toList();
  }

  /**
   * Whether an update can unblock pending updates whose windows it does not overlap. This happens
   * if a schedule skips days, or if three inputs have different window lengths.
   */
  private static boolean mayCompleteOthers(TriggerView state, JobDatasets keys) {
    List<String> inputs = keys.trigger().datasets();
    return inputs.size() > 2
        || (inputs.size() > 1
            && inputs.stream()
                .flatMap(name -> Completeness.offTimes(state, name).stream())
                .anyMatch(times -> !times.spans().isEmpty()));
  }

  /** The time range of pending updates to recheck, because this update may unblock their runs. */
  private static DataWindow.Range reach(
      TriggerView state, JobDatasets keys, @Nullable DataWindow window, long wholeMs) {
    long marginMs = Wakeups.longestWindowMs(state.datasets(), keys.trigger().datasets());
    if (window != null) {
      return new DataWindow.Range(
          window.tick().fromMs() - marginMs, window.tick().toMs() + marginMs);
    }
    // An update without a window covers all earlier times. The previous such update already covered
    // everything up to wholeMs, so only later times need a recheck.
    return wholeMs == 0
        ? DataWindow.Range.ALL
        : new DataWindow.Range(wholeMs - marginMs, DataWindow.Range.ALL.to());
  }

  private static Inbox add(Step<? extends TriggerView> step, Inbox before, Pending next) {
    KeyLimits.beforeInbox(step, before);
    // If the consumer's budget is full, store less instead of failing the producer, which may be in
    // another namespace.
    StateBudget budget = step.state().budget();
    boolean hasRoom = budget.fits(before.name(), PendingBudget.ENTRY_BYTES, Purpose.PENDING);
    boolean onlyCounted = !budget.fits(before.name(), PendingBudget.ENTRY_BYTES, Purpose.GROWTH);
    Inbox inbox = before.with(before.entries().add(onlyCounted ? next.onlyCounted() : next));
    if (inbox.size() > Inbox.PENDING_MAX) {
      return notify(
          step,
          inbox.without(step.state().readinessRules().oldestFirst(inbox).limit(1).toList()),
          "has more than " + Inbox.PENDING_MAX + " pending windows, so the oldest are dropped");
    }
    if (!hasRoom && inbox.size() > Math.max(1, before.size())) {
      return notify(
          step,
          inbox.without(inbox.entries().all().withWindow().limit(1).toList()),
          "exceeds its namespace's state budget, so the oldest pending windows are dropped");
    }
    return onlyCounted
        ? notify(
            step, inbox, "exceeds its namespace's state budget, so run.updates omits the new ones")
        : inbox;
  }

  private static Inbox notify(Step<? extends TriggerView> step, Inbox inbox, String notice) {
    if (!inbox.notice().equals(notice)) {
      FreshnessAlerts.alert(step, AlertEvent.STALE, inbox.name(), notice);
    }
    return inbox.withNotice(notice);
  }
}
