package dev.signalbox.server.service.job;

import dev.signalbox.core.registry.Window;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.TimeRange;
import dev.signalbox.server.service.common.ListQueries;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The last run of a job for each scheduled time. If both the job and the run have a data window
 * (the time range to process), runs are matched by window, which survives a schedule change.
 * Otherwise they are matched by scheduled time.
 */
final class LastRuns {
  /** A run can be created before its scheduled time, if started manually or if a clock is ahead. */
  private static final long EARLY_MS_MAX = 86_400_000;

  /** A run's id, state and scheduled time, which is -1 if it has none. */
  record LastRun(RunId id, RunState state, long tickMs) {
    boolean failed() {
      return state.terminal() && state != RunState.SUCCEEDED;
    }
  }

  private record Interval(long fromMs, long toMs) {
    static Interval of(Tick tick) {
      return new Interval(tick.fromMs(), tick.toMs());
    }
  }

  private final boolean hasWindow;
  private final Map<Interval, LastRun> byWindow = new HashMap<>();
  private final Map<Long, LastRun> byTime = new HashMap<>();
  private long oldestMs = Long.MAX_VALUE;

  LastRuns(RunHistory history, String job, Window window, List<Tick> ticks) {
    hasWindow = window.model() != Window.Model.TICKS;
    long firstMs = ticks.stream().mapToLong(tick -> earliestMs(tick, window)).min().orElseThrow();
    RunFilter filter = created(job, new TimeRange(firstMs - EARLY_MS_MAX, Long.MAX_VALUE));
    List<RunId> page = history.list(filter, Long.MAX_VALUE, ListQueries.PAGE_MAX);
    while (!page.isEmpty()) {
      page.forEach(id -> history.find(id).ifPresent(this::add));
      page = history.list(filter, page.getLast().value(), ListQueries.PAGE_MAX);
    }
    RunFilter earlier = created(job, new TimeRange(Long.MIN_VALUE, firstMs - EARLY_MS_MAX));
    if (!history.list(earlier, Long.MAX_VALUE, 1).isEmpty()) {
      oldestMs = Long.MIN_VALUE;
    }
  }

  private static RunFilter created(String job, TimeRange range) {
    var name = new NameFilter(null, job, "");
    return new RunFilter(name, Set.of(), Set.of(), "", 0, "", range, TimeRange.ALL, false);
  }

  /** Whether the time has no run, and is earlier than all that retention has left. */
  boolean mayBeDeleted(Tick tick) {
    return tick.timeMs() < oldestMs && of(tick).isEmpty();
  }

  /** The earliest time at which a previous schedule could have processed the same time range. */
  private long earliestMs(Tick tick, Window window) {
    int days =
        switch (window.truncate()) {
          case NONE, HOUR, DAY -> 1;
          case WEEK -> 7;
          case MONTH -> 31;
          case YEAR -> 366;
        };
    return hasWindow
        ? Math.min(tick.toMs(), tick.timeMs() - Duration.ofDays(days).toMillis())
        : tick.timeMs();
  }

  /**
   * Records a run unless a newer one covers the same time; call with the newest run first. Ignores
   * ad hoc runs, partial runs, and runs whose data window was only implied, as {@code after}
   * dependencies between jobs do.
   */
  private void add(Run run) {
    oldestMs = Math.min(oldestMs, run.createdMs());
    Origin origin = run.submission().origin();
    if (origin.version() == 0 || origin.impliedWindow() || origin.scope() == Origin.Scope.PART) {
      return;
    }
    var last = new LastRun(run.id(), run.state(), run.submission().tickMs().orElse(-1));
    Optional<DataWindow> window = DataWindow.of(run.submission().params());
    if (hasWindow && window.isPresent()) {
      byWindow.putIfAbsent(Interval.of(window.get().tick()), last);
    } else if (last.tickMs() >= 0) {
      byTime.putIfAbsent(last.tickMs(), last);
    }
  }

  Optional<LastRun> of(Tick tick) {
    return Stream.concat(
            Stream.ofNullable(byWindow.get(Interval.of(tick))),
            Stream.ofNullable(byTime.get(tick.timeMs())))
        .max(Comparator.comparing(LastRun::id));
  }
}
