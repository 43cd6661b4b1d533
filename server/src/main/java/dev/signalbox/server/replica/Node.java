package dev.signalbox.server.replica;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.leader.NodeSettings;
import dev.signalbox.server.leader.Proposer;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.Log;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.log.LogException;
import dev.signalbox.server.search.RunFilter;
import dev.signalbox.server.search.RunSearch;
import dev.signalbox.server.search.RunTally;
import dev.signalbox.worker.session.WorkerPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the API asks of a node, answered from its loop, its log and its archive. */
public final class Node implements ReplicatedState {
  private static final long MEBIBYTE = 1024 * 1024;
  private static final long QUEUED_BYTES_MAX = 64 * MEBIBYTE;
  private static final int ENTRIES_UNDER_WAY = 2;

  private final StateApplier loop;
  private final Log log;
  private final Archive archive;
  private final Wakeups wakeups;
  private final Proposer proposer;
  private final Supplier<ServerFacts> facts;
  private final NodeSettings settings;
  private final LeaseGrants leases;
  private final ReadRounds barrier;
  private volatile OtherMembers others = OtherMembers.NONE;

  /** Whether this server has led since it became the only member. It then has every change. */
  private volatile boolean ledAlone;

  /** What the leader does not know yet of who fetches here. */
  private final Set<RunId> fetched = ConcurrentHashMap.newKeySet();

  /** The log must have been opened with the loop as its applier. */
  public Node(
      StateApplier loop, Log log, Wakeups wakeups, Timers timers, Supplier<ServerFacts> facts) {
    StateApplier.Ports ports = loop.ports();
    this.loop = loop;
    this.log = log;
    this.archive = ports.archive();
    this.leases = new LeaseGrants(loop, log.group(), timers);
    this.barrier =
        new ReadRounds(
            log.group(),
            this::isOnlyServer,
            () -> leads() ? readIndex() : others.readIndex(),
            loop.applied(),
            timers);
    this.wakeups = wakeups;
    this.facts = facts;
    this.settings = ports.settings();
    this.proposer =
        new Proposer(
            log,
            ports.clock().leader(),
            new Proposer.Limits(ENTRIES_UNDER_WAY, QUEUED_BYTES_MAX),
            loop::closing);
  }

  /** The node's own part begins: from now on it proposes, if it leads. */
  public void begin() {
    loop.proposeTo(proposer, log.group());
  }

  /** From now on there may be other members. */
  public void reach(OtherMembers members) {
    others = members;
  }

  /** When {@link #tick} should be called next, if that is before a time. */
  public long idleMs(long maxMs) {
    return loop.idleMs(maxMs);
  }

  /** Called a few times a second, and when something is due. */
  public void tick() {
    loop.tick();
    var _ = barrier.leaderlessNs();
    if (!isOnlyServer() && leads()) {
      leases.renewOwn();
    }
  }

  private boolean isOnlyServer() {
    Group.Members members = log.group().members();
    boolean only =
        members.voters().size() == 1 && members.learners().isEmpty() && (ledAlone || leads());
    if (only != ledAlone) {
      ledAlone = only;
    }
    return only;
  }

  /**
   * As the leader, an index that includes every change that any server has acknowledged or shown so
   * far. See {@link Group#confirmLeadership} for failures and threads.
   */
  public CompletionStage<Long> readIndex() {
    return log.group().confirmLeadership().thenApply(_ -> index());
  }

  /** A worker's report; fails if it is not sure that it was decided. */
  public CompletionStage<Decision> report(Command command) {
    return propose(List.of(command), Origin.INTERNAL).getFirst();
  }

  /** Proposes to this member's log: it decides if this member leads, and fails if it does not. */
  public List<CompletableFuture<Decision>> proposeHere(List<Command> commands, Origin origin) {
    return proposer.propose(commands, origin);
  }

