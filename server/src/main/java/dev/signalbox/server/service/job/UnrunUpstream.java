package dev.signalbox.server.service.job;

import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.RunHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the past times of the jobs in {@code after} that have no run, such as those before a job
 * was registered. A backfill does not wait for them, although their data may be missing.
 */
record UnrunUpstream(ReplicatedState replica, RunHistory history) {
  /** {@code ticks} are the times that the backfill would start at once. */
  List<String> warnings(RegisteredJob job, List<Tick> ticks, Predicate<String> visible) {
    return job.schedule().after().jobs().stream()
        .filter(name -> !name.equals(job.name()) && visible.test(name))
        .flatMap(name -> replica.jobs().get(name).stream())
        .filter(upstream -> !upstream.schedule().isNone())
        .flatMap(upstream -> warning(upstream, needed(job, ticks, upstream)).stream())
        .toList();
  }

  private List<Tick> needed(RegisteredJob job, List<Tick> ticks, RegisteredJob upstream) {
    ScheduleTimes times = new ScheduleTimes(upstream.schedule().withoutStart());
    return ticks.stream()
        .flatMap(
            tick ->
                times.between(tick.fromMs(), tick.needsUntilMs(), BackfillOrder.TICKS_MAX).stream()
                    .filter(
                        replica.state().scheduleRules().dependency(tick, job.schedule())::needs))
        .limit(BackfillOrder.TICKS_MAX)
        .distinct()
        .toList();
  }

  private Optional<String> warning(RegisteredJob upstream, List<Tick> needed) {
    if (needed.isEmpty()) {
      return Optional.empty();
    }
    LastRuns last = new LastRuns(history, upstream.name(), upstream.schedule().window(), needed);
    List<Tick> unrun = needed.stream().filter(tick -> last.of(tick).isEmpty()).toList();
    return unrun.stream()
        .min(Comparator.comparingLong(Tick::timeMs))
        .map(
            first ->
                "%s has no run for %d of the times that come before these, first for %s, and this backfill does not wait for those; those runs may have expired, but if their data is missing, backfill %1$s with --downstream"
                    .formatted(upstream.name(), unrun.size(), first.text()));
  }
}
