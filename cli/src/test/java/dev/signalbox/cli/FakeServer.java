package dev.signalbox.cli;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.AssetServiceGrpc;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetAssetsRequest;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.InputResponse;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.RetryPolicy;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunAssets;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.api.v1.WhyResponse;
import dev.signalbox.jobfile.JobFile;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server with scripted responses: fetch pages, runs and log chunks. The token {@code tN} fetches
 * page N.
 */
public final class FakeServer extends SignalboxGrpc.SignalboxImplBase implements AutoCloseable {
  private final List<FetchResponse> pages = new ArrayList<>();
  private final Map<String, Run> runs = new LinkedHashMap<>();
  private final List<LogChunk> chunks = new ArrayList<>();
  private final List<RunRequest> submitted = Collections.synchronizedList(new ArrayList<>());
  private final AtomicInteger fetches = new AtomicInteger();
  private final List<CancelRequest> cancelled = Collections.synchronizedList(new ArrayList<>());
  private final List<ListRequest> listed = Collections.synchronizedList(new ArrayList<>());
  private final AtomicInteger answersLost = new AtomicInteger();
  private ByteString input = ByteString.EMPTY;
  private volatile Status rejection = Status.OK;
  private volatile String dataDir = "";
  private volatile ClusterInfo cluster = ClusterInfo.getDefaultInstance();
  private volatile Status runRejection = Status.OK;
  private volatile boolean firstRelease;
  private volatile int pagesPerStream = Integer.MAX_VALUE;
  private volatile ServerInfo info = ServerInfo.getDefaultInstance();
  private final AtomicInteger infoCalls = new AtomicInteger();
  private Server server;

  public FakeServer() {
    server = start(0);
  }

