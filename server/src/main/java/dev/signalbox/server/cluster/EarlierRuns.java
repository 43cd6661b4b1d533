package dev.signalbox.server.cluster;

import dev.signalbox.core.retry.Backoff;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.history.HistoryArchive;
import dev.signalbox.server.output.OutputAway;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.RunQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The finished runs that this server never heard of, with their outputs: it is new, or was away for
 * so long that the log has forgotten them. It fetches them all, newest first, so that the loss of
 * the next machine loses none.
 */
public final class EarlierRuns {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierRuns.class);

  /** In memory at the same time, and each may be large. */
  private static final int PAGE = 50;

  /** Each run takes several round trips and syncs. */
  private static final int AT_ONCE = 8;

  private static final long ROUND_MS = 2_000;
  private static final long ROUND_MS_MAX = 600_000;

  private final Node node;
  private final Cluster cluster;
  private final ClusterOutput outputs;
  private final HistoryArchive archive;
  private final BlobUpkeep blobs;
  private final Backoff backoff = new Backoff(2 * ROUND_MS, ROUND_MS_MAX, Math::random);

  public EarlierRuns(
      Node node, Cluster cluster, ClusterOutput outputs, HistoryArchive archive, BlobUpkeep blobs) {
    this.blobs = blobs;
    this.node = node;
    this.cluster = cluster;
    this.outputs = outputs;
    this.archive = archive;
  }

  /**
   * Fetches what is missing, which may take long; mostly there is nothing to do.
   *
   * @return milliseconds until the next call
   */
  public long fetch() throws IOException {
    int gaps = archive.gaps();
    if (node.knowsAll() || !node.barrier().await()) {
      return ROUND_MS;
    }
    if (fetchedAll()) {
      archive.restored(gaps);
      backoff.reset();
      LOG.info("event=earlier-runs-fetched");
      return ROUND_MS;
    }
    return backoff.nextMs();
  }

  private boolean fetchedAll() throws IOException {
    boolean all = true;
    long before = Long.MAX_VALUE;
    while (before > 0) {
      Optional<List<RunId>> page = cluster.list(RunQuery.newest(PAGE).before(before));
      if (page.isEmpty()) {
        LOG.info("event=earlier-runs-missing reason=\"no server that has them all answers\"");
        return false;
      }
      // The page may name runs that were submitted a moment ago.
      all &= node.barrier().await() && fetched(page.get());
      before = page.get().isEmpty() ? 0 : page.get().getLast().value();
    }
    return all;
  }

  private boolean fetched(List<RunId> page) throws IOException {
    List<Run> runs = new ArrayList<>();
    List<RunId> unknown = new ArrayList<>();
    for (RunId id : page) {
      node.findHere(id).ifPresentOrElse(runs::add, () -> unknown.add(id));
    }
    List<Run> missing =
        unknown.stream()
            .gather(Gatherers.mapConcurrent(AT_ONCE, cluster::find))
            .flatMap(Optional::stream)
            .filter(run -> run.state().terminal())
            .toList();
    // Before their outputs, which retention deletes with them.
    archive.restore(missing);
    runs.addAll(missing);
    List<Boolean> complete =
        runs.stream().gather(Gatherers.mapConcurrent(AT_ONCE, this::hasOutputs)).toList();
    return runs.size() == page.size() && !complete.contains(false);
  }

  private boolean hasOutputs(Run run) {
    try {
      outputs.fetchEnded(run);
      return blobs.fetchFor(run);
    } catch (OutputAway e) {
      LOG.info("event=earlier-output-missing reason=\"{}\"", e.getMessage());
      return false;
    }
  }
}
