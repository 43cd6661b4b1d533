package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.PartLog;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Dependency;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides what a run waits for because of {@code after.jobs}. */
record UpstreamJobs(TriggerView state, RegisteredJob consumer, String key, Tick tick) {
  /** A failure counts as the job's own past if no more than this lies in between. */
  private static final long DAYS_OFF_MS = 7 * DataWindow.DAY_MS;

  /** {@code inOrder} is whether the run is the next one of the job's own schedule. */
  List<Blocker> blockers(boolean backfill, boolean inOrder) {
    List<Blocker> blockers = new ArrayList<>();
    for (String job : consumer.schedule().after().jobs()) {
      (job.equals(consumer.name())
              ? (inOrder ? ofPreviousRun() : ofPreviousWindow())
              : of(job, backfill))
          .ifPresent(blockers::add);
    }
    return blockers;
  }

  /** The blocker from an upstream job, until all its runs for the needed times have succeeded. */
  private Optional<Blocker> of(String job, boolean backfill) {
    Dependency needed = state.scheduleRules().dependency(tick, consumer.schedule());
    Optional<String> gap = state.plans().lacks(job, needed).or(() -> queued(job, needed));
    Optional<Hold> hold =
        Hold.toReport(
            runsOf(job)
                .filter(
                    each ->
                        gap.isPresent()
                            || state.readinessRules().concernsExistingData(each)
                            || !each.key().isEmpty())
                .filter(each -> isNeeded(each, needed)));
    if (gap.isEmpty() && !state.readinessRules(consumer.rules()).tracksWork() && !backfill) {
      return Optional.empty();
    }
    return hold.filter(
            each ->
                gap.isPresent() || each.phase() != Hold.Phase.FAILED_EARLY || !each.key().isEmpty())
        .map(UpstreamJobs::blocker)
        .or(() -> gap.map(text -> notRun(job, text)))
        .or(
            () ->
                state
                    .backfills()
                    .lacks(job, needed, backfill ? 0 : Long.MAX_VALUE)
                    .map(text -> new Blocker(Blocker.Kind.PENDING, "", job, 0, text)));
  }

  /** A merged failure has only its last scheduled time, so its windows decide. */
  private boolean isNeeded(Hold hold, Dependency needed) {
    Tick own = Objects.requireNonNull(hold.window()).tick();
    return hold.isMerged()
        ? (own.fromMs() <= tick.needsUntilMs() && !needed.isAfter(own))
        : needed.needs(own);
  }

  private Blocker notRun(String job, String text) {
    boolean paused = state.jobs().isPaused(job) && state.readinessRules().recordsVersions();
    return paused
        ? new Blocker(
            Blocker.Kind.NO_DATA, "", job, Blocker.gapId(job, 0), text, Gaps.Gap.ofPaused(job))
        : new Blocker(Blocker.Kind.NO_DATA, "", job, 0, text);
  }

  private Stream<Hold> runsOf(String job) {
    return state
        .datasets()
        .holds()
        .onWholeJob(job, key, null)
        .filter(each -> each.window() != null);
  }

  private Optional<String> queued(String job, Dependency needed) {
    return state
        .datasets()
        .waitingInboxes(job, key)
        .flatMap(Inbox::scheduled)
        .map(entry -> Objects.requireNonNull(entry.window()).tick())
        .filter(needed::needs)
        .findFirst()
        .map(waiting -> "the run of " + job + " for " + Instant.ofEpochMilli(waiting.timeMs()));
  }

  private Optional<Blocker> ofPreviousRun() {
    Plan plan = state.plans().get(consumer.name()).orElseThrow();
    Blocker.Kind kind =
        state.plans().isLastRunLive(plan) ? Blocker.Kind.NO_DATA : Blocker.Kind.FAILED;
    return state
        .scheduleRules()
        .lacksLast(plan)
        .map(text -> new Blocker(kind, "", consumer.name(), plan.lastRun(), text));
  }

  /** An earlier run of the job that is live, or has failed for the window before this one. */
  private Optional<Blocker> ofPreviousWindow() {
    DataWindow window = DataWindow.of(tick).orElse(null);
    if (window == null || !state.readinessRules().recordsVersions()) {
      return Optional.empty();
    }
    Optional<Blocker> earlier =
        Hold.toReport(runsOf(consumer.name()).filter(hold -> precedes(hold, window)))
            .map(UpstreamJobs::blocker);
    return earlier.or(
        () ->
            state
                .datasets()
                .inbox(consumer.name(), key)
                .scheduled()
                .map(entry -> Objects.requireNonNull(entry.window()))
                .filter(each -> each.endsBefore(window))
                .findFirst()
                .map(
                    each ->
                        new Blocker(
                            Blocker.Kind.PENDING,
                            "",
                            consumer.name(),
                            0,
                            "its own run for " + each)));
  }

  private boolean precedes(Hold hold, DataWindow window) {
    DataWindow own = Objects.requireNonNull(hold.window());
    if (hold.isMerged() && !own.endsBefore(window)) {
      return own.tick().fromMs() < window.tick().fromMs();
    }
    if (!own.endsBefore(window) || !hold.hasFailed()) {
      return own.endsBefore(window);
    }
    return window.tick().fromMs() - own.tick().toMs() < DAYS_OFF_MS
        && state
            .datasets()
            .parts()
            .runs(consumer.name(), key)
            .overlapping(own.through(window))
            .stream()
            .map(PartLog::windowOf)
            .noneMatch(between -> own.endsBefore(between) && between.endsBefore(window));
  }

  private static Blocker blocker(Hold hold) {
    return new Blocker(
        hold.hasFailed() ? Blocker.Kind.FAILED : Blocker.Kind.ACTIVE,
        "",
        hold.job(),
        hold.run(),
        "r%d of %s for %s"
            .formatted(
                hold.run(),
                hold.job(),
                Instant.ofEpochMilli(Objects.requireNonNull(hold.window()).tick().timeMs())));
  }
}
