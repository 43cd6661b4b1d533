package dev.signalbox.server.raft.search;

import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Supplier;

/**
 * Queries live and finished runs together, without stopping the state machine. Every query reads
 * the live runs first, so a run that ends meanwhile is seen twice rather than missed.
 *
 * @param live by id; may change during a query
 * @param finished returns a set that has every run that left {@code live} before the call
 */
public record RunSearch(NavigableMap<Long, Run> live, Supplier<RunSet> finished) {
  /** Newest first. Fewer runs than the limit mean that there are no more. */
  public List<RunRow> list(RunFilter filter, long beforeId, int limit) {
    NewestRuns found = new NewestRuns(beforeId, limit);
    if (filter.mayMatchLive()) {
      live.headMap(beforeId, false).descendingMap().values().stream()
          .map(RunRow::of)
          .filter(filter::matches)
          .limit(limit)
          .forEach(found::add);
    }
    if (filter.mayMatchFinished()) {
      finished.get().collect(filter, found);
    }
    return found.rows();
  }

  /** The latest runs of each job, excluding interactive sessions. Scans the live runs once. */
  public Map<String, List<RunRow>> recent(Collection<String> jobs, int limit) {
    Map<String, NewestRuns> found = new HashMap<>();
    jobs.forEach(job -> found.put(job, new NewestRuns(Long.MAX_VALUE, limit)));
    for (Run run : live.descendingMap().values()) {
      NewestRuns ofJob = found.get(run.spec().name());
      if (ofJob != null && ofJob.aboveId() == 0 && run.submission().cause() != Cause.SESSION) {
        ofJob.add(RunRow.of(run));
      }
    }
    RunSet history = finished.get();
    Map<String, List<RunRow>> rows = new HashMap<>();
    found.forEach(
        (job, ofJob) -> {
          history.collect(RunFilter.ofJob(job), ofJob);
          rows.put(job, ofJob.rows());
        });
    return rows;
  }

  /** Adds each matching run to the tally exactly once. */
  public void count(RunFilter filter, RunTally into) {
    List<Run> seen =
        filter.mayMatchLive()
            ? live.values().stream().filter(run -> filter.matches(RunRow.of(run))).toList()
            : List.of();
    if (!filter.mayMatchFinished()) {
      seen.forEach(run -> into.add(RunRow.of(run)));
      return;
    }
    RunSet history = finished.get();
    history.count(filter, into);
    for (Run run : seen) {
      long id = run.id().value();
      if (live.containsKey(id) || !contains(history, id)) {
        into.add(RunRow.of(run));
      }
    }
  }

  private static boolean contains(RunSet runs, long id) {
    NewestRuns found = new NewestRuns(id + 1, 1);
    runs.collect(RunFilter.ALL, found);
    return found.aboveId() == id;
  }
}
