package dev.signalbox.server.raft.search;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Collects the runs with the highest ids below a bound. Not thread-safe. */
public final class NewestRuns {
  private final long beforeId;
  private final int limit;
  private final NavigableMap<Long, RunRow> found = new TreeMap<>();

  public NewestRuns(long beforeId, int limit) {
    this.beforeId = beforeId;
    this.limit = limit;
  }

  public long beforeId() {
    return beforeId;
  }

  /** Runs with this id or a lower one are no longer needed. */
  public long aboveId() {
    return found.size() < limit ? 0 : found.firstKey();
  }

  /** Adds the run if it is among the newest so far. Adding the same run again replaces its row. */
  public void add(RunRow run) {
    if (run.id() < beforeId && run.id() >= aboveId()) {
      found.put(run.id(), run);
      if (found.size() > limit) {
        found.pollFirstEntry();
      }
    }
  }

  /** Newest first. */
  public List<RunRow> rows() {
    return List.copyOf(found.descendingMap().values());
  }
}
