package dev.signalbox.server.raft.search;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Queries live and finished runs together, without stopping the state machine. Every query reads
 * the live runs first, so a run that ends meanwhile is seen twice rather than missed.
 *
 * @param live by id; may change during a query
 * @param byJob the ids in {@code live} by their job's full name
 * @param finished returns a set that has every run that left {@code live} before the call
 */
public record RunSearch(
    NavigableMap<Long, Run> live,
    NavigableMap<String, NavigableMap<Long, Boolean>> byJob,
    Supplier<RunSet> finished) {
  /** Newest first. Fewer runs than the limit mean that there are no more. */
  public List<RunRow> list(RunFilter filter, long beforeId, int limit) {
    NewestRuns found = new NewestRuns(beforeId, limit);
    if (filter.mayMatchLive()) {
      liveRuns(filter.names(), beforeId)
          .forEach(
              runs ->
                  runs.map(RunRow::of).filter(filter::matches).limit(limit).forEach(found::add));
    }
    if (filter.mayMatchFinished()) {
      finished.get().collect(filter, found);
    }
    return found.rows();
  }

  /** The latest runs of each job, excluding interactive sessions. */
  public Map<String, List<RunRow>> recent(Collection<String> jobs, int limit) {
    Map<String, NewestRuns> found = new HashMap<>();
    for (String job : jobs) {
      NewestRuns ofJob = new NewestRuns(Long.MAX_VALUE, limit);
      found.put(job, ofJob);
      liveRuns(RunFilter.ofJob(job).names(), Long.MAX_VALUE)
          .flatMap(runs -> runs)
          .filter(run -> run.submission().cause() != Cause.SESSION)
          .limit(limit)
          .forEach(run -> ofJob.add(RunRow.of(run)));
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

  /**
   * Groups that have all live runs of these names, and maybe others. Each begins with its newest.
   */
  private Stream<Stream<Run>> liveRuns(NameFilter names, long beforeId) {
    Set<String> namespaces = names.namespaces();
    // The names in the default namespace have no common prefix.
    if (names.exact().isEmpty() && (namespaces == null || namespaces.contains(FullName.DEFAULT))) {
      return Stream.of(live.headMap(beforeId, false).descendingMap().values().stream());
    }
    Stream<NavigableMap<Long, Boolean>> ids =
        (namespaces == null || !names.exact().isEmpty())
            ? Stream.ofNullable(byJob.get(names.exact()))
            : namespaces.stream()
                .flatMap(each -> byJob.subMap(each + "/", each + "0").values().stream());
    return ids.map(
        own ->
            own.headMap(beforeId, false).descendingKeySet().stream()
                .flatMap(id -> Stream.ofNullable(live.get(id))));
  }

  /** Adds each matching run to the tally exactly once. */
  public void count(RunFilter filter, RunTally into) {
    List<Run> seen =
        filter.mayMatchLive()
            ? liveRuns(filter.names(), Long.MAX_VALUE)
                .flatMap(runs -> runs)
                .filter(run -> filter.matches(RunRow.of(run)))
                .toList()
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
