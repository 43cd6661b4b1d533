package dev.signalbox.bench;

import com.google.common.util.concurrent.Futures;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.RunRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Three servers of this build beside three of the release in {@code SIGNALBOX_BENCH_RELEASE}. The
 * two clusters take turns, so that a noisy machine slows both.
 */
final class PreviousRelease {
  private static final int CALLERS = 64;
  private static final int WARM_UP_ROUNDS = 2;
  private static final int ROUNDS = 5;
  private static final int KILLS = Integer.getInteger("signalbox.kills", 21);
  private static final double SECONDS = 2;
  private static final int RUNS = 1_000;
  private static final RunRequest PARKED = BenchServer.command("parked", "true");

  private interface Measure {
    double on(BenchCluster cluster) throws Exception;
  }

  private final BenchCluster current;
  private final BenchCluster release;

  private PreviousRelease(BenchCluster current, BenchCluster release) {
    this.current = current;
    this.release = release;
  }

  static List<Figure> compare() throws Exception {
    String checkout = System.getenv("SIGNALBOX_BENCH_RELEASE");
    if (checkout == null) {
      System.err.println(
          "release: skipped; set SIGNALBOX_BENCH_RELEASE=$(./dev release-build VERSION)");
      return List.of();
    }
    try (BenchCluster current = start(BenchServer.root());
        BenchCluster release = start(Path.of(checkout))) {
      return new PreviousRelease(current, release).figures();
    }
  }

  private static BenchCluster start(Path checkout) throws Exception {
    var cluster = BenchCluster.startFrom(checkout, "", "--queues.parked.concurrency", "1");
    cluster.leader().park("parked");
    return cluster;
  }

  private static void awaitWarmUp(BenchCluster cluster) throws InterruptedException {
    for (BenchServer server : cluster.servers()) {
      server.afterWarmUp();
    }
  }

  private List<Figure> figures() throws Exception {
    List<Figure> figures = new ArrayList<>();
    // First, because each killed server replays its whole log.
    double[] ms = medians(0, KILLS, cluster -> cluster.failoverMs(PARKED));
    awaitWarmUp(current);
    awaitWarmUp(release);
    figures.add(
        new Figure(
            "release_failover", ms[0], "ms", ms[1], "the release", "no slower", ms[0] <= ms[1]));
    figures.add(rate("release_polls", "calls/s", cluster -> polls(cluster.servers(), CALLERS)));
    figures.add(
        rate(
            "release_polls_leader",
            "calls/s",
            cluster -> polls(List.of(cluster.leader()), CALLERS)));
    figures.add(
        rate("release_polls_serial", "calls/s", cluster -> polls(List.of(cluster.leader()), 1))
            .withAim("none", true));
    figures.add(rate("release_runs", "runs/s", cluster -> Runs.endToEnd(cluster.leader(), RUNS)));
    figures.add(rate("release_runs_single", "runs/s", PreviousRelease::singleRuns));
    return figures;
  }

  private Figure rate(String name, String unit, Measure measure) throws Exception {
    double[] rates = medians(WARM_UP_ROUNDS, ROUNDS, measure);
    return new Figure(
        name, rates[0], unit, rates[1], "the release", ">= 80 %", rates[0] >= 0.8 * rates[1]);
  }

  /** The median of this build, and that of the release. The order within a round alternates. */
  private double[] medians(int warmUpRounds, int rounds, Measure measure) throws Exception {
    double[][] values = new double[2][rounds];
    for (int round = -warmUpRounds; round < rounds; round++) {
      for (int turn = 0; turn < 2; turn++) {
        int which = Math.floorMod(round + turn, 2);
        values[which][Math.max(0, round)] = measure.on(which == 0 ? current : release);
      }
    }
    return Arrays.stream(values)
        .mapToDouble(each -> Arrays.stream(each).sorted().toArray()[rounds / 2])
        .toArray();
  }

  /** Each caller's polls go to the servers in turn, as behind a load balancer. */
  private static double polls(List<BenchServer> servers, int callers) throws Exception {
    String token = servers.getFirst().blocking().run(PARKED).getToken();
    GetRequest request = GetRequest.newBuilder().setRun(token).build();
    AtomicInteger next = new AtomicInteger();
    return Load.callsPerSecond(
        callers,
        SECONDS,
        () -> servers.get(next.getAndIncrement() % servers.size()).async().status(request));
  }

  /** Eight callers submit one run at a time through all servers, and fetch each to its end. */
  private static double singleRuns(BenchCluster cluster) throws Exception {
    List<BenchServer> servers = cluster.servers();
    AtomicInteger next = new AtomicInteger();
    RunRequest request = BenchServer.command("default", "true");
    return Load.callsPerSecond(
        8,
        SECONDS,
        () -> {
          BenchServer server = servers.get(next.getAndIncrement() % servers.size());
          return Futures.submit(
              () -> server.fetchAll(server.blocking().run(request).getToken()),
              Thread::startVirtualThread);
        });
  }
}
