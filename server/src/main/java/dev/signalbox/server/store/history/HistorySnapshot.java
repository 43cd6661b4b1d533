package dev.signalbox.server.store.history;

import dev.signalbox.server.raft.search.NewestRuns;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.store.history.Catalog.Sealed;
import java.util.List;

/**
 * A snapshot of the unexpired finished runs, without duplicates.
 *
 * @param unsealed the runs that are in the writable segment file or queued for it
 */
record HistorySnapshot(List<RunSet> unsealed, Catalog catalog, SealedIndexes indexes)
    implements RunSet {
  @Override
  public void count(RunFilter filter, RunTally into) {
    RunFilter visible = filter.notEndedBefore(catalog.hiddenBeforeMs());
    unsealed.forEach(part -> part.count(visible, into));
    for (Sealed segment : catalog.sealed()) {
      if (mayMatch(visible, segment)) {
        indexes.of(segment).count(within(visible, segment), into);
      }
    }
  }

  @Override
  public void collect(RunFilter filter, NewestRuns into) {
    RunFilter visible = filter.notEndedBefore(catalog.hiddenBeforeMs());
    unsealed.forEach(part -> part.collect(visible, into));
    for (Sealed segment : catalog.sealed().reversed()) {
      if (segment.info().idBoundBelow(into.beforeId()) > into.aboveId()
          && mayMatch(visible, segment)) {
        indexes.of(segment).collect(within(visible, segment), into);
      }
    }
  }

  private static boolean mayMatch(RunFilter filter, Sealed segment) {
    SegmentInfo info = segment.info();
    return filter.created().overlaps(info.created().min(), info.created().max())
        && filter.ended().overlaps(info.ended().min(), info.ended().max());
  }

  /** Keeps runs hidden once retention has deleted their output, even if the clock is set back. */
  private static RunFilter within(RunFilter filter, Sealed segment) {
    return segment.reportedBeforeMs() > filter.ended().fromMs()
        ? filter.notEndedBefore(segment.reportedBeforeMs())
        : filter;
  }
}
