package dev.signalbox.server.raft.search;

import dev.signalbox.core.run.Run;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Searches over live runs that no state indexes. */
public final class RunSearches {
  private RunSearches() {}

  public static RunSearch of(NavigableMap<Long, Run> live, Supplier<RunSet> finished) {
    NavigableMap<String, NavigableMap<Long, Boolean>> byJob = new TreeMap<>();
    live.forEach(
        (id, run) -> byJob.computeIfAbsent(run.spec().name(), _ -> new TreeMap<>()).put(id, true));
    return new RunSearch(live, byJob, finished);
  }
}
