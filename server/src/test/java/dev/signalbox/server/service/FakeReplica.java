package dev.signalbox.server.service;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Change;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.cluster.ClusterAdmin;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.cluster.TaskInput;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.replica.ChangeLog;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReadBarrier;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.raft.search.RunSearches;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.security.auth.AuthStore;
import dev.signalbox.server.service.admin.ServerFacts;
import dev.signalbox.server.service.alert.Receivers;
import dev.signalbox.server.service.common.Suspensions;
import dev.signalbox.server.service.job.Pinning;
import dev.signalbox.server.service.job.SubmissionRules;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.server.service.secret.NamespaceSecrets;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.blob.BlobStore;
import dev.signalbox.server.store.blob.ClusterBlobs;
import dev.signalbox.server.store.output.OutputSource;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An in-memory server. The test drives its runs' states and writes their output. */
public final class FakeReplica
    implements ReplicatedState, Proposals, RunHistory, TaskInput, OutputSource {
  public volatile boolean cutOff;
  private static final WorkerId WORKER = new WorkerId("w1");

  private final ConcurrentSkipListMap<RunId, Run> runs = new ConcurrentSkipListMap<>();
  private volatile boolean lacksRuns;
  private final Map<String, RunId> requests = new ConcurrentHashMap<>();
  private final Map<String, List<Frame>> outputs = new HashMap<>();
  private final Wakeups wakeups = new Wakeups();
  private final ChangeLog changes = new ChangeLog();
  private final State jobs;
  public final List<InputPart> inputs = new CopyOnWriteArrayList<>();
  public final AtomicInteger reads = new AtomicInteger();
  public final AtomicInteger fetches = new AtomicInteger();
  public volatile @Nullable String rejection;
  public volatile @Nullable RuntimeException submitFailure;
  public volatile boolean stale;
  public volatile CompletableFuture<?> round = CompletableFuture.completedFuture(null);
  public volatile long appliedIndex = Long.MAX_VALUE;

  /** Runs each view that holds the lock. */
  public volatile Consumer<Runnable> aroundViews = Runnable::run;

  private long clockMs = 1_000;

  public FakeReplica() {
    this(FeatureLevel.CURRENT);
  }

  public FakeReplica(FeatureLevel level) {
    jobs = new State(level);
  }

  /** Submission rules with only the default data source. */
  public static SubmissionRules rules(ServiceLimits limits) {
    SecretSeal seal = new SecretSeal(new byte[32]);
    DataSources sources = new DataSources(new TreeMap<>(), seal, variable -> null);
    return new SubmissionRules(
        limits,
        sources,
        new NamespaceSecrets(new SecretSeal(new byte[32])),
        new Receivers(new TreeMap<>(), variable -> null, () -> ""),
        Suspensions.NONE,
        new ClusterBlobs(
            new OtherServers("n1", Group.ALONE, new MemberChannels(new byte[32], Runnable::run)),
            new BlobStore(Path.of("/nonexistent"), 0),
            ArchivedObjects.none()),
        new Pinning(false, DefaultEngines.NONE, sources));
  }

  /** All API services, backed by this fake. */
  public Services service(ServiceLimits limits, Executor executor) {
    var backend =
        new Services.Backend(
            this, this, this, Duration.ofDays(15), this, this, new OneServer(), executor);
    return Services.of(backend, new TokenCodec(new byte[32]), rules(limits), this::facts);
  }

  // ---- test controls ----

  public Run run(RunId id) {
    return find(id).orElseThrow();
  }

  public RunId submitted(Submission submission) {
    submit(submission);
    return runs.lastKey();
  }

  /** Makes the fake act as a server that is still copying the history. */
  public void lackRuns() {
    lacksRuns = true;
  }

  /** Forgets the run, as retention does. */
  public void forget(RunId id) {
    runs.remove(id);
    wakeups.wake(id);
  }

  /** Assigns the task's next attempt, and starts the run if it is queued. */
  public synchronized void assign(RunId id, int task) {
    Run run = run(id);
    Run started = run.state() == RunState.QUEUED ? run.started(++clockMs) : run;
    Task before = started.task(task);
    int number = before.attempts().size() + 1;
    Attempt attempt =
        Attempt.assigned(number, started.attemptsTotal(), WORKER, number + 100L, ++clockMs);
    Change change = Change.of(task, number, dev.signalbox.core.run.AttemptState.ASSIGNED, clockMs);
    put(started.with(task, before.assigned(attempt), change));
  }

  /** Assigns and starts an attempt of the first task. */
  public synchronized void begin(RunId id) {
    assign(id, 0);
    Run run = run(id);
    Attempt attempt = run.task(0).last().orElseThrow().started(++clockMs);
    put(run.with(0, run.task(0).withLast(attempt)));
  }

  /** Ends the task's live attempt. With {@code retry}, the task becomes READY again. */
  public synchronized void end(RunId id, int task, Outcome outcome, boolean retry) {
    Run run = run(id);
    Attempt attempt = run.task(task).last().orElseThrow().ended(outcome, ++clockMs);
    Run ended =
        run.with(
            task,
            run.task(task).withLast(attempt),
            Change.of(task, attempt.number(), outcome.state(), clockMs));
    TaskState next =
        retry ? TaskState.READY : outcome.exitCode() == 0 ? TaskState.SUCCEEDED : TaskState.FAILED;
    Task after =
        retry ? ended.task(task).ready(0) : ended.task(task).ended(next, outcome.message());
    put(ended.with(task, after, Change.of(task, next, clockMs)));
  }

  public synchronized void finish(RunId id, RunState state, String message) {
    put(run(id).ended(state, message, ++clockMs));
  }

  public void write(RunId id, int task, int attempt, Frame frame) {
    synchronized (outputs) {
      outputs.computeIfAbsent(key(id, task, attempt), k -> new ArrayList<>()).add(frame);
    }
    wakeups.wake(id);
  }

  private void put(Run run) {
    runs.put(run.id(), run);
    wakeups.wake(run.id());
  }

  private static String key(RunId id, int task, int attempt) {
    return id + "-" + task + "-" + attempt;
  }

  // ---- ReplicatedState
  // --------------------------------------------------------------------------------

  @Override
  public ReadBarrier barrier() {
    return new ReadBarrier() {
      @Override
      public CompletableFuture<Boolean> pass(Duration timeout) {
        return round.thenApply(_ -> !stale);
      }

      @Override
      public boolean cutOff() {
        return cutOff;
      }
    };
  }

  @Override
  public synchronized CompletionStage<Decision> submit(Submission submission) {
    RuntimeException failure = submitFailure;
    if (failure != null) {
      return CompletableFuture.failedStage(failure);
    }
    if (submission.spec().queue().equals("nowhere")) {
      return CompletableFuture.completedStage(
          new Decision.Rejected(Decision.Reason.UNKNOWN_QUEUE, "nowhere"));
    }
    String requestId = submission.requestId();
    if (requests.containsKey(requestId)) {
      RunId known = requests.get(requestId);
      boolean same = run(known).submission().equals(submission);
      return CompletableFuture.completedStage(
          same
              ? new Decision.Existing(known)
              : new Decision.Rejected(Decision.Reason.REQUEST_CONFLICT, requestId));
    }
    RunId id = new RunId(runs.isEmpty() ? 1 : runs.lastKey().value() + 1);
    if (!requestId.isEmpty()) {
      requests.put(requestId, id);
    }
    Run run = Run.submitted(id, submission, id.value() * 10, ++clockMs);
    put(run);
    return CompletableFuture.completedStage(
        new Decision.Accepted(List.of(), List.of(), run, List.of()));
  }

  @Override
  public synchronized CompletionStage<Decision> propose(Command command) {
    if (command instanceof RunCommand.SubmitRun(Submission submission)) {
      return submit(submission);
    }
    return apply(command);
  }

  /** Moves the clock, and starts what is due. */
  public synchronized void pass(long untilMs) {
    clockMs = untilMs;
    var _ = apply(new ClusterCommand.PassTime());
  }

  /** Applies any command to the real state, which the fake runs are not part of. */
  public synchronized CompletionStage<Decision> apply(Command command) {
    return CompletableFuture.completedStage(jobs.apply(++clockMs, clockMs, command));
  }

  @Override
  public synchronized <T> T read(Function<State, T> view) {
    List<T> result = new ArrayList<>(1);
    aroundViews.accept(() -> result.add(view.apply(jobs)));
    return result.getFirst();
  }

  @Override
  public State state() {
    return jobs;
  }

  @Override
  public List<CompletionStage<Decision>> submitAll(List<Submission> submissions) {
    return submissions.stream().map(this::submit).toList();
  }

  @Override
  public synchronized CompletionStage<Decision> cancel(RunId id, StopCause cause, String message) {
    Optional<Run> live = live(id);
    if (live.isEmpty()) {
      return CompletableFuture.completedStage(
          new Decision.Rejected(Decision.Reason.UNKNOWN_RUN, id.toString()));
    }
    put(live.get().stopping(cause, message));
    return CompletableFuture.completedStage(
        new Decision.Accepted(List.of(), List.of(), run(id), List.of()));
  }

  @Override
  public Optional<Run> live(RunId id) {
    return find(id).filter(run -> !run.state().terminal());
  }

  @Override
  public Optional<Run> find(RunId id) {
    return Optional.ofNullable(runs.get(id));
  }

  @Override
  public boolean isComplete() {
    return !lacksRuns;
  }

  @Override
  public RunSearch search() {
    NavigableMap<Long, Run> live = new TreeMap<>();
    runs.values().stream()
        .filter(run -> !run.state().terminal())
        .forEach(run -> live.put(run.id().value(), run));
    return RunSearches.of(
        live,
        () ->
            RunSet.of(
                runs.values().stream()
                    .filter(run -> run.state().terminal())
                    .map(RunRow::of)
                    .toList()));
  }

  @Override
  public List<RunId> ids(long beforeId, int limit) {
    return runs.descendingMap().values().stream()
        .map(Run::id)
        .filter(id -> id.value() < beforeId)
        .limit(limit)
        .toList();
  }

  @Override
  public long index() {
    return appliedIndex;
  }

  @Override
  public Wakeups wakeups() {
    return wakeups;
  }

  @Override
  public ChangeLog changes() {
    return changes;
  }

  @Override
  public CompletionStage<InputTaken> input(AttemptKey attempt, InputPart part) {
    inputs.add(part);
    return CompletableFuture.completedStage(
        new InputTaken(part.offset() + part.data().length, part.end()));
  }

  @Override
  public void fetched(RunId run) {
    fetches.incrementAndGet();
  }

  private ServerFacts facts() {
    return new ServerFacts(
        "0.1.0",
        "n1",
        "c1",
        1,
        runs.size(),
        0,
        7,
        true,
        "/data",
        "127.0.0.1:7080",
        ServerFacts.Web.NONE);
  }

  /** A read-only stub of a cluster with one server. */
  private static final class OneServer implements ClusterAdmin {
    private static ServiceException unavailable() {
      return ServiceException.of("SB-CLUSTER-503: the log is being opened");
    }

    @Override
    public ClusterInfo describe() {
      return ClusterInfo.newBuilder()
          .addMembers(ClusterInfo.Member.newBuilder().setId("n1").setLeads(true).setBehind(0))
          .build();
    }

    @Override
    public boolean isStalled() {
      return false;
    }

    @Override
    public void remove(String id) {
      throw unavailable();
    }

    @Override
    public void finalizeUpgrade() {
      throw unavailable();
    }

    @Override
    public void transferLeader(String id) {
      throw unavailable();
    }

    @Override
    public void drain(String id, boolean drained, Duration deadline) {
      throw unavailable();
    }
  }

  @Override
  public Optional<String> rejection() {
    return Optional.ofNullable(rejection);
  }

  // ---- OutputSource --------------------------------------------------------------------------

  /** In this fake, an offset is a list index, and each element counts as 100 bytes. */
  @Override
  public List<Located> read(RunId run, int task, int attempt, long offset, int bytesMax) {
    reads.incrementAndGet();
    synchronized (outputs) {
      List<Frame> frames = outputs.getOrDefault(key(run, task, attempt), List.of());
      List<Located> read = new ArrayList<>();
      int most = Math.max(1, bytesMax / 100);
      for (int i = (int) offset; i < frames.size() && read.size() < most; i++) {
        read.add(new Located(frames.get(i), i + 1L));
      }
      return read;
    }
  }

  @Override
  public Optional<Located> joinedRow(RunId run, int task, int attempt, long offset) {
    synchronized (outputs) {
      List<Frame> frames = outputs.getOrDefault(key(run, task, attempt), List.of());
      ByteArrayOutputStream row = new ByteArrayOutputStream();
      for (Frame frame : frames.subList((int) offset, frames.size())) {
        if (frame instanceof Frame.RowPiece piece && piece.at() == row.size()) {
          row.writeBytes(piece.bytes());
          if (row.size() == piece.total()) {
            return Optional.of(new Located(FrameCodec.rows(row.toByteArray()), offset + 1));
          }
        }
      }
      return Optional.empty();
    }
  }

  @Override
  public Optional<Frame.Head> head(RunId run, int task, int attempt, long offset) {
    synchronized (outputs) {
      return outputs.getOrDefault(key(run, task, attempt), List.of()).stream()
          .limit(offset)
          .filter(frame -> frame instanceof Frame.Head || frame instanceof Frame.StatementEnd)
          .reduce((before, last) -> last)
          .filter(Frame.Head.class::isInstance)
          .map(Frame.Head.class::cast);
    }
  }

  public AuthStore authStore() {
    return new AuthStore(this, this);
  }

  @Override
  public Run withAssets(Run run) {
    return run.withAssets(jobs().knownAssets(run.spec()));
  }
}
