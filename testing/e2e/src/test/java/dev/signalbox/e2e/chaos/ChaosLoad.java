package dev.signalbox.e2e.chaos;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Clients that submit runs, repeat their submissions, and follow the runs to their ends. */
final class ChaosLoad implements AutoCloseable {
  private static final String SCHEDULE = ChaosJob.SCHEDULED.jobName(0);

  /** An acknowledged submission, and all that its client read of the run. */
  record Followed(RunRequest request, Job job, List<Response> responses, JobStatus.Code end) {}

  private final ChaosClient client;
  private final ChaosWitness witness;
  private final ChaosReport report;
  private final ChaosDatasets datasets;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger numbers = new AtomicInteger();
  private final List<Followed> followed = new CopyOnWriteArrayList<>();
  private volatile boolean stopping;

  ChaosLoad(ChaosClient client, ChaosWitness witness, ChaosReport report, ChaosDatasets datasets) {
    this.datasets = datasets;
    this.client = client;
    this.witness = witness;
    this.report = report;
  }

  void start() throws InterruptedException {
    RunRequest schedule = Client.document(ChaosJob.SCHEDULED.document(SCHEDULE, witness));
    var apply = ApplyJobsRequest.newBuilder().addDocuments(schedule.getDocument()).build();
    client.call(api -> JobServiceGrpc.newBlockingStub(api.getChannel()).apply(apply));
    datasets.registerConsumers();
    threads.execute(() -> datasets.updateUntil(() -> stopping));
    for (ChaosJob job : ChaosJob.values()) {
      for (int i = 0; i < job.clients(); i++) {
        threads.execute(() -> submitUntilStopped(job));
      }
    }
  }

  private void submitUntilStopped(ChaosJob kind) {
    String name = "";
    try {
      while (!stopping) {
        name = kind.jobName(numbers.incrementAndGet());
        RunRequest request =
            Client.document(datasets.withProducers(kind.document(name, witness))).toBuilder()
                .setRequestId(name)
                .build();
        Job job = client.call(api -> api.run(request));
        report.add("submissions acknowledged");
        repeat(request, job);
        Followed run = follow(request, job);
        followed.add(run);
        report.add(Chaos.FOLLOWED);
        getAgain(run);
        Followed earlier = followed.get(Chaos.CLIENT_RANDOM.nextInt(followed.size()));
        repeat(earlier.request(), earlier.job());
        getAgain(earlier);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      boolean lost = Status.fromThrowable(e).getCode() == Status.Code.NOT_FOUND;
      report.violation(lost ? "I1" : "error", "the client of %s got %s", name, e);
    }
  }

  /** Sends an acknowledged request again, and then another body with its request id. */
  private void repeat(RunRequest request, Job job) throws InterruptedException {
    String id = request.getRequestId();
    Job again = client.call(api -> api.run(request));
    report.add("submissions repeated");
    if (!again.getId().equals(job.getId())) {
      report.violation("I2", "request %s gave %s, and then %s", id, job.getId(), again.getId());
    }
    try {
      Job other = client.call(api -> api.run(request.toBuilder().setName(id + "-other").build()));
      report.violation("I2", "request %s with another body gave %s", id, other.getId());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.ALREADY_EXISTS) {
        throw e;
      }
      report.add("submissions with another body refused");
    }
  }

  private Followed follow(RunRequest request, Job job) throws InterruptedException {
    List<Response> responses = new ArrayList<>();
    FetchResponse page = FetchResponse.newBuilder().setToken(job.getToken()).build();
    while (!page.getEnd()) {
      Thread.sleep(300);
      JobStatus.Code before = page.getJobStatus().getCode();
      page = client.fetch(page.getToken());
      report.add("pages fetched");
      responses.addAll(page.getResponsesList());
      JobStatus.Code now = page.getJobStatus().getCode();
      boolean hadEnded = before.getNumber() > JobStatus.Code.RUNNING_VALUE;
      if (hadEnded ? now != before : now.getNumber() < before.getNumber()) {
        report.violation(hadEnded ? "I4" : "I11", "%s was %s, then %s", job.getId(), before, now);
      }
    }
    return new Followed(request, job, responses, page.getJobStatus().getCode());
  }

  /** Checks that any server reports the run's final state, unless it marks the response stale. */
  private void getAgain(Followed run) throws InterruptedException {
    String id = run.job().getId();
    var headers = new AtomicReference<Metadata>();
    var capture = MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>());
    GetRequest request = GetRequest.newBuilder().setRun(id).build();
    String state;
    try {
      state = client.call(api -> api.withInterceptors(capture).get(request)).getState();
    } catch (StatusRuntimeException e) {
      state = e.toString();
    }
    if (ChaosClient.isStale(headers.get())) {
      report.add("answers marked as stale");
    } else if (!run.end().name().equals(state)) {
      report.violation("I11", "%s was %s, then %s", id, run.end(), state);
    }
  }

  /** Stops submitting and deletes the schedule, then waits until all runs have ended. */
  List<Followed> finish() throws Exception {
    stopping = true;
    witness.hurry();
    Instant now = Instant.now();
    Await.until("the schedule catches up", () -> hasScheduledRunAfter(now));
    var delete = DeleteJobRequest.newBuilder().setJob(SCHEDULE).build();
    client.call(api -> JobServiceGrpc.newBlockingStub(api.getChannel()).delete(delete));
    threads.shutdown();
    Await.until("all clients have read their runs to the end", threads::isTerminated);
    Await.until("the consumers have taken their updates", datasets::isDrained);
    ListRequest.Builder live = ListRequest.newBuilder().addStates("QUEUED").addStates("RUNNING");
    Await.until("all runs have ended", () -> client.list(live).isEmpty());
    return List.copyOf(followed);
  }

  private boolean hasScheduledRunAfter(Instant time) throws InterruptedException {
    var newest = ListRequest.newBuilder().setName(SCHEDULE).setPageSize(1).build();
    return client.call(api -> api.list(newest)).getRunsList().stream()
        .anyMatch(run -> ChaosChecks.tick(run).isAfter(time));
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
