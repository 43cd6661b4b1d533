package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ListQueries;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads the runs that match a filter one by one, newest first. May read a disk. */
final class MatchingRuns {
  /** Limits how many non-matching runs one call scans when no index covers its filter. */
  private static final int REJECTED_MAX = 2_000;

  /** Large runs read slowly, so every 100 tasks count as one more run toward the scan limit. */
  private static final int TASKS_PER_REJECTION = 100;

  private final ListedRuns runs;
  private final RunHistory history;
  private final RunFilter filter;
  private final int batchSize;
  private final Deque<RunId> candidates = new ArrayDeque<>();
  private long position;
  private boolean lastBatch;
  private int rejected;

  /** Reads one more id than the expected runs, to know whether there is another page. */
  MatchingRuns(ListedRuns runs, RunFilter filter, long beforeId, int expected) {
    this.runs = runs;
    this.history = runs.history();
    this.filter = filter;
    this.position = beforeId;
    this.batchSize = Math.min(expected + 1, ListQueries.PAGE_MAX);
  }

  /** Lists run ids, including SQL sessions, for a request that filters only by name and state. */
  static List<RunId> ids(RunHistory history, Caller caller, ListRequest request) {
    RunFilter filter = ListQueries.filter(caller, request.toBuilder().setSessions(true).build());
    long beforeId = ListQueries.before(request.getPageToken());
    return new MatchingRuns(new ListedRuns(history), filter, beforeId, request.getPageSize() - 1)
        .batch();
  }

  /** Empty at the end, or after the filter and {@code select} have rejected too many runs. */
  <T> Optional<T> next(Function<ListedRuns.Listed, Optional<T>> select) {
    while (rejected < REJECTED_MAX && hasCandidates()) {
      RunId id = candidates.remove();
      position = id.value();
      // The run may have changed or expired since it was listed.
      Optional<ListedRuns.Listed> listed = runs.find(id);
      Optional<T> run =
          listed.filter(found -> history.matches(filter, found.row())).flatMap(select);
      if (run.isPresent()) {
        return run;
      }
      rejected += 1 + listed.map(ListedRuns.Listed::tasks).orElse(0) / TASKS_PER_REJECTION;
    }
    return Optional.empty();
  }

  /** The token for the page after the last run read; empty if there are no more runs. */
  String pageToken() {
    return hasCandidates() ? new RunId(position).toString() : "";
  }

  private boolean hasCandidates() {
    if (candidates.isEmpty() && !lastBatch) {
      candidates.addAll(batch());
      lastBatch = candidates.size() < batchSize;
    }
    return !candidates.isEmpty();
  }

  private List<RunId> batch() {
    return history.list(filter, position, batchSize);
  }
}