  private List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    return LevelGate.propose(
        level(),
        commands,
        allowed ->
            loop.leadingNow()
                ? proposer.propose(allowed, origin)
                : others.propose(allowed, origin));
  }

  /** See {@link LeaseGrants#renew}. */
  public CompletionStage<Duration> renew(Command.RegisterWorker worker, boolean takesNew) {
    return leases.renew(worker, takesNew);
  }

  /** As the leader, gives a stopping worker no new tasks. */
  public void signOff(WorkerId worker) {
    loop.signOff(worker);
  }

  public StateCodec.Copy copyState() {
    return loop.copy();
  }

  public WorkerPolicy policy() {
    return state().lines().policy();
  }

  /** The runs that were fetched here while another member led; each is told once. */
  public List<RunId> takeFetched() {
    List<RunId> taken = List.copyOf(fetched);
    taken.forEach(fetched::remove);
    return taken;
  }

  /** Whether this member leads. */
  public boolean leads() {
    return loop.leadingNow();
  }

  /** Whether there is no other member. */
  public boolean alone() {
    return log.group().members().all().count() <= 1;
  }

  public FeatureLevel level() {
    return state().level();
  }

  @Override
  public long index() {
    return loop.applied().get();
  }

  /** This member's worker may go on until then, as the leader says; see {@link StateApplier}. */
  public void mayWork(long untilNs) {
    loop.mayWork(untilNs);
  }

  /** From its first lease on a worker that is connected here is told what to do. */
  public AttachedWorker attach(WorkerId worker, WorkerPort to) {
    return loop.attach(worker, to);
  }

  public void detach(AttachedWorker worker) {
    loop.detach(worker);
  }

  /** Whether the worker is told here what to do. */
  public boolean attached(WorkerId worker) {
    return loop.attached(worker).isPresent();
  }

  /** How all workers of the cluster stand, each with at most so many of its attempts. */
  public List<WorkerStatus> workers(int attemptsMax) {
    return loop.workers(attemptsMax);
  }

  /** As {@link #mayWork(long)}, for a worker that is connected here. */
  public void mayWork(AttachedWorker worker, long untilNs) {
    loop.mayWork(worker, untilNs);
  }

  /** No live run has a smaller number. */
  public long oldestLive() {
    var first = state().runs().firstEntry();
    return first == null ? Long.MAX_VALUE : first.getKey();
  }

  @Override
  public CompletionStage<Decision> submit(Submission submission) {
    return submitAll(List.of(submission)).getFirst();
  }

  @Override
  public List<CompletionStage<Decision>> submitAll(List<Submission> submissions) {
    Optional<StateUnavailable> refused = refused();
    if (refused.isPresent()) {
      return submissions.stream()
          .<CompletionStage<Decision>>map(s -> CompletableFuture.failedFuture(refused.get()))
          .toList();
    }
    List<Command> commands = new ArrayList<>(submissions.size());
    submissions.forEach(s -> commands.add(new Command.SubmitRun(s)));
    return propose(commands, Origin.CLIENT).stream()
        .<CompletionStage<Decision>>map(Node::translated)
        .toList();
  }

  private Optional<StateUnavailable> refused() {
    if (state().liveRuns() >= settings.limits().liveRuns()) {
      return full(settings.limits().liveRuns() + " live runs");
    }
    if (state().liveBytes() >= settings.limits().bytes()) {
      return full(settings.limits().bytes() / MEBIBYTE + " MiB for live runs");
    }
    return refusal().map(why -> new StateUnavailable(StateUnavailable.Kind.DISK_FULL, why));
  }

  private static Optional<StateUnavailable> full(String what) {
    String message =
        "SB-LIMIT-429: the limit of " + what + " is reached; wait for some runs to end";
    return Optional.of(new StateUnavailable(StateUnavailable.Kind.OVERLOADED, message));
  }

  @Override
  public CompletionStage<Decision> cancel(RunId run, StopCause cause, String message) {
    // A cancellation makes room: it is the service's own as far as the disk is concerned.
    if (log.refusal().isPresent()) {
      // It may have to wait for the very room that the run takes.
      loop.stopUnwritten(run, cause);
    }
    return translated(
        propose(List.of(new Command.CancelRun(run, cause, message)), Origin.INTERNAL).getFirst());
  }

  @Override
  public CompletionStage<Decision> propose(Command command) {
    if (command instanceof Command.ChangeJobs change && change.keeps()) {
      JobRegistry jobs = jobs();
      int countMax = settings.limits().jobs();
      long bytesMax = settings.limits().bytes();
      if (jobs.count() + change.added() > countMax || jobs.bytes() > bytesMax) {
        String limits = countMax + " registered jobs, or " + bytesMax / MEBIBYTE + " MiB in total";
        String message =
            "SB-JOB-429: this server has reached its limit of " + limits + "; delete some jobs";
        return CompletableFuture.failedFuture(
            new StateUnavailable(StateUnavailable.Kind.OVERLOADED, message));
      }
    }
    return translated(propose(List.of(command), Origin.CLIENT).getFirst());
  }

  @Override
  public <T> T read(Function<State, T> view) {
    return loop.read(view);
  }

  @Override
  public State state() {
    return loop.state();
  }

  @Override
  public Optional<Run> live(RunId run) {
    return loop.state().run(run).map(live -> WaitingRuns.explained(live, loop.state()));
  }

  @Override
  public Optional<Run> find(RunId run) {
    return findHere(run).or(() -> archive.lacksRuns() ? others.find(run) : Optional.empty());
  }

  /** As {@link #find}, but only what this member knows. */
  public Optional<Run> findHere(RunId run) {
    // A run that is in neither place may be moving from one to the other. The lock waits for that.
    return live(run)
        .or(() -> archive.find(run))
        .or(() -> read(state -> state.run(run).or(() -> archive.find(run))));
  }

  @Override
  public boolean knowsAll() {
    return !archive.lacksRuns();
  }

  @Override
  public List<RunId> list(RunQuery query) {
    Optional<List<RunId>> known = archive.lacksRuns() ? others.list(query) : Optional.empty();
    return known.orElseGet(() -> listHere(query));
  }

  @Override
  public RunSearch search() {
    return new RunSearch(
        state().runs(),
        () -> {
          // The lock waits for runs that have left the state and are not yet in the archive.
          read(State::index);
          return archive.snapshot();
        });
  }

  @Override
  public boolean count(RunFilter filter, RunTally into) {
    return (!knowsAll() && others.count(filter, into)) || ReplicatedState.super.count(filter, into);
  }

  /** As {@link #list}, but only what this member knows. */
  public List<RunId> listHere(RunQuery query) {
    // Live first: a run that ends in between is then found twice, not never.
    TreeSet<RunId> found = new TreeSet<>(Comparator.reverseOrder());
    for (Run run : state().runs().headMap(query.beforeId(), false).descendingMap().values()) {
      if (found.size() == query.limit()) {
        break;
      }
      if (query.matches(run)) {
        found.add(run.id());
      }
    }
    found.addAll(archive.list(query));
    return found.stream().limit(query.limit()).toList();
  }

  /** Completes with true once the log entry is applied here, or with false after the time. */
  public CompletionStage<Boolean> awaitApplied(long index, Duration max) {
    return loop.applied()
        .await(index)
        .thenApply(_ -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, max.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public Wakeups wakeups() {
    return wakeups;
  }

  @Override
  public ChangeLog changes() {
    return loop.changes();
  }

  @Override
  public CompletionStage<InputTaken> input(AttemptKey attempt, InputPart part) {
    WorkerId holder = holder(attempt);
    return attached(holder) ? inputHere(attempt, part) : others.input(holder, attempt, part);
  }

  /**
   * For an attempt whose worker is told here what to do.
   *
   * @throws IllegalStateException if it is not
   */
  public CompletionStage<InputTaken> inputHere(AttemptKey attempt, InputPart part) {
    WorkerId holder = holder(attempt);
    return loop.attached(holder)
        .orElseThrow(() -> new IllegalStateException(holder + " is not connected here"))
        .input(attempt, part);
  }

  private WorkerId holder(AttemptKey attempt) {
    return live(attempt.run())
        .flatMap(run -> run.task(run.spec().indexOf(attempt.task())).live())
        .map(Attempt::worker)
        .orElse(settings.workerId());
  }

  @Override
  public ReadBarrier barrier() {
    return barrier;
  }

  @Override
  public void fetched(RunId run) {
    if (!loop.fetched(run)) {
      fetched.add(run);
    }
  }

  @Override
  public ServerFacts facts() {
    return facts.get();
  }

  @Override
  public ClusterAdmin admin() {
    return others.admin();
  }

  /** Where another member leads, its disk counts. */
  @Override
  public Optional<String> refusal() {
    return !leads() && log.group().leader().isPresent() ? Optional.empty() : refusalHere();
  }

  /** Why this member's own disk takes nothing new, if so. */
  public Optional<String> refusalHere() {
    return log.refusal();
  }

  private static CompletionStage<Decision> translated(CompletionStage<Decision> stage) {
    return stage.exceptionally(
        failure -> {
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          throw cause instanceof LogException e
              ? new StateUnavailable(StateUnavailable.Kind.valueOf(e.kind().name()), message(e))
              : new StateUnavailable(StateUnavailable.Kind.OUTCOME_UNKNOWN, "the log failed");
        });
  }

  private static String message(LogException e) {
    return e.getMessage() == null ? e.kind().name() : e.getMessage();
  }
}
