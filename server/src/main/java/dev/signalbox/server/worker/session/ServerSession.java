package dev.signalbox.server.worker.session;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.Begin;
import dev.signalbox.api.members.v1.GetCredentialsRequest;
import dev.signalbox.api.members.v1.GoOnRequest;
import dev.signalbox.api.members.v1.GoOnResponse;
import dev.signalbox.api.members.v1.Input;
import dev.signalbox.api.members.v1.LookUpRequest;
import dev.signalbox.api.members.v1.LookUpResponse;
import dev.signalbox.api.members.v1.ReportRequest;
import dev.signalbox.api.members.v1.ReportResponse;
import dev.signalbox.api.members.v1.SendOutputRequest;
import dev.signalbox.api.members.v1.SendOutputResponse;
import dev.signalbox.api.members.v1.TakeInputRequest;
import dev.signalbox.api.members.v1.WorkRequest;
import dev.signalbox.api.members.v1.WorkResponse;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.compat.OlderReports;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.DecisionCodec;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.state.Entry;
import dev.signalbox.files.BlobPort;
import dev.signalbox.server.cluster.Builds;
import dev.signalbox.wire.ClusterTrust;
import dev.signalbox.wire.RemoteBlobs;
import dev.signalbox.worker.background.Uncaught;
import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.session.Credentials;
import dev.signalbox.worker.session.LookupPort;
import dev.signalbox.worker.session.Reports;
import dev.signalbox.worker.session.WorkerContext;
import dev.signalbox.worker.session.WorkerPort;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The worker's side of a session with one server. It ends when the server disconnects or stops
 * renewing the lease. The next session, with any server, starts by receiving the worker's full
 * state, so nothing is carried over.
 */
