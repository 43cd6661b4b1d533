package dev.signalbox.bench;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.jobservice.JobServiceRequest;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.armada.scripted.Events;
import dev.signalbox.armada.scripted.ScriptedArmada;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Measures ingesting, querying and reloading a million live Armada jobs in a thousand job sets. */
final class ArmadaStates {
  private static final int SETS = 1_000;
  private static final int JOBS = 1_000_000;
  private static final int CALLERS = 64;
  private static final double SECONDS = 6;
  private static final int EVENTS_TIMED = 500;

  private ArmadaStates() {}

  static List<Figure> all() throws Exception {
    List<Figure> figures = new ArrayList<>();
    double empty = Polls.emptyCalls();
    Path dataDir = BenchServer.newDataDir();
    try (ScriptedArmada armada = ScriptedArmada.start()) {
      for (int i = 0; i < JOBS; i++) {
        armada.say("bench", set(i), Events.running(job(i)));
      }
      BenchServer first = start(dataDir, armada);
      figures.addAll(absorb(first));
      figures.addAll(polls(first, empty));
      figures.add(visible(first, armada));
      first.stop();
      long beganNs = System.nanoTime();
      try (BenchServer second = start(dataDir, armada)) {
        awaitJobs(second);
        double seconds = (System.nanoTime() - beganNs) / 1e9;
        figures.add(figure("armada_restart", seconds, "s", "<= 10 s", seconds <= 10));
      }
    }
    return figures;
  }

  private static BenchServer start(Path dataDir, ScriptedArmada armada) throws Exception {
    return BenchServer.start(dataDir, "--armada.target", armada.address());
  }

  private static List<Figure> absorb(BenchServer server) throws Exception {
    double before = Memory.heapBytes(server.pid());
    long beganNs = System.nanoTime();
    subscribe(server);
    awaitJobs(server);
    double rate = JOBS / ((System.nanoTime() - beganNs) / 1e9);
    double bytes = (settledHeap(server) - before) / JOBS;
    return List.of(
        figure("armada_events", rate, "events/s", ">= 10,000/s", rate >= 10_000),
        figure("armada_memory", bytes, "bytes/job", "<= 150", bytes <= 150));
  }

  /** Waits until the heap stops shrinking, so that pending writes do not count as job memory. */
  private static double settledHeap(BenchServer server) throws Exception {
    double last = Double.MAX_VALUE;
    double now = Memory.heapBytes(server.pid());
    while (now < 0.98 * last) {
      Thread.sleep(5_000);
      last = now;
      now = Memory.heapBytes(server.pid());
    }
    return now;
  }

  private static Figure figure(String name, double value, String unit, String aim, boolean met) {
    return new Figure(name, value, unit, 0, "", aim, met);
  }

  private static String set(int job) {
    return "set" + job % SETS;
  }

  /** A job id in Armada's format. */
  private static String job(int i) {
    return "01hqz3v5t8k9m2n4p6" + "%08d".formatted(i);
  }

  private static void subscribe(BenchServer server) {
    ArmadaJobsRequest.Builder request = ArmadaJobsRequest.newBuilder();
    for (int i = 0; i < SETS; i++) {
      request.addQueries(
          ArmadaJobsQuery.newBuilder().setQueue("bench").setJobSet(set(i)).addIds(job(i)));
    }
    ArmadaGrpc.newBlockingStub(server.channel()).getJobs(request.build());
  }

  private static void awaitJobs(BenchServer server) throws InterruptedException {
    ListArmadaJobSetsRequest list = ListArmadaJobSetsRequest.getDefaultInstance();
    while (ArmadaGrpc.newBlockingStub(server.channel()).listJobSets(list).getFigures().getJobs()
        < JOBS) {
      Thread.sleep(20);
    }
  }

  private static List<Figure> polls(BenchServer server, double empty) throws Exception {
    JobServiceGrpc.JobServiceFutureStub old = JobServiceGrpc.newFutureStub(server.channel());
    JobServiceRequest oldRequest =
        JobServiceRequest.newBuilder()
            .setQueue("bench")
            .setJobSetId(set(7))
            .setJobId(job(7))
            .build();
    JobsGrpc.JobsFutureStub today = JobsGrpc.newFutureStub(server.channel());
    JobStatusRequest request = JobStatusRequest.newBuilder().addJobIds(job(7)).build();
    Load.callsPerSecond(CALLERS, SECONDS, () -> old.getJobStatus(oldRequest));
    double oldPolls = Load.callsPerSecond(CALLERS, SECONDS, () -> old.getJobStatus(oldRequest));
    Load.callsPerSecond(CALLERS, SECONDS, () -> today.getJobStatus(request));
    double polls = Load.callsPerSecond(CALLERS, SECONDS, () -> today.getJobStatus(request));
    return List.of(polls("armada_polls_old", oldPolls, empty), polls("armada_polls", polls, empty));
  }

  private static Figure polls(String name, double polls, double empty) {
    return new Figure(
        name,
        polls,
        "calls/s",
        empty,
        "an empty unary method, same stack",
        ">= 70 %",
        polls >= 0.7 * empty);
  }

  /** The p99 latency from an Armada event to the first response that reflects it. */
  private static Figure visible(BenchServer server, ScriptedArmada armada) {
    JobsGrpc.JobsBlockingStub stub = JobsGrpc.newBlockingStub(server.channel());
    double[] took = new double[EVENTS_TIMED];
    for (int i = 0; i < EVENTS_TIMED; i++) {
      JobStatusRequest request = JobStatusRequest.newBuilder().addJobIds(job(i)).build();
      long saidNs = System.nanoTime();
      armada.say("bench", set(i), Events.succeeded(job(i)));
      while (stub.getJobStatus(request).getJobStatesOrThrow(job(i)) != JobState.SUCCEEDED) {
        Thread.onSpinWait();
      }
      took[i] = (System.nanoTime() - saidNs) / 1e6;
    }
    Arrays.sort(took);
    double ms = took[EVENTS_TIMED * 99 / 100];
    return figure("armada_visible", ms, "ms", "<= 50", ms <= 50);
  }
}
