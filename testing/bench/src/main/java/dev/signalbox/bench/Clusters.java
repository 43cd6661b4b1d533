package dev.signalbox.bench;

import dev.signalbox.api.v1.GetServerInfoRequest;
import java.util.Arrays;
import java.util.List;

/** Compares a three-server cluster with a single server. All processes run on this machine. */
final class Clusters {
  private static final int KILLS = Integer.getInteger("signalbox.kills", 20);
  private static final int STARTS = 5;

  /** Just below the limit of a million live runs, leaving room for one that blocks the queue. */
  private static final int LIVE_RUNS = 999_500;

  private Clusters() {}

  /** Times the first submission after the leader is killed, and a restart of all servers. */
  static List<Figure> failover() throws Exception {
    try (BenchCluster cluster = BenchCluster.start("--queues.parked.concurrency", "1")) {
      double[] ms = new double[KILLS];
      for (int i = 0; i < KILLS; i++) {
        ms[i] = cluster.failoverMs(BenchServer.command("parked", "true"));
      }
      Arrays.sort(ms);
      double cold = Double.MAX_VALUE;
      for (int i = 0; i < STARTS; i++) {
        cold = Math.min(cold, cluster.coldStartMs());
      }
      return List.of(
          atMost("cluster_failover_p50", ms[KILLS / 2], 1_000),
          atMost("cluster_failover_max", ms[KILLS - 1], 2_000),
          atMost("cluster_cold_start", cold, 3_000));
    }
  }

  /** Measures the cost of a million queued runs for each server. */
  static List<Figure> liveRuns() throws Exception {
    try (BenchCluster cluster =
        BenchCluster.startWith("-Xmx4g", "--queues.parked.concurrency", "1")) {
      BenchServer server = cluster.leader();
      server.park("parked");
      long live = 0;
      while (live < LIVE_RUNS) {
        // Submissions may be rejected during a leader change, so recount and submit more until the
        // target is reached.
        Memory.fill(server, (int) Math.max(500, LIVE_RUNS - live));
        live =
            cluster
                .leader()
                .blocking()
                .getServerInfo(GetServerInfoRequest.getDefaultInstance())
                .getLiveRuns();
      }
      double mb = Memory.residentBytes(server.pid()) / 1e6;
      return List.of(
          new Figure("cluster_live_memory", mb, "MB", 0, "resident", "<= 2000 MB", mb <= 2_000),
          atMost("cluster_live_restart", cluster.followerRestartMs(live), 10_000));
    }
  }

  private static Figure atMost(String name, double ms, int aimMs) {
    return new Figure(name, ms, "ms", 0, "none", "<= " + aimMs + " ms", ms <= aimMs);
  }

  /** Measures submissions and runs that are sent to the leader. */
  static List<Figure> runs() throws Exception {
    double alone;
    try (BenchServer server = Submissions.parked()) {
      alone = Submissions.singleRate(server);
    }
    try (BenchCluster cluster = BenchCluster.start("--queues.parked.concurrency", "1")) {
      BenchServer leader = cluster.leader();
      leader.park("parked");
      double submissions = Submissions.singleRate(leader);
      double trues = Runs.warmRate(leader);
      double startMs = Runs.warmStartMs(leader);
      return List.of(
          new Figure(
              "cluster_submit",
              submissions,
              "runs/s",
              alone,
              "one server's",
              ">= 60 %",
              submissions >= 0.6 * alone),
          new Figure("cluster_runs_true", trues, "runs/s", 0, "none", ">= 500", trues >= 500),
          atMost("cluster_submit_to_start_p50", startMs, 8));
    }
  }
}
