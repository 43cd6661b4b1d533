package dev.signalbox.sim;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.leader.LeaderClock;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.replica.Replay;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.StateApplier;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.server.store.output.OutputStore;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.LeaseDeadline;
import dev.signalbox.worker.session.Reports;
import dev.signalbox.worker.session.Worker;
import dev.signalbox.worker.session.WorkerContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * A cluster member from its start to its crash: the real apply loop, leases and worker, wired to
 * the simulated log and network.
 */
final class SimMember implements Served {
  private static final long TICK_MS = 100;
  private static final long LEASE_ROUND_MS = 500;
  private static final long WRITE_MS = 1_000;
  private static final Duration LEASE = Duration.ofSeconds(4);

  private final ClusterSimulation.Shared shared;
  private final Machine machine;
  private final Life life;
  private final SimArchive archive;
  private final OutputStore output;
  private final ReplicaSettings settings;
  private final MemberLog log;
  private final Replica node;
  private final List<Engine> engines = new ArrayList<>();

  /** The parts that survive a member's crash: its disk, task processes and clock. */
  record Machine(int number, SimDisk disk, SimProcesses place, SimClock clock) {}

  static String name(int number) {
    return "n" + (number + 1);
  }

  SimMember(ClusterSimulation.Shared shared, Machine machine) {
    this.shared = shared;
    this.machine = machine;
    World world = shared.world();
    life = new Life(world);
    archive = new SimArchive(world, machine.disk(), shared.bug());
    output = new OutputStore(shared.output());
    settings =
        new ReplicaSettings(
            new WorkerId(name(machine.number())),
            SimServer.SETTINGS.worker().slots(),
            new ReplicaSettings.Limits(100_000, 100_000, Long.MAX_VALUE),
            shared.bug() == Bug.LEASE_MARGIN_NEGATIVE ? Duration.ofMillis(500) : LEASE,
            SimServer.SETTINGS.queues());
    WorkerContext context =
        new WorkerContext(
            (key, task) -> output.file(key.run(), task, key.number()),
            life::order,
            (what, delayMs) -> life.later(delayMs, what),
            world::fraction,
            (key, bytes) -> copied(key),
            UnaryOperator.identity(),
            WorkerContext.Compiling.NOTHING);
    SimClock clock = machine.clock();
    Worker worker =
        new Worker(context, new ToNode(), new LeaseDeadline(clock::nanos))
            .with(List.of("fake"), this::engine)
            .with(List.of(Action.Wait.KIND), listener -> new SimWaits(world, life, listener));
    ServerClocks clocks =
        new ServerClocks(new LeaderClock(world.wall(), clock::nanos), clock::nanos, clock::nanos);
    StateApplier.Ports ports =
        new StateApplier.Ports(archive, worker, clocks, new Wakeups(), settings);
    StateApplier loop = new StateApplier(ports, Replay.DEFAULT);
    log = new MemberLog(this, shared, loop);
    node = new Replica(loop, log, new SimOthers(this, shared), life);
  }

  private Engine engine(dev.signalbox.worker.engine.AttemptListener listener) {
    Engine engine = machine.place().open(listener, life::run);
    engines.add(engine);
    return engine;
  }

  /** Simulates the delay of copying an attempt's output to another machine. */
  private CompletionStage<Void> copied(AttemptKey key) {
    CompletableFuture<Void> copied = new CompletableFuture<>();
    life.later(
        1 + shared.world().below(100),
        () -> {
          shared.checker().copied(key);
          copied.complete(null);
        });
    return shared.bug() == Bug.END_BEFORE_COPY ? CompletableFuture.completedStage(null) : copied;
  }

  /** Sends the worker's reports to the current leader. */
  private final class ToNode implements Reports {
    @Override
    public CompletionStage<Decision> report(Command command) {
      return node.commands().report(DatasetJobs.withAnnouncement(command));
    }

    @Override
    public void grown(AttemptKey key, long bytes) {
      node.wakeups().wake(key.run());
    }
  }

  void start() {
    shared.world().trace("member starts", number());
    node.start();
    log.open(machine.disk());
    shared.group().join(this);
    life.every(TICK_MS, node::tick);
    life.every(LEASE_ROUND_MS, this::renewLease);
    life.every(WRITE_MS, archive::write);
    life.every(1_000 + shared.world().below(3_000), () -> log.takeSnapshot(machine.disk()));
  }

  void crash() {
    shared.world().trace("member crashes", number());
    shared.group().look();
    life.end();
    if (log.leading()) {
      shared.checker().leads(false);
    }
    log.close();
    engines.forEach(Engine::close);
    archive.crash(false);
  }

  /** Renews the worker's lease. As in production, the lease is timed from before the request. */
  private void renewLease() {
    int leader = shared.group().leaderFor(number());
    if (node.leads() || leader < 0 || leader == number()) {
      return;
    }
    long untilNs = machine.clock().nanos() + LEASE.toNanos();
    SimGroup group = shared.group();
    group.send(
        number(),
        leader,
        to -> {
          CompletionStage<Duration> granted = to.node.leases().renew(settings.worker(), true);
          long index = to.node.index();
          var _ =
              granted.thenAccept(
                  lease -> {
                    if (lease.isPositive()) {
                      group.send(leader, number(), me -> me.mayWork(index, untilNs));
                    }
                  });
        });
  }

  /** Extends the lease once this member has applied the log up to the leader's index. */
  private void mayWork(long index, long untilNs) {
    if (node.index() >= index) {
      node.workers().extendLease(node.workers().own(), untilNs);
    } else if (machine.clock().nanos() < untilNs) {
      life.later(10, () -> mayWork(index, untilNs));
    }
  }

  /** Called when this member becomes leader. */
  void leads() {
    if (shared.bug() == Bug.LEASES_FORGOTTEN) {
      for (int other = 0; other < SimGroup.SIZE; other++) {
        if (other != number()) {
          Command lost = new AttemptCommand.LoseWorker(new WorkerId(name(other)), 0.5, true);
          node.commands().proposeHere(List.of(lost), Origin.INTERNAL);
        }
      }
    }
  }

  int number() {
    return machine.number();
  }

  @Override
  public void read(Runnable read) {
    if (bug() == Bug.READ_WITHOUT_BARRIER) {
      read.run();
    } else {
      Served.super.read(read);
    }
  }

  @Override
  public Life life() {
    return life;
  }

  MemberLog log() {
    return log;
  }

  Bug bug() {
    return shared.bug();
  }

  @Override
  public Replica node() {
    return node;
  }

  @Override
  public SimArchive archive() {
    return archive;
  }

  @Override
  public OutputStore output() {
    return output;
  }

  @Override
  public boolean ready() {
    return life.awake();
  }
}
