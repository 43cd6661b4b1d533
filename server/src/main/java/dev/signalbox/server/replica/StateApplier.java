package dev.signalbox.server.replica;

import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.state.Effect;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.Event;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.leader.Leader;
import dev.signalbox.server.leader.NodeClock;
import dev.signalbox.server.leader.NodeSettings;
import dev.signalbox.server.leader.Proposer;
import dev.signalbox.server.log.Applier;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.SnapshotWriter;
import dev.signalbox.worker.session.WorkerPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The node's loop without its threads: entries go in, the state changes, readers are told, and on
 * the leader what follows is proposed and the worker told. One lock guards the state. While it is
 * held, the only wait for a disk is that for a history writer whose backlog is full.
 */
public final class StateApplier implements Applier {
  /** What the loop needs from outside. Wired once, before the log opens. */
  public record Ports(
      Archive archive,
      WorkerPort worker,
      NodeClock clock,
      Consumer<RunId> wake,
      NodeSettings settings) {}

  /** A lease that does not end: nobody else could take this worker's attempts. */
  static final long ENDLESS = Long.MAX_VALUE;

  private final Ports ports;
  private final AppliedIndex applied = new AppliedIndex();
  private final FeatureLevel first;
  private final ReplayCheck replayCheck;
  private final ChangeLog changes = new ChangeLog();
  private State state;
  // What readers see. While the log is read again, in a life that had been further, that is the
  // state of before: reads never go back in time.
  private volatile State shown;
  private @Nullable Proposer proposer;
  private Group group = Group.ALONE;
  private volatile boolean leads;

  /** Null while another member leads. */
  private volatile @Nullable Leader leader;

  private final Map<WorkerId, AttachedWorker> attached = new ConcurrentHashMap<>();
  private final AttachedWorker own;
  private boolean stopping;
  private volatile BiConsumer<Command.LoseWorker, Decision.Accepted> losses = (_, _) -> {};
  private volatile BiConsumer<State, Decision.Accepted> appliedAsLeader = (_, _) -> {};

  public StateApplier(Ports ports) {
    this(ports, Replay.DEFAULT);
  }

  public StateApplier(Ports ports, Replay replay) {
    this.ports = ports;
    first = replay.first();
    replayCheck = new ReplayCheck(ports.archive(), replay.contradiction());
    state = new State(first);
    shown = state;
    own = attach(ports.settings().workerId(), ports.worker());
  }

  /**
   * From now on the loop proposes through this. A log may lead before it is known here, so the
   * leader's duties begin with whichever comes last.
   */
  synchronized void proposeTo(Proposer to, Group members) {
    proposer = to;
    group = members;
    if (leads) {
      beginLeading(to);
    }
  }

  // ---- the log -------------------------------------------------------------------------------

  @Override
  public synchronized void restore(@Nullable Path snapshotDir, long index) throws IOException {
    State restored = StateFile.read(snapshotDir, index, first);
    // The state's own index: the snapshot's may be of an entry of the log itself, of which neither
    // state nor archive hears when the log is read again.
    ports.archive().logBegins(restored.index());
    state = restored;
    show();
    changes.skipTo(restored.index());
    applied.advance(shown.index());
    following();
    attached.values().forEach(AttachedWorker::forgetLease);
  }

