package dev.signalbox.server.service.job;

import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What has to run again when a job has run again for some times: the jobs that come after it, for
 * all times that wait for one of those, and so on.
 */
final class Downstream {
  private static final int AT_ONCE = 1_000;

  private final JobRegistry jobs;
  private final long nowMs;
  private final boolean beforeStart;
  private final Predicate<String> included;

  /** Each job after those that it needs. */
  private final Map<String, List<Tick>> again = new LinkedHashMap<>();

  private Downstream(
      JobRegistry jobs, long nowMs, boolean beforeStart, Predicate<String> included) {
    this.included = included;
    this.beforeStart = beforeStart;
    this.jobs = jobs;
    this.nowMs = nowMs;
  }

  /**
   * The ticks of each such job, in an order in which they may run. A job that is not included does
   * not run again, so it causes no others to.
   */
  static Map<String, List<Tick>> of(
      BackfillOrder first,
      JobRegistry jobs,
      long nowMs,
      boolean beforeStart,
      Predicate<String> included) {
    Downstream all = new Downstream(jobs, nowMs, beforeStart, included);
    all.again.put(first.job(), first.ticks());
    jobs.followers().forEach(all::ticks);
    all.again.remove(first.job());
    all.again.values().removeIf(List::isEmpty);
    return all.again;
  }

  private List<Tick> ticks(String job) {
    List<Tick> known = again.get(job);
    if (known != null) {
      return known;
    }
    TreeSet<Long> needed = new TreeSet<>();
    jobs.needs(job).forEach(other -> ticks(other).forEach(tick -> needed.add(tick.timeMs())));
    List<Tick> ticks =
        needed.isEmpty() || !included.test(job)
            ? List.of()
            : touched(jobs.get(job).orElseThrow(), needed);
    again.put(job, ticks);
    return ticks;
  }

  private List<Tick> touched(RegisteredJob job, NavigableSet<Long> needed) {
    ScheduleTimes times =
        new ScheduleTimes(beforeStart ? job.schedule().withoutStart() : job.schedule());
    List<Tick> touched = new ArrayList<>();
    long afterMs = needed.first() - 1;
    while (touched.size() <= BackfillOrder.TICKS_MAX) {
      ScheduleTimes.Found next = times.after(afterMs, AT_ONCE);
      for (Tick tick : next.ticks()) {
        if (tick.timeMs() > nowMs || tick.fromMs() >= needed.last()) {
          return touched;
        }
        Long first = needed.higher(tick.fromMs());
        if (first != null && first <= tick.needsUntilMs()) {
          touched.add(tick);
        }
      }
      if (next.ticks().isEmpty()) {
        return touched;
      }
      afterMs = next.untilMs() == Long.MAX_VALUE ? next.ticks().getLast().timeMs() : next.untilMs();
    }
    return touched;
  }
}
