package dev.signalbox.bench;

import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.GraphRequest;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.LineageRequest;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListUpcomingRequest;
import dev.signalbox.api.v1.RepairRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.TriggerRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Compares three servers that are five years old with new ones, and with month-old ones. */
final class ClusterAge {
  private static final int MONTH = 30;
  private static final int WARM_UP_ROUNDS = 8;
  private static final int ROUNDS = 40;
  private static final int RUNS_PER_ROUND = 25;
  private static final Rounds READ_ROUNDS = new Rounds(20, 31);

  private static final List<Consumer<BenchServer>> HEAVY_READS =
      List.of(
          server -> page(server, "bills"),
          server -> plan(server, "bills"),
          server -> page(server, "raw"),
          server -> plan(server, "raw"),
          server ->
              datasets(server).getTrigger(TriggerRequest.newBuilder().setJob("total").build()),
          server -> datasets(server).getGraph(GraphRequest.getDefaultInstance()),
          server -> jobs(server).list(ListJobsRequest.newBuilder().setWaiting(true).build()),
          server ->
              jobs(server).listUpcoming(ListUpcomingRequest.newBuilder().setHours(24).build()));

  /** One cluster's times from submission to start, while a client repeats the reads. */
  private static final class Latencies {
    private final List<Double> ms = new ArrayList<>();
    private final BenchCluster cluster;
    private final List<Consumer<BenchServer>> reads;
    private int nextRead;

    Latencies(BenchCluster cluster, List<Consumer<BenchServer>> reads) {
      this.cluster = cluster;
      this.reads = reads;
    }

    /** Reads and submissions go to the leader, where a read could delay a write. */
    void round(StartSignals signals) throws Exception {
      BenchServer leader = cluster.leader();
      RunRequest run = BenchServer.command("default", signals.command().toArray(String[]::new));
      var ended = new AtomicBoolean();
      var reader = new FutureTask<Void>(() -> read(leader, ended), null);
      Thread.ofPlatform().daemon().start(reader);
      for (int i = 0; i < RUNS_PER_ROUND; i++) {
        long beganNs = System.nanoTime();
        String token = leader.blocking().run(run).getToken();
        ms.add((signals.await(1) - beganNs) / 1e6);
        leader.fetchAll(token);
      }
      ended.set(true);
      reader.get();
    }

    private void read(BenchServer leader, AtomicBoolean ended) {
      while (!reads.isEmpty() && !ended.get()) {
        reads.get(nextRead++ % reads.size()).accept(leader);
      }
    }

    double percentileMs(int percent) {
      return ms.stream().sorted().toList().get(ms.size() * percent / 100);
    }
  }

  private ClusterAge() {}

  static List<Figure> all() throws Exception {
    try (BenchCluster old = start(OldCluster.FIVE_YEARS);
        BenchCluster month = start(MONTH);
        BenchCluster empty = start(0)) {
      List<Figure> figures = new ArrayList<>(starts(old, month, empty));
      List<BenchServer> leaders = List.of(old.leader(), month.leader());
      for (String dataset : List.of("bills", "raw")) {
        figures.add(read("age_page_" + dataset, leaders, server -> page(server, dataset)));
        figures.add(read("age_repair_" + dataset, leaders, server -> plan(server, dataset)));
        String from =
            Instant.now().minus(Duration.ofDays(MONTH)).truncatedTo(ChronoUnit.DAYS).toString();
        figures.add(
            read("age_repair_month_" + dataset, leaders, server -> plan(server, dataset, from)));
      }
      return figures;
    }
  }

  /** The servers skip their own warm-up, because a loaded machine would end it in only some. */
  private static BenchCluster start(int days) throws Exception {
    Path dataDir = BenchServer.newDataDir();
    if (days > 0) {
      new OldCluster(1, days, Instant.now()).write(dataDir);
    }
    Build build = Build.current().with("SIGNALBOX_WARM_UP", "off");
    return BenchCluster.startOn(dataDir, build, "--retention", "2000d");
  }

  private static List<Figure> starts(BenchCluster old, BenchCluster month, BenchCluster empty)
      throws Exception {
    var loaded = new Latencies(old, HEAVY_READS);
    var young = new Latencies(month, HEAVY_READS);
    var idle = new Latencies(empty, List.of());
    List<Latencies> all = List.of(loaded, young, idle);
    try (var signals = new StartSignals()) {
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        if (round == 0) {
          all.forEach(each -> each.ms.clear());
        }
        for (int turn = 0; turn < all.size(); turn++) {
          all.get(Math.floorMod(round + turn, all.size())).round(signals);
        }
      }
    }
    String withoutReads = "a new cluster without reads";
    String withReads = "a month-old cluster with the same reads";
    double p50 = loaded.percentileMs(50);
    double p99 = loaded.percentileMs(99);
    return List.of(
        figure("age_start_p50", p50, idle.percentileMs(50), withoutReads, 1.5),
        figure("age_start_p99", p99, idle.percentileMs(99), withoutReads, 3),
        figure("age_start_same_reads_p50", p50, young.percentileMs(50), withReads, 1.5),
        figure("age_start_same_reads_p99", p99, young.percentileMs(99), withReads, 3));
  }

  private static Figure read(String name, List<BenchServer> leaders, Consumer<BenchServer> read)
      throws Exception {
    double[] ms =
        READ_ROUNDS.medians(
            leaders,
            leader -> {
              long beganNs = System.nanoTime();
              read.accept(leader);
              return (System.nanoTime() - beganNs) / 1e6;
            });
    return figure(name, ms[0], ms[1], "a month-old cluster", 3);
  }

  private static Figure figure(
      String name, double ms, double baselineMs, String baseline, double ratioMax) {
    return new Figure(
        name, ms, "ms", baselineMs, baseline, "<= " + ratioMax + "x", ms <= ratioMax * baselineMs);
  }

  /** The two calls that the web UI makes, one after the other. */
  private static void page(BenchServer server, String dataset) {
    var lineage = LineageRequest.newBuilder().setName(dataset).setKind("dataset").setView("auto");
    var _ = datasets(server).get(GetDatasetRequest.newBuilder().setDataset(dataset).build());
    var _ = datasets(server).getLineage(lineage.build());
  }

  private static void plan(BenchServer server, String dataset) {
    plan(server, dataset, "");
  }

  private static void plan(BenchServer server, String dataset, String from) {
    var request = RepairRequest.newBuilder().setName(dataset).setFrom(from).setDryRun(true);
    if (datasets(server).repair(request.build()).getStepsCount() == 0) {
      throw new IllegalStateException(dataset + " needs no repair");
    }
  }

  private static DatasetServiceGrpc.DatasetServiceBlockingStub datasets(BenchServer server) {
    return DatasetServiceGrpc.newBlockingStub(server.channel());
  }

  private static JobServiceGrpc.JobServiceBlockingStub jobs(BenchServer server) {
    return JobServiceGrpc.newBlockingStub(server.channel());
  }
}
