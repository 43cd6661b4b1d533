package dev.signalbox.server.raft;

import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.ServerContext;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.runtime.Ticker;
import dev.signalbox.server.raft.leader.LeaderClock;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.MemberCalls;
import dev.signalbox.server.raft.log.ratis.RatisConfig;
import dev.signalbox.server.raft.log.ratis.RatisLog;
import dev.signalbox.server.raft.replica.Archive;
import dev.signalbox.server.raft.replica.HashedState;
import dev.signalbox.server.raft.replica.LeaderPort;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.StateApplier;
import dev.signalbox.server.raft.replica.Timers;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.session.WorkerPort;
import java.io.IOException;
import java.time.InstantSource;
import java.util.NavigableMap;
import java.util.function.Function;

/** Builds the Raft layer: the log on this server's disk, and the replica that applies it. */
public final class Raft {
  /** Live runs get a third of the heap. Snapshots, entries and responses need the rest. */
  private static final int HEAP_PER_LIVE_BYTE = 3;

  private static final long TICK_MS = 50;
  private static final int TICKS_UNTIL_IDLE = 20;

  private final StateApplier applier;
  private final HashedState state;
  private final RatisLog log;
  private final Replica replica;
  private long indexAtLastTick;
  private long unchangedTicks;

  /** The log does not run until {@link RatisLog#start}. */
  public Raft(
      ServerContext context,
      StateApplier applier,
      MemberCalls calls,
      Function<Group, LeaderPort> leader)
      throws IOException {
    this.applier = applier;
    state = new HashedState(applier, context.config().cluster().compareEvery());
    log = RatisLog.prepare(logConfig(context, calls), state);
    context.closing().add("hashes of the state", state);
    context.closing().add("log", log);
    log.failed().thenAccept(context.stop());
    replica = new Replica(applier, log, leader.apply(log.group()), Timers.on(context.blocking()));
  }

  /** Builds the state applier's dependencies, with real clocks and the configured limits. */
  public static StateApplier.Ports ports(
      ServerConfig config, Archive archive, QueueCommand.RegisterWorker worker, WorkerPort port) {
    var limits =
        new ReplicaSettings.Limits(
            config.limits().liveRuns(),
            config.limits().jobs(),
            Runtime.getRuntime().maxMemory() / HEAP_PER_LIVE_BYTE);
    var settings =
        new ReplicaSettings(
            worker, limits, config.cluster().lease(), config.queues(), config.engines().defaults());
    var clock =
        new ServerClocks(
            new LeaderClock(InstantSource.system(), System::nanoTime),
            System::nanoTime,
            BootClock::nanos);
    return new StateApplier.Ports(archive, port, clock, new Wakeups(), settings);
  }

  private static RatisConfig logConfig(ServerContext context, MemberCalls calls)
      throws IOException {
    DataDir dataDir = context.dataDir();
    long free = context.config().diskFreeMin().value();
    return new RatisConfig(
        dataDir.dir("raft"),
        dataDir.founded()
            ? RatisConfig.Membership.founder(dataDir.member(), "", calls)
            : RatisConfig.Membership.joiner(dataDir.member(), calls),
        RatisConfig.Snapshots.every(context.config().limits().snapshotEvery().value()),
        new DiskGate.Limits(free, Math.min(free, DiskGate.Limits.DEFAULT.hardFreeMin())));
  }

  public Replica replica() {
    return replica;
  }

  public StateApplier applier() {
    return applier;
  }

  public RatisLog log() {
    return log;
  }

  /** The hashes of the state after recent entries, by index. */
  public NavigableMap<Long, Long> hashes() {
    return state.hashes();
  }

  public void startTimers(Ticker ticker) {
    ticker.again(this::tick, TICK_MS);
  }

  /** Returns the next delay in ms. It is longer on an idle log, but timers still fire on time. */
  private long tick() {
    replica.tick();
    unchangedTicks = replica.index() == indexAtLastTick ? unchangedTicks + 1 : 0;
    indexAtLastTick = replica.index();
    return replica.idleMs(
        unchangedTicks < TICKS_UNTIL_IDLE ? TICK_MS : Ticker.aligned(ServerContext.IDLE_MS));
  }
}
