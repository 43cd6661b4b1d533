package dev.signalbox.server.raft.search;

import java.util.List;

/** An immutable set of finished runs. Its methods may read a disk. */
public interface RunSet {
  void count(RunFilter filter, RunTally into);

  /** Adds the matching runs to the collector. May skip runs outside the collector's id range. */
  void collect(RunFilter filter, NewestRuns into);

  /** A set without an index, for a few runs. */
  static RunSet of(List<RunRow> rows) {
    return new RunSet() {
      @Override
      public void count(RunFilter filter, RunTally into) {
        rows.stream().filter(filter::matches).forEach(into::add);
      }

      @Override
      public void collect(RunFilter filter, NewestRuns into) {
        // The name is cheaper to check, and a lineage graph calls this for thousands of jobs.
        String name = filter.names().exact();
        for (RunRow row : rows.reversed()) {
          if ((name.isEmpty() || name.equals(row.name())) && filter.matches(row)) {
            into.add(row);
          }
        }
      }
    };
  }
}
