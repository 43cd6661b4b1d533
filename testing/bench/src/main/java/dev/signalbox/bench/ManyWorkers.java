package dev.signalbox.bench;

import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.worker.posix.BootClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures the cost of many workers for a three-server cluster. The baseline has the same running
 * tasks and load on ten workers. Leases cost CPU per second rather than per run, so the load has a
 * fixed rate.
 */
final class ManyWorkers {
  private static final int MANY = Integer.getInteger("signalbox.workers", 1_000);
  private static final int FEW = 10;
  private static final int RUNNING = Integer.getInteger("signalbox.runningTasks", 100_000);
  private static final int RUNS_PER_SECOND = Integer.getInteger("signalbox.runsPerSecond", 200);
  private static final int SECONDS = Integer.getInteger("signalbox.loadSeconds", 30);
  private static final int BATCH = 500;
  private static final int TRIES_MAX = 30;
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final String BASELINE = FEW + " workers";

  private record Result(
      double runCpuMs,
      double idlePercent,
      double heapMb,
      double failoverMs,
      long lostLeases,
      long lostAttempts) {}

  private final BenchCluster cluster;
  private final Fleet fleet;
  private long requests;

  private ManyWorkers(BenchCluster cluster, Fleet fleet) {
    this.cluster = cluster;
    this.fleet = fleet;
  }

  static List<Figure> all() throws Exception {
    Result few = measure(FEW);
    Result many = measure(MANY);
    return List.of(
        compared("workers_run_cpu", many.runCpuMs(), "ms/run", few.runCpuMs())
            .withAim("<= 1.5x", many.runCpuMs() <= 1.5 * few.runCpuMs()),
        compared("workers_idle_cpu", many.idlePercent(), "%/server", few.idlePercent()),
        compared("workers_heap", many.heapMb(), "MB", few.heapMb()),
        compared("workers_failover", many.failoverMs(), "ms", few.failoverMs()),
        zero("workers_lost_leases", many.lostLeases() + few.lostLeases(), "leases"),
        zero("workers_lost_attempts", many.lostAttempts() + few.lostAttempts(), "attempts"));
  }

  private static Figure compared(String name, double value, String unit, double baseline) {
    return new Figure(name, value, unit, baseline, BASELINE, "none", true);
  }

  private static Figure zero(String name, long count, String unit) {
    return new Figure(name, (double) count, unit, 0, "none", "0", count == 0);
  }

  private static Result measure(int workers) throws Exception {
    String[] settings = {
      "--worker.slots",
      "0",
      "--queues.default.concurrency",
      "1000000",
      "--lease",
      LEASE.toSeconds() + "s"
    };
    // Add 10% spare slots for the short runs that the benchmark submits.
    int slots = Math.ceilDiv(RUNNING + RUNNING / 10, workers) + 1;
    try (BenchCluster cluster = BenchCluster.start(settings);
        Fleet fleet =
            new Fleet(
                cluster.servers().stream().map(BenchServer::address).toList(), workers, slots)) {
      return new ManyWorkers(cluster, fleet).measure();
    }
  }

  private Result measure() throws Exception {
    fleet.awaitLeasesBeyond(BootClock.nanos());
    startLongTasks();
    List<ProcessHandle> servers =
        cluster.servers().stream().flatMap(each -> ProcessHandle.of(each.pid()).stream()).toList();
    load();
    double beforeMs = Cpu.usedMs(servers);
    load();
    double runCpuMs = (Cpu.usedMs(servers) - beforeMs) / (RUNS_PER_SECOND * SECONDS);
    Thread.sleep(Duration.ofSeconds(SECONDS / 3));
    double idle = Cpu.percentDuring(Duration.ofSeconds(1 + SECONDS / 3), servers) / servers.size();
    double heapMb = Memory.heapBytes(servers.getLast().pid()) / 1e6;

    BenchServer leader = cluster.leader();
    leader.kill();
    long killedNs = BootClock.nanos();
    // Wait until every worker has renewed its lease with the new leader. A lease that expires more
    // than one lease period after the kill must have been requested after it.
    fleet.awaitLeasesBeyond(killedNs + LEASE.toNanos());
    double failoverMs = (BootClock.nanos() - killedNs) / 1e6;
    BenchServer survivor =
        cluster.servers().stream().filter(each -> !each.equals(leader)).findFirst().orElseThrow();
    // The long tasks never finish, so a run that has ended was lost in the failover. Count these on
    // the server too, because their workers may not have been notified.
    long ended = RUNNING - liveRuns(survivor);
    SimulatedWorker.Counts counts = fleet.counts();
    long lostAttempts = Math.max(ended, counts.lostAttempts().sum());
    return new Result(runCpuMs, idle, heapMb, failoverMs, counts.lostLeases().sum(), lostAttempts);
  }

  private static long liveRuns(BenchServer server) {
    return server.blocking().getServerInfo(GetServerInfoRequest.getDefaultInstance()).getLiveRuns();
  }

  private void startLongTasks() throws InterruptedException {
    for (int submitted = 0; submitted < RUNNING; submitted += BATCH) {
      int count = Math.min(BATCH, RUNNING - submitted);
      submit(Stream.generate(() -> request("sleep", "infinity")).limit(count).toList());
      int previous = submitted;
      Fleet.await("the long tasks", () -> fleet.counts().started().sum() >= previous);
    }
    Fleet.await("the long tasks", () -> fleet.counts().started().sum() >= RUNNING);
  }

  /** Each request has an id, so that it can be repeated after an election on a busy machine. */
  private RunRequest request(String... argv) {
    return BenchServer.command("default", argv).toBuilder().setRequestId("b" + requests++).build();
  }

  private void submit(List<RunRequest> batch) throws InterruptedException {
    RunManyRequest request = RunManyRequest.newBuilder().addAllRequests(batch).build();
    for (int tries = 1; ; tries++) {
      var items = cluster.leader().blocking().runMany(request).getItemsList();
      var rejected = items.stream().filter(item -> !item.hasJob()).findFirst();
      if (rejected.isEmpty()) {
        return;
      }
      if (tries == TRIES_MAX) {
        throw new IllegalStateException("a submission was rejected: " + rejected.get());
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  /** Submits single short runs to all servers in turn, and waits until they have ended. */
  private void load() throws InterruptedException {
    List<BenchServer> servers = cluster.servers();
    int runs = RUNS_PER_SECOND * SECONDS;
    long target = fleet.counts().ended().sum() + runs;
    Map<RunRequest, Future<?>> submissions = new LinkedHashMap<>();
    long beganNs = System.nanoTime();
    for (int i = 0; i < runs; i++) {
      long dueNs = beganNs + i * 1_000_000_000L / RUNS_PER_SECOND;
      TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
      RunRequest request = request("true");
      submissions.put(request, servers.get(i % servers.size()).async().run(request));
    }
    for (var submission : submissions.entrySet()) {
      try {
        submission.getValue().get();
      } catch (ExecutionException e) {
        submit(List.of(submission.getKey()));
      }
    }
    Fleet.await("the short runs", () -> fleet.counts().ended().sum() >= target);
  }
}