public final class ServerSession implements Reports, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerSession.class);

  private static final long CALL_MS_MAX = 2_000;
  private static final long BLOB_MS_MAX = 60_000;
  private static final long CREDENTIALS_MS_MAX = 120_000;
  private static final long REPORT_MS_MAX = 15_000;

  /** Long, because an output's last piece is acknowledged only once a second server has a copy. */
  private static final long OUTPUT_MS_MAX = 600_000;

  /**
   * The worker's state that lasts across sessions.
   *
   * @param seen the highest log index that a server has sent
   * @param outputs the directory for attempts' output
   * @param intervalMs the last renewal interval from a server, or 0
   * @param instance differs between copies of the worker's data directory
   */
  public record Self(
      QueueCommand.RegisterWorker worker,
      AtomicLong seen,
      Path outputs,
      AtomicLong intervalMs,
      CapabilityChecks capabilities,
      BooleanSupplier oldSupervisor,
      String instance,
      Departure departure) {
    public Self(QueueCommand.RegisterWorker worker, AtomicLong seen, Path outputs) {
      this(
          worker,
          seen,
          outputs,
          new AtomicLong(),
          CapabilityChecks.passing(),
          () -> false,
          "",
          new Departure());
    }
  }

  private final Self self;
  private final ManagedChannel channel;
  private final Function<ServerSession, WorkerPort> workerFactory;
  private final OutputUploads uploads;
  private final CompletableFuture<Void> open = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final CompletableFuture<Void> leaving = new CompletableFuture<>();
  private final CompletableFuture<?> overOrLeaving = CompletableFuture.anyOf(over, leaving);
  private final RenewalPace pace = new RenewalPace(BootClock.nanos());
  private volatile String mismatch = "";
  private volatile String duplicate = "";
  private @Nullable WorkerPort worker;

  /** The highest feature level whose reports the server can decode. */
  private volatile FeatureLevel readable = FeatureLevel.CURRENT;

  private @Nullable Capabilities reported;

  /** Closes the channel with the session. Creates the worker when the first lease arrives. */
  public ServerSession(
      Self self, ManagedChannel channel, Function<ServerSession, WorkerPort> workerFactory) {
    this.self = self;
    this.channel = channel;
    this.workerFactory = workerFactory;
    this.uploads = new OutputUploads(self.outputs(), this::send);
    // Reuse the last interval, as a large cluster may respond slowly while all workers reconnect.
    pace.setServerInterval(self.intervalMs().get());
  }

  /**
   * Runs the session until it ends.
   *
   * @param certificate called after each lease request; the session ends if it returns true
   * @return whether the server granted a lease
   * @throws IOException if this build does not support the feature level of the cluster, or the
   *     cluster rejects this worker
   */
  public boolean run(BiPredicate<Channel, GoOnResponse> certificate)
      throws IOException, InterruptedException, ExecutionException {
    WorkRequest request =
        WorkRequest.newBuilder()
            .setWorker(id())
            .setSlots(self.worker().slots())
            .setBuild(Builds.OWN)
            .setInstance(self.instance())
            .addAllLabels(self.worker().labels())
            .setCapacity(UnsafeByteOperations.unsafeWrap(self.worker().capacity().toBytes()))
            .build();
    self.departure().onRequest(leaving);
    WorkersGrpc.newStub(channel).work(request, new ResponseObserver());
    CompletableFuture.anyOf(open, over)
        .completeOnTimeout(null, CALL_MS_MAX, TimeUnit.MILLISECONDS)
        .get();
    while (!over.isDone() && !pace.timedOut(BootClock.nanos())) {
      // The start of a shutdown ends the pauses once, so that the server hears of it at once.
      CompletableFuture<?> end = leaving.isDone() ? over : overOrLeaving;
      if (requestLease().filter(response -> certificate.test(channel, response)).isPresent()) {
        return true;
      }
      pause(end, pace.retry());
      pause(end, pace.remaining(BootClock.nanos(), ThreadLocalRandom.current().nextDouble()));
    }
    if (!mismatch.isEmpty()) {
      throw new IOException(mismatch);
    }
    return begun();
  }

  private static void pause(CompletableFuture<?> end, Duration duration)
      throws InterruptedException, ExecutionException {
    if (duration.isPositive()) {
      var _ = end.copy().completeOnTimeout(null, duration.toNanos(), TimeUnit.NANOSECONDS).get();
    }
  }

  /** The error, if the session has ended because another worker has the same id. */
  public Optional<String> duplicate() {
    return Optional.of(duplicate).filter(text -> !text.isEmpty());
  }

  private String id() {
    return self.worker().worker().value();
  }

  private Optional<GoOnResponse> requestLease() {
    GoOnRequest request =
        GoOnRequest.newBuilder()
            .setWorker(id())
            .setAskedNs(BootClock.nanos())
            .setIndex(self.seen().get())
            .setCapabilitiesHash(self.capabilities().poll().hash())
            .setOldSupervisor(self.oldSupervisor().getAsBoolean())
            .setLeaving(self.departure().isRequested())
            .build();
    pace.asking(request.getAskedNs());
    try {
      GoOnResponse response =
          WorkersGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CALL_MS_MAX, TimeUnit.MILLISECONDS)
              .goOn(request);
      pace.setServerInterval(response.getIntervalMs());
      self.intervalMs().set(response.getIntervalMs());
      if (response.getDismisses()) {
        self.departure().answered();
      } else if (request.getLeaving()) {
        // This older server would keep assigning tasks.
        self.departure().dismiss();
      }
      if (response.getReportCapabilities()) {
        reportCapabilities(response.getWantedCapabilitiesList());
      }
      return Optional.of(response);
    } catch (StatusRuntimeException e) {
      // Keep the session after a timeout, because a slow server may still renew the lease.
      if (e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
        end(e);
      }
      return Optional.empty();
    }
  }

  /** The server keeps asking until it has all results, so a lost report is sent again. */
  private void reportCapabilities(List<String> wanted) {
    self.capabilities().want(wanted.stream().map(Capability::parse).toList());
    Capabilities found = self.capabilities().poll();
    if (found.results().size() == wanted.size() || !found.equals(reported)) {
      reported = found;
      var _ = report(new QueueCommand.ReportCapabilities(self.worker().worker(), found));
    }
  }

  private void end(Throwable reason) {
    // gRPC catches an Error thrown by a callback and just ends the call, so report it here.
    Uncaught.reportErrorIn(reason);
    Status status = Status.fromThrowable(reason);
    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
      mismatch = String.valueOf(status.getDescription());
    }
    if (ErrorCode.WORKER_DUPLICATE.isCodeOf(status.getDescription())) {
      duplicate = String.valueOf(status.getDescription());
    }
    Builds.mismatchIn(reason).ifPresent(message -> mismatch = message);
    ClusterTrust.rejection(reason)
        .ifPresent(cause -> LOG.warn("event=server-not-trusted reason=\"{}\"", cause));
    if (over.complete(null)) {
      // An unreachable server is retried repeatedly, so log those failures at debug level.
      boolean notable = begun() || status.getCode() != Status.Code.UNAVAILABLE;
      LOG.atLevel(notable ? Level.INFO : Level.DEBUG)
          .log("event=session-over reason=\"{}\"", reason.getMessage());
    }
  }

  private static FeatureLevel readableBy(Begin begin) {
    if (begin.getReadsLevel() > 0) {
      return FeatureLevel.of(begin.getReadsLevel()).orElse(FeatureLevel.CURRENT);
    }
    if (begin.getReadsLevel5()) {
      return FeatureLevel.L5;
    }
    return begin.getReadsDatasets() ? FeatureLevel.L4 : FeatureLevel.L3;
  }

  private synchronized boolean begun() {
    return worker != null;
  }

  private synchronized WorkerPort worker() {
    if (worker == null) {
      worker = workerFactory.apply(this);
    }
    return worker;
  }

  /** Handles the server's messages in order, one at a time. */
  private final class ResponseObserver implements StreamObserver<WorkResponse> {
    private final List<WorkerPort.Held> held = new ArrayList<>();

    @Override
    public void onNext(WorkResponse message) {
      open.complete(null);
      if (over.isDone()) {
        return;
      }
      self.seen().accumulateAndGet(message.getIndex(), Math::max);
      switch (message.getToldCase()) {
        case LEASE_END_NS -> {
          pace.leased(message.getLeaseEndNs(), BootClock.nanos());
          worker().renew(message.getLeaseEndNs());
        }
        case HELD -> {
          pace.receiving(BootClock.nanos());
          held.add(SessionMessages.held(message.getHeld()));
        }
        case BEGIN -> {
          readable = readableBy(message.getBegin());
          begin();
        }
        case START -> {
          WorkerPort.Held attempt = SessionMessages.held(message.getStart());
          self.departure().assigned(attempt);
          worker().start(attempt);
        }
        case DISMISSED -> self.departure().dismiss();
        case STOP -> worker().stop(SessionMessages.stop(message.getStop(), self.worker().worker()));
        case FORGET -> {
          AttemptKey key = SessionMessages.key(message.getForget());
          worker().forget(key);
          uploads.forget(key);
          self.departure().ended(key);
        }
        case INPUT -> input(message.getInput());
        case TOLD_NOT_SET -> LOG.debug("event=session-open");
      }
    }

    private void input(Input input) {
      worker()
          .input(SessionMessages.key(input.getAttempt()), SessionMessages.part(input))
          .thenAccept(
              taken -> {
                TakeInputRequest request =
                    TakeInputRequest.newBuilder()
                        .setWorker(id())
                        .setAttempt(input.getAttempt())
                        .setOffset(taken.offset())
                        .setClosed(taken.closed())
                        .build();
                // If this acknowledgement is lost, the client resends the input chunk.
                var _ = WorkersGrpc.newFutureStub(channel).takeInput(request);
              });
    }

    private void begin() {
      try {
        uploads.retain(held.stream().map(WorkerPort.Held::key).toList());
      } catch (IOException e) {
        LOG.warn("event=old-outputs-not-deleted", e);
      }
      self.departure().reset(held);
      worker().begin(List.copyOf(held));
      held.clear();
    }

    @Override
    public void onError(Throwable e) {
      end(e);
    }

    @Override
    public void onCompleted() {
      end(new IOException("the server ended the session"));
    }
  }

  public Path outputFile(AttemptKey key) {
    return uploads.file(key);
  }

  public BlobPort blobs() {
    return new RemoteBlobs(
        request -> files().writeBlob(request), request -> files().readBlob(request));
  }

  private FileServiceGrpc.FileServiceBlockingStub files() {
    return FileServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(BLOB_MS_MAX, TimeUnit.MILLISECONDS);
  }

  public Credentials.Result credentials(AttemptKey key, boolean withSecrets) {
    var request =
        GetCredentialsRequest.newBuilder()
            .setAttempt(SessionMessages.attempt(key))
            .setWithSecrets(withSecrets);
    try {
      return SessionMessages.credentials(
          WorkersGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CREDENTIALS_MS_MAX, TimeUnit.MILLISECONDS)
              .getCredentials(request.build()));
    } catch (StatusRuntimeException e) {
      return new Credentials.Unavailable(
          "its worker cannot get its credentials from a server: " + e.getStatus().getCode());
    }
  }

  public LookupPort.Result lookUp(AttemptKey key, String name) {
    var request = LookUpRequest.newBuilder().setAttempt(SessionMessages.attempt(key)).setName(name);
    try {
      LookUpResponse response =
          WorkersGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CREDENTIALS_MS_MAX, TimeUnit.MILLISECONDS)
              .lookUp(request.build());
      return new LookupPort.Result(
          LookupPort.Status.valueOf(response.getStatus()),
          response.getJson(),
          response.getSecretsList());
    } catch (StatusRuntimeException e) {
      return LookupPort.Result.of(
          LookupPort.Status.UNAVAILABLE,
          "its worker cannot reach a server: " + e.getStatus().getCode());
    }
  }

  public WorkerContext.Copies copies() {
    return uploads;
  }

  @Override
  public void grown(AttemptKey key, long bytes) {
    uploads.grown(key, bytes);
  }

  @Override
  public CompletionStage<Decision> report(Command command) {
    if (!readable.has(Feature.DATASETS)
        && command instanceof AttemptCommand.ReportEnded end
        && !end.datasets().isNone()) {
      // Do not retry: this older server can never decode the report.
      return CompletableFuture.completedStage(
          new Decision.Rejected(
              Decision.Reason.FEATURE_LEVEL, "datasets need feature level 4; upgrade the servers"));
    }
    CompletableFuture<Decision> decided = new CompletableFuture<>();
    ReportRequest request =
        ReportRequest.newBuilder()
            .setCommand(
                UnsafeByteOperations.unsafeWrap(Entry.encode(OlderReports.at(readable, command))))
            .build();
    WorkersGrpc.newStub(channel)
        .withDeadlineAfter(REPORT_MS_MAX, TimeUnit.MILLISECONDS)
        .report(
            request,
            new StreamObserver<ReportResponse>() {
              @Override
              public void onNext(ReportResponse answer) {
                Decision decision = DecisionCodec.decode(answer.getDecision().toByteArray());
                if (decision instanceof Decision.Rejected
                    && command instanceof AttemptCommand.ReportEnded end) {
                  uploads.forget(end.key());
                  self.departure().ended(end.key());
                }
                decided.complete(decision);
              }

              @Override
              public void onError(Throwable e) {
                decided.completeExceptionally(e);
              }

              @Override
              public void onCompleted() {
                // onNext has already handled the response.
              }
            });
    return decided;
  }

  private OutputUploads.Arrived send(OutputUploads.Piece piece) throws IOException {
    SendOutputRequest request =
        SendOutputRequest.newBuilder()
            .setAttempt(SessionMessages.attempt(piece.key()))
            .setOffset(piece.offset())
            .setData(UnsafeByteOperations.unsafeWrap(piece.data()))
            .setLast(piece.last())
            .build();
    try {
      SendOutputResponse answer =
          WorkersGrpc.newBlockingStub(channel)
              .withDeadlineAfter(OUTPUT_MS_MAX, TimeUnit.MILLISECONDS)
              .sendOutput(request);
      return new OutputUploads.Arrived(answer.getSize(), answer.getDone());
    } catch (StatusRuntimeException e) {
      throw new IOException("the server did not respond: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    end(new IOException("the worker is closing the session"));
    uploads.close();
    channel.shutdownNow();
  }
}
