package dev.signalbox.bench;

import com.google.common.util.concurrent.Futures;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.bench.Comparison.Better;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compares three servers of this build with three of {@link Build#release a release}: first
 * unsecured through gRPC, then secured through REST. In each pair, this build comes first.
 */
final class PreviousRelease {
  private static final int CALLERS = 64;
  private static final Rounds ROUNDS = Main.SHORT ? new Rounds(0, 1) : new Rounds(2, 5);
  private static final int KILLS = Integer.getInteger("signalbox.kills", Main.SHORT ? 1 : 21);
  private static final double SECONDS = Main.SHORT ? 0.2 : 2;
  private static final int RUNS = Main.SHORT ? 500 : 1_000;
  private static final int SECURED_RUNS = Main.SHORT ? 20 : 500;
  private static final int CALLS_PER_SERVER = Main.SHORT ? 5 : 300;
  private static final RunRequest PARKED = BenchServer.command("parked", "true");

  private final List<Comparison> comparisons = new ArrayList<>();

  private PreviousRelease() {}

  static List<Figure> compare() throws Exception {
    Build current = Build.current().withoutCaches();
    Build release = Build.release().withoutCaches();
    PreviousRelease bench = new PreviousRelease();
    if (!Boolean.getBoolean("signalbox.securedOnly")) {
      try (BenchCluster ours = start(current);
          BenchCluster theirs = start(release)) {
        bench.unsecured(List.of(ours, theirs));
      }
    }
    try (StartSignals signals = new StartSignals();
        SignalboxScheduler ours = SignalboxScheduler.start(current, 3, signals.command());
        SignalboxScheduler theirs = SignalboxScheduler.start(release, 3, signals.command())) {
      bench.secured(List.of(ours, theirs), signals);
    }
    return Comparison.figures(bench.comparisons);
  }

  private static BenchCluster start(Build build) throws Exception {
    var cluster = BenchCluster.startFrom(build, "--queues.parked.concurrency", "1");
    cluster.leader().park("parked");
    return cluster;
  }

  private static void awaitWarmUp(List<BenchServer> servers)
      throws IOException, InterruptedException {
    for (BenchServer server : servers) {
      server.afterWarmUp();
    }
  }

  private void unsecured(List<BenchCluster> both) throws Exception {
    // Measure failover while the log is short, because each killed server replays all of it.
    time("release_failover", new Rounds(0, KILLS).medians(both, each -> each.failoverMs(PARKED)));
    for (BenchCluster cluster : both) {
      awaitWarmUp(cluster.servers());
    }
    rate("release_polls", "calls/s", both, each -> polls(each.servers(), CALLERS));
    rate("release_polls_leader", "calls/s", both, each -> polls(List.of(each.leader()), CALLERS));
    rate("release_polls_serial", "calls/s", both, each -> polls(List.of(each.leader()), 1));
    rate("release_runs", "runs/s", both, each -> Runs.endToEnd(each.leader(), RUNS));
    rate("release_runs_single", "runs/s", both, PreviousRelease::singleRuns);
  }

  private void secured(List<SignalboxScheduler> both, StartSignals signals) throws Exception {
    List<List<HttpConnection.Endpoint>> admins = new ArrayList<>();
    for (SignalboxScheduler cluster : both) {
      awaitWarmUp(cluster.servers());
      admins.add(cluster.adminEndpoints());
    }
    rate(
        "release_secured_runs",
        "runs/s",
        both,
        each -> new RestLoad(each, signals).runsPerSecond(SECURED_RUNS));
    Call write = connection -> connection.post("/v1/variables", "{\"name\":\"k\",\"value\":\"v\"}");
    Call read = connection -> connection.get("/v1/variables");
    time("release_secured_write", ROUNDS.medians(admins, each -> callMs(each, write)));
    time("release_secured_read", ROUNDS.medians(admins, each -> callMs(each, read)));
  }

  private <T> void rate(String name, String unit, List<T> both, Rounds.Measure<T> measure)
      throws Exception {
    double[] rates = ROUNDS.medians(both, measure);
    comparisons.add(new Comparison(name, unit, Better.HIGHER, rates[0], rates[1]));
  }

  private void time(String name, double[] ms) {
    comparisons.add(new Comparison(name, "ms", Better.LOWER, ms[0], ms[1]));
  }

  private interface Call {
    void on(HttpConnection connection) throws IOException;
  }

  /** The mean of the servers' median times, so that it does not matter which one is the leader. */
  private static double callMs(List<HttpConnection.Endpoint> servers, Call call)
      throws IOException {
    double sum = 0;
    for (HttpConnection.Endpoint server : servers) {
      double[] ms = new double[CALLS_PER_SERVER];
      try (HttpConnection connection = new HttpConnection(server)) {
        for (int i = 0; i < ms.length; i++) {
          long beganNs = System.nanoTime();
          call.on(connection);
          ms[i] = (System.nanoTime() - beganNs) / 1e6;
        }
      }
      sum += LogTails.median(ms);
    }
    return sum / servers.size();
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