  private Server start(int port) {
    try {
      return NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
          .addService(this)
          .addService(new NoAssets())
          .build()
          .start();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  public String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** Stops abruptly, and restarts on the same port after the delay. */
  public void restart(long afterMs) throws InterruptedException {
    int port = server.getPort();
    server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    Thread.sleep(afterMs);
    server = start(port);
  }

  /** Appends a page to the scripted Fetch responses. */
  public FakeServer page(JobStatus.Code code, Response... responses) {
    pages.add(
        FetchResponse.newBuilder()
            .setJobStatus(JobStatus.newBuilder().setCode(code))
            .addAllResponses(List.of(responses))
            .build());
    return this;
  }

  public FakeServer run(Run run) {
    runs.put(run.getId(), run);
    return this;
  }

  public FakeServer chunk(LogChunk chunk) {
    chunks.add(chunk);
    return this;
  }

  /** Every call is rejected from now on. */
  public FakeServer reject(Status status) {
    rejection = status;
    return this;
  }

  /** Each Watch call fails after this many pages. */
  public void breakStreamsAfter(int pageCount) {
    pagesPerStream = pageCount;
  }

  /** Accepts the next {@code count} submissions, but drops their responses. */
  public FakeServer loseAnswers(int count) {
    answersLost.set(count);
    return this;
  }

  /** Makes this look like a server on this machine with the given data directory. */
  public FakeServer here(Path directory) throws IOException {
    Files.writeString(directory.resolve("server.address"), address() + "\n");
    return dataDir(directory.toString());
  }

  public FakeServer dataDir(String directory) {
    dataDir = directory;
    return this;
  }

  public FakeServer cluster(ClusterInfo info) {
    cluster = info;
    return this;
  }

  public List<RunRequest> submitted() {
    return List.copyOf(submitted);
  }

  public int fetches() {
    return fetches.get();
  }

  public List<CancelRequest> cancelled() {
    return List.copyOf(cancelled);
  }

  public List<ListRequest> listed() {
    return List.copyOf(listed);
  }

  @Override
  public void run(RunRequest request, StreamObserver<Job> answer) {
    if (!runRejection.isOk()) {
      answer.onError(runRejection.asRuntimeException());
      return;
    }
    submitted.add(request);
    if (answersLost.getAndDecrement() > 0) {
      answer.onError(Status.UNAVAILABLE.withDescription("io exception").asRuntimeException());
      return;
    }
    if (request.hasDocument()) {
      runs.putIfAbsent("r1", Run.newBuilder().setId("r1").setSpec(spec(request)).build());
    }
    answer(answer, Job.newBuilder().setId("r1").setToken("t0").build());
  }

  /** Converts a job file to a spec as a server would, with only the fields that clients use. */
  private static JobSpec spec(RunRequest request) {
    byte[] text = request.getDocument().getText().getBytes(StandardCharsets.UTF_8);
    var defaults = new JobFile.Defaults(request.getDocument().getName(), "/");
    var job = ((JobFile.Result.Good) JobFile.parse(text, defaults)).spec();
    JobSpec.Builder spec = JobSpec.newBuilder().setName(job.name());
    for (var task : job.tasks()) {
      spec.addTasks(
          TaskSpec.newBuilder()
              .setName(task.name())
              .setRetry(RetryPolicy.newBuilder().setCount(task.retry().count())));
    }
    return spec.build();
  }

  @Override
  public void get(GetRequest request, StreamObserver<Run> answer) {
    String id = request.getRun().startsWith("t") ? "r1" : request.getRun();
    Run run = runs.get(id);
    if (run == null) {
      answer.onError(
          Status.NOT_FOUND
              .withDescription("SB-RUN-404: there is no run \"" + id + "\"; see signalbox list")
              .asRuntimeException());
    } else {
      answer(answer, run);
    }
  }

  @Override
  public void status(GetRequest request, StreamObserver<JobStatus> answer) {
    answer(answer, pages.getLast().getJobStatus());
  }

  /** Rejects submissions, and answers all other calls. */
  public void rejectRuns(Status status) {
    runRejection = status;
  }

  /** Simulates a server of the first release, which lacks the Why RPC. */
  public FakeServer firstRelease() {
    firstRelease = true;
    return this;
  }

  @Override
  public void why(GetRequest request, StreamObserver<WhyResponse> answer) {
    answer.onError((firstRelease ? Status.UNIMPLEMENTED : Status.NOT_FOUND).asRuntimeException());
  }

  @Override
  public void list(ListRequest request, StreamObserver<ListResponse> answer) {
    listed.add(request);
    int from = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
    List<Run> all = List.copyOf(runs.values());
    int to = Math.min(all.size(), from + request.getPageSize());
    ListResponse.Builder page = ListResponse.newBuilder().addAllRuns(all.subList(from, to));
    answer(answer, page.setNextPageToken(to < all.size() ? "" + to : "").build());
  }

  @Override
  public void fetch(FetchRequest request, StreamObserver<FetchResponse> answer) {
    fetches.incrementAndGet();
    if (!request.getToken().matches("t[0-9]+")) {
      answer.onError(
          Status.INVALID_ARGUMENT
              .withDescription("SB-TOKEN-400: this is not a token of this cluster; check it")
              .asRuntimeException());
      return;
    }
    answer(answer, pageAt(request.getToken()));
  }

  private FetchResponse pageAt(String token) {
    int index = Integer.parseInt(token.substring(1));
    FetchResponse page = pages.get(Math.min(index, pages.size() - 1));
    return page.toBuilder().setToken("t" + (index + 1)).setEnd(index >= pages.size() - 1).build();
  }

  @Override
  public void watch(FetchRequest request, StreamObserver<FetchResponse> answer) {
    String token = request.getToken();
    for (int sent = 0; sent < pagesPerStream; sent++) {
      FetchResponse page = pageAt(token);
      answer.onNext(page);
      if (page.getEnd()) {
        answer.onCompleted();
        return;
      }
      token = page.getToken();
    }
    answer.onError(Status.UNAVAILABLE.asRuntimeException());
  }

  @Override
  public void logs(LogsRequest request, StreamObserver<LogChunk> answer) {
    chunks.forEach(answer::onNext);
    answer.onCompleted();
  }

  /** Accepts only half of the new bytes of each request, so that the client must resend. */
  @Override
  public synchronized void input(InputRequest request, StreamObserver<InputResponse> answer) {
    int known = (int) (input.size() - request.getOffset());
    int more = Math.ceilDiv(request.getData().size() - known, 2);
    input = input.concat(request.getData().substring(known, known + more));
    boolean whole = input.size() == request.getOffset() + request.getData().size();
    boolean closed = whole && request.getEnd();
    answer(answer, InputResponse.newBuilder().setOffset(input.size()).setClosed(closed).build());
  }

  /** The standard input that the client has sent to the run's task. */
  public synchronized ByteString input() {
    return input;
  }

  @Override
  public void cancel(CancelRequest request, StreamObserver<Run> answer) {
    cancelled.add(request);
    answer(answer, runs.getOrDefault(request.getRun(), Run.getDefaultInstance()));
  }

  @Override
  public void getServerInfo(GetServerInfoRequest request, StreamObserver<ServerInfo> answer) {
    infoCalls.incrementAndGet();
    answer(answer, info.toBuilder().setVersion("fake").setDataDir(dataDir).build());
  }

  public void info(ServerInfo.Builder answer) {
    info = answer.build();
  }

  public int infoCalls() {
    return infoCalls.get();
  }

  @Override
  public void getCluster(GetClusterRequest request, StreamObserver<ClusterInfo> answer) {
    answer(answer, cluster);
  }

  private <T> void answer(StreamObserver<T> to, T value) {
    if (!rejection.isOk()) {
      to.onError(rejection.asRuntimeException());
      return;
    }
    to.onNext(value);
    to.onCompleted();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private static final class NoAssets extends AssetServiceGrpc.AssetServiceImplBase {
    @Override
    public void get(GetAssetsRequest request, StreamObserver<RunAssets> answer) {
      answer.onNext(RunAssets.getDefaultInstance());
      answer.onCompleted();
    }
  }
}
