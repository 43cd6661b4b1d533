package dev.signalbox.server;

import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.cluster.ClusterOutput;
import dev.signalbox.server.cluster.ClusterWatch;
import dev.signalbox.server.cluster.EarlierRuns;
import dev.signalbox.server.cluster.StateCheck;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.datadir.DataDir;
import dev.signalbox.server.datadir.MembershipCheck;
import dev.signalbox.server.history.History;
import dev.signalbox.server.history.HistoryArchive;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.ratis.FsyncMetrics;
import dev.signalbox.server.metrics.AlertMetrics;
import dev.signalbox.server.metrics.ClusterMetrics;
import dev.signalbox.server.metrics.DiskMetrics;
import dev.signalbox.server.metrics.Metrics;
import dev.signalbox.server.metrics.RunMetrics;
import dev.signalbox.server.metrics.StateMetrics;
import dev.signalbox.server.notify.AlertReplica;
import dev.signalbox.server.notify.AlertSender;
import dev.signalbox.server.notify.Receivers;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.StateApplier;
import dev.signalbox.server.runtime.Closing;
import dev.signalbox.server.runtime.Ticker;
import dev.signalbox.server.upkeep.Retention;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Starts the periodic work of a server. */
record BackgroundWork(
    ServerConfig config, DataDir dataDir, FileParts files, Ticker ticker, Closing closing) {
  static final long MEMBER_ROUND_MS = 1_000;
  private static final long LEASE_ROUND_MS = 500;
  private static final long ALERT_ROUND_MS = 400;
  private static final long OUTPUT_ROUND_MS = 150;
  private static final long INDEX_ROUND_MS = 1_000;
  private static final long TICK_MS = 50;
  private static final long IDLE_TICK_MS = 200;

  /** Ticks less often while the log stands still. Timers that are due are on time all the same. */
  private static final class Ticks {
    private static final int UNTIL_IDLE = 20;

    private final Node node;
    private long index;
    private long unchanged;

    Ticks(Node node) {
      this.node = node;
    }

    long next() {
      node.tick();
      unchanged = node.index() == index ? unchanged + 1 : 0;
      index = node.index();
      return node.idleMs(unchanged < UNTIL_IDLE ? TICK_MS : Ticker.aligned(IDLE_TICK_MS));
    }
  }

  void watch(Cluster cluster, Node node, StateApplier loop, Group group, Metrics metrics) {
    ClusterWatch watch = new ClusterWatch(cluster, node, config.cluster().lease());
    loop.onWorkerLost(watch::workerLost);
    ticker.every(MEMBER_ROUND_MS, watch::round);
    RunMetrics runs = new RunMetrics();
    loop.onAppliedAsLeader(runs::applied);
    metrics.add(runs::collect);
    metrics.add(scrape -> new ClusterMetrics(watch, group, FsyncMetrics.fsyncs()).collect(scrape));
    metrics.add(new DiskMetrics(dataDir.root())::collect);
    metrics.addLast(new StateMetrics(node::read, System::currentTimeMillis)::collect);
  }

  /** Each may wait for another member, so each has a thread of its own. */
  void membership(
      Cluster cluster, ClusterOutput outputs, StateCheck states, Consumer<Throwable> stop) {
    Ticker membership = new Ticker("signalbox-member");
    Ticker lease = new Ticker("signalbox-lease");
    closing.add("membership", membership);
    closing.add("lease", lease);
    membership.every(MEMBER_ROUND_MS, cluster.membership()::round);
    membership.every(MEMBER_ROUND_MS, cluster.handOver()::check);
    membership.every(MEMBER_ROUND_MS, states::compare);
    membership.every(MEMBER_ROUND_MS, cluster.upgrades()::round);
    MembershipCheck check = new MembershipCheck(cluster, dataDir, System.currentTimeMillis());
    membership.every(MEMBER_ROUND_MS, () -> check.problem().ifPresent(stop));
    lease.every(LEASE_ROUND_MS, cluster::keepWorking);
    ticker.again(
        () -> outputs.lookAgain() ? OUTPUT_ROUND_MS : Ticker.aligned(IDLE_TICK_MS),
        OUTPUT_ROUND_MS);
  }

  void timers(Node node, HistoryArchive archive, ClusterOutput outputs) throws IOException {
    ticker.again(new Ticks(node)::next, TICK_MS);
    History.Dropping dropping = runs -> outputs.delete(runs, node.oldestLive());
    Path seen = dataDir.root().resolve("clock");
    Retention retention =
        new Retention(
            seen,
            config.retention(),
            before -> archive.expire(before, dropping),
            files.upkeep()::expire);
    closing.add("retention", retention);
    retention.begin();
    Ticker indexing = new Ticker("signalbox-history-index");
    closing.add("history index", indexing);
    indexing.again(() -> archive.indexNext() ? 0 : INDEX_ROUND_MS, INDEX_ROUND_MS);
  }

  void sendAlerts(Receivers receivers, Node node, Listeners listeners, Executor blocking) {
    AlertSender alerts =
        new AlertSender(receivers, new AlertReplica(node), blocking, System::nanoTime);
    ticker.every(ALERT_ROUND_MS, alerts::round);
    listeners.metrics().add(scrape -> AlertMetrics.collect(alerts.counts(), scrape));
  }

  void fetchEarlier(EarlierRuns runs) {
    Ticker fetching = new Ticker("signalbox-earlier-runs");
    closing.add("earlier runs", fetching);
    fetching.again(runs::fetch, MEMBER_ROUND_MS);
    closing.add("blobs", files);
    files.beginFetching(MEMBER_ROUND_MS);
  }
}
