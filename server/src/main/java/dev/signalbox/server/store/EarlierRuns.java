package dev.signalbox.server.store;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.blob.BlobUpkeep;
import dev.signalbox.server.store.history.ClusterHistory;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.output.ClusterOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the finished runs and outputs that this server lacks, because it is new or was offline
 * while the log was purged. Copies the newest first. The copies protect against the loss of another
 * server.
 */
public final class EarlierRuns {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierRuns.class);

  /** Small, because a page's runs are all in memory and each may be large. */
  private static final int PAGE = 50;

  /** Runs are copied concurrently, because each takes several round trips and syncs. */
  private static final int CONCURRENCY = 8;

  private static final long ROUND_MS = 2_000;
  private static final long ROUND_MS_MAX = 600_000;
  private static final long PROGRESS_NS = 10_000_000_000L;

  private final Replica replica;
  private final ClusterHistory history;
  private final ClusterOutput outputs;
  private final HistoryArchive archive;
  private final BlobUpkeep blobs;
  private final Backoff backoff = new Backoff(2 * ROUND_MS, ROUND_MS_MAX, Math::random);
  private long oldestReached = Long.MAX_VALUE;
  private long loggedNs = System.nanoTime();

  public EarlierRuns(
      Replica replica,
      ClusterHistory history,
      ClusterOutput outputs,
      HistoryArchive archive,
      BlobUpkeep blobs) {
    this.blobs = blobs;
    this.replica = replica;
    this.history = history;
    this.outputs = outputs;
    this.archive = archive;
  }

  /** Fetches what is missing, which may take long. Returns milliseconds until the next call. */
  public long fetch() throws IOException {
    int gaps = archive.gaps();
    if (replica.history().isComplete() || !replica.barrier().await()) {
      return ROUND_MS;
    }
    if (fetchedAll()) {
      archive.restored(gaps);
      backoff.reset();
      oldestReached = Long.MAX_VALUE;
      LOG.info("event=earlier-runs-fetched");
      return ROUND_MS;
    }
    return backoff.nextMs();
  }

  private boolean fetchedAll() throws IOException {
    boolean all = true;
    long before = Long.MAX_VALUE;
    while (before > 0) {
      Optional<List<RunId>> page = history.listElsewhere(RunFilter.ALL, before, PAGE);
      if (page.isEmpty()) {
        LOG.info("event=earlier-runs-missing reason=\"no server that has them all answers\"");
        return false;
      }
      // Catch up with the leader first, because the page may list runs that were just submitted.
      all &= replica.barrier().await() && fetched(page.get());
      before = page.get().isEmpty() ? 0 : page.get().getLast().value();
      logProgress(before);
    }
    return all;
  }

  /** Logs progress only when copying reaches an older run than any earlier try did. */
  private void logProgress(long run) {
    if (run > 0 && run < oldestReached) {
      oldestReached = run;
      if (System.nanoTime() - loggedNs >= PROGRESS_NS) {
        loggedNs = System.nanoTime();
        LOG.info("event=earlier-runs-progress reached={}", new RunId(run));
      }
    }
  }

  private boolean fetched(List<RunId> page) throws IOException {
    List<Run> runs = new ArrayList<>();
    List<RunId> unknown = new ArrayList<>();
    for (RunId id : page) {
      replica.history().find(id).ifPresentOrElse(runs::add, () -> unknown.add(id));
    }
    List<Run> missing =
        unknown.stream()
            .gather(Gatherers.mapConcurrent(CONCURRENCY, history::findElsewhere))
            .flatMap(Optional::stream)
            .filter(run -> run.state().terminal())
            .map(history::withAssets)
            .toList();
    // Store the runs first, because retention deletes outputs only along with their runs.
    archive.restore(missing);
    runs.addAll(missing);
    List<Boolean> complete =
        runs.stream().gather(Gatherers.mapConcurrent(CONCURRENCY, this::hasOutputs)).toList();
    return runs.size() == page.size() && !complete.contains(false);
  }

  private boolean hasOutputs(Run run) {
    try {
      outputs.fetchEnded(run);
      return blobs.fetchFor(run);
    } catch (ServiceException e) {
      LOG.info("event=earlier-output-missing reason=\"{}\"", e.getMessage());
      return false;
    }
  }
}
