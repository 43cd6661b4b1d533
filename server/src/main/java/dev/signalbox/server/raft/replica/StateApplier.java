package dev.signalbox.server.raft.replica;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.leader.Leader;
import dev.signalbox.server.raft.leader.Proposer;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.SnapshotWriter;
import dev.signalbox.worker.session.WorkerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries to the state, and passes the results to the archive, the workers, waiting
 * readers and, on the leader, the {@link Leader}. It has no thread. One lock guards the state.
 * Under that lock, it waits for the disk only if the history writer's backlog is full.
 */
public final class StateApplier implements Applier {
  public record Ports(
      Archive archive,
      WorkerPort worker,
      ServerClocks clock,
      Wakeups wakeups,
      ReplicaSettings settings) {}

  /** The lease of a single server, whose attempts no other worker could take over. */
  static final long ENDLESS = Long.MAX_VALUE;

  private final Ports ports;
  private final AppliedIndex applied = new AppliedIndex();
  private final FeatureLevel first;
  private final ReplayCheck replayCheck;
  private final ChangeLog changes = new ChangeLog();
  private State state;
  // The state that readers see. After a snapshot restore, the old state remains here until the
  // replay has caught up, so that reads never go back in time.
  private volatile State shown;
  private @Nullable Proposer proposer;
  private Group group = Group.ALONE;
  private volatile boolean leads;
  private volatile boolean hasLed;

  /** Null while another member leads. */
  private volatile @Nullable Leader leader;

  private final AttachedWorkers workers;
  private boolean stopping;
  private volatile BiConsumer<AttemptCommand.LoseWorker, Decision.Accepted> losses = (_, _) -> {};
  private volatile BiConsumer<State, Decision.Accepted> appliedAsLeader = (_, _) -> {};

  public StateApplier(Ports ports, Replay replay) {
    this.ports = ports;
    first = replay.first();
    replayCheck = new ReplayCheck(ports.archive(), replay.contradiction());
    state = new State(first);
    shown = state;
    workers = new AttachedWorkers(this, () -> state, ports);
  }

  /** Sets the proposer, and starts the leader's duties if the election was already won. */
  synchronized void proposeTo(Proposer to, Group members) {
    proposer = to;
    group = members;
    if (leads) {
      beginLeading(to);
    }
  }

  @Override
  public synchronized void restore(@Nullable Path snapshotDir, long index) throws IOException {
    State restored = StateFile.read(snapshotDir, index, first);
    // The snapshot's index may be that of a Raft-internal entry, which the archive never sees.
    ports.archive().logBegins(restored.index());
    state = restored;
    show();
    changes.skipTo(restored.index());
    applied.advance(shown.index());
    following();
    workers.forgetLeases();
  }

  @Override
  public boolean apply(long index, byte[] entry, @Nullable Object local) {
    Proposer.Batch batch = local instanceof Proposer.Batch b ? b : null;
    Entry read =
        batch == null ? Entry.decode(entry) : new Entry(Entry.timeMs(entry), batch.commands());
    List<Decision> decisions = new ArrayList<>(read.commands().size());
    List<Effect> effects = new ArrayList<>();
    List<Run> ended = new ArrayList<>();
    synchronized (this) {
      for (Command command : read.commands()) {
        Decision decision = state.apply(index, read.timeMs(), command);
        decisions.add(decision);
        if (decision instanceof Decision.Accepted accepted) {
          effects.addAll(accepted.effects());
          ended.addAll(accepted.ended());
        }
        Leader now = leader;
        if (now != null) {
          now.applied(command.unwrapped(), decision);
          if (decision instanceof Decision.Accepted accepted) {
            appliedAsLeader.accept(state, accepted);
            if (command instanceof AttemptCommand.LoseWorker loss) {
              losses.accept(loss, accepted);
            }
          }
        }
      }
      replayCheck.applied(state, ended);
      if (!ended.isEmpty()) {
        ports.archive().append(index, ended);
      }
      workers.send(effects);
      show();
      changes.append(state.index(), StateChange.of(state, decisions));
      applied.advance(shown.index());
    }
    decisions.forEach(this::wake);
    if (batch != null) {
      for (int i = 0; i < batch.outcomes().size(); i++) {
        batch.outcomes().get(i).complete(decisions.get(i));
      }
    }
    // Followers must learn of this commit at once if their workers or clients may be waiting.
    return !effects.isEmpty() || !ended.isEmpty();
  }

  private void wake(Decision decision) {
    if (decision instanceof Decision.Accepted accepted) {
      RunId last = null;
      for (Event event : accepted.events()) {
        if (event instanceof Event.OfRun(RunEvent ofRun) && !ofRun.run().equals(last)) {
          last = ofRun.run();
          ports.wakeups().wake(last);
        }
      }
    }
  }

  synchronized StateCodec.Copy copy() {
    return StateCodec.copy(state);
  }

  @Override
  public synchronized SnapshotWriter snapshot(long index) {
    SnapshotWriter file = StateFile.writerOf(StateCodec.copy(state));
    // Advances the archive's index, even if no run has ended since its last append.
    ports.archive().append(state.index(), List.of());
    return dir -> {
      file.write(dir);
      // The log is truncated after a snapshot, so the finished runs must be durable first.
      ports.archive().flush();
    };
  }

