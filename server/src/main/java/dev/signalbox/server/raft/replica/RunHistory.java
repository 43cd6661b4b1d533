package dev.signalbox.server.raft.replica;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.raft.search.RunTally;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds runs, live or finished. Each method may read a disk or ask another server. */
public interface RunHistory {
  Optional<Run> find(RunId run);

  /** Returns the run with its job's files (assets) loaded, if they can be found. */
  Run withAssets(Run run);

  /** This server's run ids below {@code beforeId}, newest first. Fast: needs no search index. */
  List<RunId> ids(long beforeId, int limit);

  /**
   * Lists matching runs, newest first. Returns only ids, because a page of large runs may not fit
   * into memory. Ids from another server may not all match the filter.
   */
  default List<RunId> list(RunFilter filter, long beforeId, int limit) {
    return search().list(filter, beforeId, limit).stream().map(row -> new RunId(row.id())).toList();
  }

  /** Whether {@link #list} selects such a run. */
  default boolean matches(RunFilter filter, RunRow run) {
    return filter.matches(run);
  }

  /** The latest runs of each job, in one query. Use {@link #list} for a job that is missing. */
  default Map<String, List<RunRow>> recent(Collection<String> jobs, int limit) {
    return isComplete() ? search().recent(jobs, limit) : Map.of();
  }

  /** Whether this server has all runs that have not expired. */
  boolean isComplete();

  /** Filters the runs that this server has; see {@link #isComplete}. */
  RunSearch search();

  /** Adds the matching runs to the tally. Returns false if runs may be missing. */
  default boolean count(RunFilter filter, RunTally into) {
    boolean complete = isComplete();
    search().count(filter, into);
    return complete;
  }
}
