package dev.signalbox.server.service.run;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.signalbox.api.v1.Run;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.service.common.RunMessages;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Loads runs as lists show them. Finished runs are cached: they never change, a list is refreshed
 * often, and decoding a run with thousands of tasks takes milliseconds.
 */
final class ListedRuns {
  private static final long CACHE_BYTES_MAX = 4L << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 1_024;

  private final RunHistory history;
  private final Supplier<Cache<RunId, Listed>> finished = Suppliers.memoize(ListedRuns::newCache);

  record Listed(RunRow row, Run message, Work work, RunErrors errors, int tasks) {}

  ListedRuns(RunHistory history) {
    this.history = history;
  }

  RunHistory history() {
    return history;
  }

  /** Pass only ids from a current query: the cache may hold runs that retention has deleted. */
  Optional<Listed> find(RunId id) {
    Listed cached = finished.get().getIfPresent(id);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<Listed> loaded =
        history
            .find(id)
            .map(
                run ->
                    new Listed(
                        RunRow.of(run),
                        RunMessages.brief(run),
                        Work.of(run),
                        RunErrors.of(run),
                        run.tasks().size()));
    loaded
        .filter(run -> run.row().traits().state().terminal())
        .ifPresent(run -> finished.get().put(id, run));
    return loaded;
  }

  private static Cache<RunId, Listed> newCache() {
    return CacheBuilder.newBuilder()
        .maximumWeight(CACHE_BYTES_MAX)
        .weigher(
            (RunId _, Listed run) ->
                ENTRY_OVERHEAD_BYTES + run.message().getSerializedSize() + run.errors().chars())
        .build();
  }
}