  @Override
  public synchronized void leading(long term) {
    long archived = ports.archive().durableIndex();
    if (archived > state.index()) {
      throw new IllegalStateException(
          ErrorCode.HISTORY_AHEAD_OF_LOG.message(
              ("history/ has runs up to entry %s of the log, and the log in raft/ ends at %s: a"
                      + " part of it is missing. Restore the whole data directory from one backup, or"
                      + " begin anew with an empty one")
                  .formatted(archived, state.index())));
    }
    leads = true;
    if (proposer != null) {
      beginLeading(proposer);
    }
  }

  private void beginLeading(Proposer to) {
    Leader begun = new Leader(state, to, ports.clock(), ports.settings(), this::lost);
    leader = begun;
    begun.begin(raisesLevelAtOnce());
    hasLed = true;
    renewOwnLease(begun);
  }

  /** True if the level is outdated, and the log is empty or there is no other server or worker. */
  public synchronized boolean raisesLevelAtOnce() {
    boolean alone =
        group.members().all().count() <= 1
            && state.workers().stream()
                .allMatch(worker -> worker.id().equals(ports.settings().workerId()));
    return state.level().isBelow(FeatureLevel.CURRENT) && (alone || state.index() == 0);
  }

  /** Not synchronized, because the caller may hold the Raft log's locks, which could deadlock. */
  @Override
  public void following() {
    leads = false;
    leader = null;
  }

  private synchronized void lost(Command command) {
    Leader now = leader;
    if (now != null) {
      now.lost(command);
    }
  }

  /** Called a few times a second. On the leader, proposes the commands of due timers. */
  public synchronized void tick() {
    Leader now = leader;
    if (now != null) {
      renewOwnLease(now);
      now.tick();
    }
  }

  synchronized long idleMs(long maxMs) {
    Leader now = leader;
    return now == null ? maxMs : now.idleMs(maxMs);
  }

  /** A single server's worker gets an endless lease. In a cluster, see {@link LeaseGrants}. */
  private void renewOwnLease(Leader now) {
    now.renew(ports.settings().worker(), !stopping);
    if (group.members().all().count() <= 1) {
      workers.extendLease(workers.own(), ENDLESS);
    }
  }

  /** Returns once the state's lock was free. See {@link StallDetector}. */
  public synchronized void awaitLock() {}

  synchronized boolean stopping() {
    return stopping;
  }

  /** The task assignment command that the leader adds to each log entry. Thread-safe. */
  Optional<Command> closing() {
    return Optional.ofNullable(leader).map(Leader::closing);
  }

  /** The worker's new lease; zero if this member does not lead, or does not know the worker yet. */
  synchronized Duration renew(QueueCommand.RegisterWorker worker, boolean takesNew) {
    Leader now = leader;
    return now != null && now.renew(worker, takesNew) ? now.lease() : Duration.ZERO;
  }

  synchronized void signOff(WorkerId worker) {
    stopping |= worker.equals(ports.settings().workerId());
    Leader now = leader;
    if (now != null) {
      now.signOff(worker);
    }
  }

  /** Reports each worker that is lost while this server leads. The listener must not block. */
  public void onWorkerLost(BiConsumer<AttemptCommand.LoseWorker, Decision.Accepted> listener) {
    losses = listener;
  }

  /**
   * Adds a non-blocking listener for each command accepted as the leader, with the resulting state.
   * A replay does not call it.
   */
  public void onAppliedAsLeader(BiConsumer<State, Decision.Accepted> listener) {
    appliedAsLeader = appliedAsLeader.andThen(listener);
  }

  AttachedWorkers workers() {
    return workers;
  }

  /** Takes the lock for one worker at a time. */
  List<WorkerStatus> workerStatuses(int attemptsMax) {
    return read(_ -> state.workers()).stream()
        .flatMap(worker -> status(worker.id(), attemptsMax).stream())
        .toList();
  }

  private synchronized Optional<WorkerStatus> status(WorkerId id, int attemptsMax) {
    Leader now = leader;
    return state
        .worker(id)
        .map(
            worker ->
                new WorkerStatus(
                    id,
                    worker.slots(),
                    List.copyOf(worker.labels()),
                    worker.held().size(),
                    worker.taken(),
                    worker.held().stream()
                        .limit(attemptsMax)
                        .map(ref -> AttachedWorker.liveKey(ref, state))
                        .toList(),
                    now == null ? OptionalLong.empty() : now.silentNs(id)));
  }

  /** See {@link ReplicatedState#state}. */
  State state() {
    return shown;
  }

  private void show() {
    if (state.index() >= shown.index()) {
      shown = state;
    }
  }

  /** See {@link ReplicatedState#read}. */
  synchronized <T> T read(Function<State, T> view) {
    return view.apply(shown);
  }

  ChangeLog changes() {
    return changes;
  }

  /** Whether any run is live or scheduled, or a client is watching for changes. */
  public boolean busy() {
    return liveRuns() > 0
        || changes.hasReaders()
        || shown.jobs().anyScheduled()
        || shown.backfills().live().stream().anyMatch(b -> b.next().isPresent());
  }

  public long liveRuns() {
    return shown.liveRuns();
  }

  /** Renews a polled run's lease. Returns false on a follower, which must forward the renewal. */
  boolean fetched(RunId run) {
    Leader now = leader;
    if (now != null) {
      now.fetched(run);
    }
    return now != null;
  }

  /** Whether this server is the leader, and has applied the whole log. */
  public boolean leadingNow() {
    return hasLed && leader != null;
  }

  /**
   * Whether this process has ever led. Until then its clock for log entries is the wall clock,
   * which is ahead of the log's time if the cluster was ever down for long.
   */
  boolean hasLed() {
    return hasLed;
  }

  public Ports ports() {
    return ports;
  }

  AppliedIndex applied() {
    return applied;
  }
}
