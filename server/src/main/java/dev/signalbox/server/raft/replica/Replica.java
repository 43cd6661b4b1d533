package dev.signalbox.server.raft.replica;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Log;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * This server's member of the Raft group. It serves reads, and delegates everything else to {@link
 * #commands}, {@link #history}, {@link #workers} and {@link #leases}.
 */
public final class Replica implements ReplicatedState {
  private final StateApplier applier;
  private final WaitingRuns waitingRuns = new WaitingRuns(System::nanoTime);
  private final Log log;
  private final CommandRouter commands;
  private final LeaseGrants leases;
  private final ReadRounds barrier;

  /** Whether this server has led since it became the only member, and so is up to date. */
  private volatile boolean ledAlone;

  /** Runs that clients have polled here, and whose leases the leader has yet to renew. */
  private final Set<RunId> fetched = ConcurrentHashMap.newKeySet();

  /** The log must apply its entries to {@code applier}. */
  public Replica(StateApplier applier, Log log, LeaderPort leader, Timers timers) {
    this.applier = applier;
    this.log = log;
    this.commands = new CommandRouter(applier, log, leader, timers);
    this.leases = new LeaseGrants(applier, log.group(), timers);
    this.barrier =
        new ReadRounds(
            log.group(),
            this::isOnlyServer,
            () -> leads() ? readIndex() : leader.readIndex(level()),
            applier.applied(),
            timers);
  }

  public CommandRouter commands() {
    return commands;
  }

  /** The runs that this server has, without asking others. */
  public RunHistory history() {
    return new LocalHistory(this, applier.ports().archive());
  }

  public AttachedWorkers workers() {
    return applier.workers();
  }

  public LeaseGrants leases() {
    return leases;
  }

  /** Enables the leader's duties, which then run whenever this server is the leader. */
  public void start() {
    commands.start();
  }

  /** Fires timers and renews the leader's own lease. Called a few times a second, or when due. */
  public void tick() {
    applier.tick();
    var _ = barrier.leaderlessNs();
    if (!isOnlyServer() && leads()) {
      leases.renewOwn();
    }
  }

  /** The delay until the next {@link #tick} is due, at most {@code maxMs}. */
  public long idleMs(long maxMs) {
    return applier.idleMs(maxMs);
  }

  public boolean leads() {
    return applier.leadingNow();
  }

  /** Whether the group has no other member. */
  public boolean alone() {
    return log.group().members().all().count() <= 1;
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
   * On the leader, returns a log index that covers every change that any server has acknowledged or
   * shown. See {@link Group#confirmLeadership} for failures and threading.
   */
  public CompletionStage<Long> readIndex() {
    return log.group().confirmLeadership().thenApply(_ -> index());
  }

  /**
   * The version of the replicated settings. A write that is conditional on it ({@code
   * Command.IfSettings}) need not first wait for this server to catch up with the leader. Empty if
   * the feature level lacks that command, or on a single server, which never has to wait.
   */
  public OptionalLong settingsVersion() {
    State now = state();
    return isOnlyServer() || !now.level().has(Feature.SETTINGS_VERSIONS)
        ? OptionalLong.empty()
        : OptionalLong.of(now.settings().version());
  }

  /** Completes with true once the log entry is applied here, or with false after the timeout. */
  public CompletionStage<Boolean> awaitApplied(long index, Duration timeout) {
    return applier
        .applied()
        .await(index)
        .thenApply(_ -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public ReadBarrier barrier() {
    return barrier;
  }

  @Override
  public long index() {
    return applier.applied().get();
  }

  @Override
  public <T> T read(Function<State, T> view) {
    return applier.read(view);
  }

  @Override
  public State state() {
    return applier.state();
  }

  public StateCodec.Copy copyState() {
    return applier.copy();
  }

  public FeatureLevel level() {
    return state().level();
  }

  public WorkerPolicy policy() {
    return state().readyQueues().policy();
  }

  /** All workers of the cluster, each with at most {@code attemptsMax} of its attempts. */
  public List<WorkerStatus> workerStatuses(int attemptsMax) {
    return applier.workerStatuses(attemptsMax);
  }

  @Override
  public Optional<Run> live(RunId run) {
    return state().run(run).map(live -> waitingRuns.explained(live, state()));
  }

  /** The smallest id of a live run, or the largest long if there is none. */
  public long oldestLive() {
    var first = state().runs().firstEntry();
    return first == null ? Long.MAX_VALUE : first.getKey();
  }

  @Override
  public Wakeups wakeups() {
    return applier.ports().wakeups();
  }

  @Override
  public ChangeLog changes() {
    return applier.changes();
  }

  @Override
  public void fetched(RunId run) {
    if (!applier.fetched(run)) {
      fetched.add(run);
    }
  }

  /** Removes and returns the recently polled runs, whose leases the leader must renew. */
  public List<RunId> takeFetched() {
    List<RunId> taken = List.copyOf(fetched);
    taken.forEach(fetched::remove);
    return taken;
  }
}