  @Override
  public void apply(long index, byte[] entry, @Nullable Object local) {
    Proposer.Batch batch = local instanceof Proposer.Batch b ? b : null;
    Entry read =
        batch == null ? Entry.decode(entry) : new Entry(Entry.timeMs(entry), batch.commands());
    List<Decision> decisions = new ArrayList<>(read.commands().size());
    List<Effect> effects = new ArrayList<>();
    synchronized (this) {
      List<Run> ended = new ArrayList<>();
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
            if (command instanceof Command.LoseWorker loss) {
              losses.accept(loss, accepted);
            }
          }
        }
      }
      replayCheck.applied(state, ended);
      if (!ended.isEmpty()) {
        ports.archive().append(index, ended);
      }
      tell(effects);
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
  }

  private void wake(Decision decision) {
    if (decision instanceof Decision.Accepted accepted) {
      RunId last = null;
      for (Event event : accepted.events()) {
        if (event instanceof Event.OfRun(RunEvent ofRun) && !ofRun.run().equals(last)) {
          last = ofRun.run();
          ports.wake().accept(last);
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
    // So that the archive knows that nothing is missing up to here, though no run ended lately.
    ports.archive().append(state.index(), List.of());
    return dir -> {
      file.write(dir);
      // After a snapshot the log forgets how the runs of before have ended.
      ports.archive().flush();
    };
  }

  @Override
  public synchronized void leading(long term) {
    long archived = ports.archive().durableIndex();
    if (archived > state.index()) {
      throw new IllegalStateException(
          "SB-HISTORY-409: history/ has runs up to entry "
              + archived
              + " of the log, and the log in raft/ ends at "
              + state.index()
              + ": a part of it is missing. Restore the whole data directory from one backup, or"
              + " begin anew with an empty one");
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
    keepWorking(begun);
  }

  /**
   * Whether no other process can depend on the old level: the log is new, or this server's alone.
   */
  public synchronized boolean raisesLevelAtOnce() {
    boolean alone =
        group.members().all().count() <= 1
            && state.workers().stream().allMatch(worker -> worker.id().equals(own.id()));
    return state.level().isBelow(FeatureLevel.CURRENT) && (alone || state.index() == 0);
  }

  /** Any thread may call this, with locks of the log held: so it takes none. */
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

  /** Called a few times a second. Proposes what has become due. */
  public synchronized void tick() {
    Leader now = leader;
    if (now != null) {
      keepWorking(now);
      now.tick();
    }
  }

  /** When {@link #tick} should be called next, if that is before a time. */
  synchronized long idleMs(long maxMs) {
    Leader now = leader;
    return now == null ? maxMs : now.idleMs(maxMs);
  }

  /** A server without other members needs no lease. In a cluster, {@link Node} renews it. */
  private void keepWorking(Leader now) {
    now.renew(ports.settings().worker(), !stopping);
    if (group.members().all().count() <= 1) {
      mayWork(ENDLESS);
    }
  }

  synchronized boolean stopping() {
    return stopping;
  }

  /** What goes last into every entry of this leader. May be called by any thread. */
  Optional<Command> closing() {
    return Optional.ofNullable(leader).map(Leader::closing);
  }

  /** The worker's new lease; zero if this member does not lead, or does not know the worker yet. */
  synchronized Duration renew(Command.RegisterWorker worker, boolean takesNew) {
    Leader now = leader;
    return now != null && now.renew(worker, takesNew) ? now.lease() : Duration.ZERO;
  }

  synchronized void signOff(WorkerId worker) {
    stopping |= worker.equals(own.id());
    Leader now = leader;
    if (now != null) {
      now.signOff(worker);
    }
  }

  /** The listener hears of each worker that is lost while this member leads. It must not block. */
  public void onWorkerLost(BiConsumer<Command.LoseWorker, Decision.Accepted> listener) {
    losses = listener;
  }

  /** The same for each accepted command, with the state after it. A replay does not call it. */
  public void onAppliedAsLeader(BiConsumer<State, Decision.Accepted> listener) {
    appliedAsLeader = listener;
  }

  // ---- workers ------------------------------------------------------------------

  /** This member's own worker may work until then, see {@link AttachedWorker#mayWork}. */
  void mayWork(long untilNs) {
    mayWork(own, untilNs);
  }

  /** The same for any that is still attached. */
  synchronized void mayWork(AttachedWorker worker, long untilNs) {
    if (worker.equals(attached.get(worker.id()))) {
      worker.mayWork(untilNs, state);
    }
  }

  /** From its first lease on the worker is told here what to do. */
  AttachedWorker attach(WorkerId id, WorkerPort port) {
    AttachedWorker worker = new AttachedWorker(id, port, ports.clock()::leaseNanos);
    attached.put(id, worker);
    return worker;
  }

  void detach(AttachedWorker worker) {
    attached.remove(worker.id(), worker);
  }

  Optional<AttachedWorker> attached(WorkerId worker) {
    return Optional.ofNullable(attached.get(worker));
  }

  /**
   * Stops what runs here of a run before the log has it. The state hears of it by the ends at the
   * latest.
   */
  synchronized void stopUnwritten(RunId run, StopCause cause) {
    for (AttachedWorker worker : attached.values()) {
      state.worker(worker.id()).stream()
          .flatMap(known -> known.held().stream())
          .filter(ref -> ref.run() == run.value())
          .map(ref -> AttachedWorker.held(ref, state))
          // What cleans up is only ended when all is to end at once.
          .filter(held -> cause == StopCause.AT_ONCE || !cleansUp(held))
          .map(held -> stop(held, worker.id(), cause))
          .forEach(stop -> worker.tell(stop, state));
    }
  }

  private static boolean cleansUp(WorkerPort.Held held) {
    return held.run().taskSpec(held.task()).when().rule() == TriggerRule.ALWAYS;
  }

  private static Effect stop(WorkerPort.Held held, WorkerId worker, StopCause cause) {
    long graceMs = held.run().taskSpec(held.task()).graceMs();
    return new Effect.StopAttempt(held.key(), worker, cause, graceMs);
  }

  private void tell(List<Effect> effects) {
    for (Effect effect : effects) {
      AttachedWorker worker = attached.get(effect.worker());
      if (worker != null) {
        worker.tell(effect, state);
      }
    }
  }

  /** All that the state knows, each with at most so many of its attempts. */
  synchronized List<WorkerStatus> workers(int attemptsMax) {
    Leader now = leader;
    return state.workers().stream()
        .map(
            worker ->
                new WorkerStatus(
                    worker.id(),
                    worker.slots(),
                    List.copyOf(worker.labels()),
                    worker.held().size(),
                    worker.held().stream()
                        .limit(attemptsMax)
                        .map(ref -> AttachedWorker.held(ref, state).key())
                        .toList(),
                    now == null ? OptionalLong.empty() : now.silentNs(worker.id())))
        .toList();
  }

  // ---- readers -------------------------------------------------------------------------------

  /** The state's live runs may be read by any thread; all else of it only through this class. */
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

  /** Whether something runs, waits or will begin by itself, or a client watches for changes. */
  public boolean busy() {
    return liveRuns() > 0
        || changes.hasReaders()
        || shown.jobs().anyScheduled()
        || shown.backfills().live().stream().anyMatch(b -> b.next().isPresent());
  }

  public long liveRuns() {
    return shown.liveRuns();
  }

  /** False if this member does not lead: the leader must be told. */
  boolean fetched(RunId run) {
    Leader now = leader;
    if (now != null) {
      now.fetched(run);
    }
    return now != null;
  }

  /** Whether the log has been read to its end, and this node leads. */
  public boolean leadingNow() {
    return leader != null;
  }

  Ports ports() {
    return ports;
  }

  AppliedIndex applied() {
    return applied;
  }
}
