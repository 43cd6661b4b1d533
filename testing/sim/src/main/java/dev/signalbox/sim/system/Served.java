package dev.signalbox.sim.system;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.server.raft.leader.LeaderClock;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.replica.ReadBarrier;
import dev.signalbox.server.raft.replica.Replay;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.StateApplier;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.server.store.output.OutputStore;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.world.Bug;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.LeaseDeadline;
import dev.signalbox.worker.session.Reports;
import dev.signalbox.worker.session.Worker;
import dev.signalbox.worker.session.WorkerContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A server process from its start to its crash: the real apply loop and worker, wired to fakes. */
public abstract class Served implements Reports {
  private static final long TICK_MS = 100;
  private static final long WRITE_MS = 1_000;

  /** The parts that survive a crash of the process. */
  record Host(int number, SimDisk disk, SimProcesses place, SimClock clock) {
    static Host create(Checker checker, int number, Path dir, SimClock clock) {
      SimDisk disk = new SimDisk(dir);
      var place = new SimProcesses(checker, disk.newDir(), clock);
      checker.places().add(place);
      return new Host(number, disk, place, clock);
    }
  }

  final World world;
  final Checker checker;
  final Bug bug;
  final Host host;
  final Life life;
  final SimArchive archive;
  final OutputStore output;
  private final List<Engine> engines = new ArrayList<>();

  Served(Checker checker, Host host, Path outputDir) {
    this.checker = checker;
    this.host = host;
    world = checker.scenario().world();
    bug = checker.scenario().bug();
    life = new Life(world);
    archive = new SimArchive(world, host.disk(), bug);
    output = new OutputStore(outputDir);
  }

  public final QueueCommand.RegisterWorker worker() {
    return checker.scenario().workers().get(host.number());
  }

  /** Creates the apply loop and its worker. {@code copy} replicates an attempt's output. */
  final StateApplier wire(Duration lease, Function<AttemptKey, CompletionStage<Void>> copy) {
    var context =
        new WorkerContext(
            (key, task) -> output.file(key.run(), task, key.number()),
            life::order,
            (what, delayMs) -> life.later(delayMs, what),
            world::fraction,
            (key, _) -> copy.apply(key),
            UnaryOperator.identity(),
            WorkerContext.Compiling.NOTHING);
    SimClock clock = host.clock();
    Worker worker =
        new Worker(context, this, new LeaseDeadline(clock::nanos))
            .with(List.of("fake"), this::engine)
            .with(List.of(Action.Wait.KIND), listener -> new SimWaits(world, life, listener));
    var settings =
        new ReplicaSettings(
            worker(),
            new ReplicaSettings.Limits(100_000, 100_000, Long.MAX_VALUE),
            lease,
            Map.of("default", 50, Scenario.SMALL_QUEUE, 2),
            DefaultEngines.NONE);
    var clocks =
        new ServerClocks(new LeaderClock(world.wall(), clock::nanos), clock::nanos, clock::nanos);
    return new StateApplier(
        new StateApplier.Ports(archive, worker, clocks, new Wakeups(), settings), Replay.DEFAULT);
  }

  private Engine engine(AttemptListener listener) {
    engines.add(host.place().open(listener, life::run));
    return engines.getLast();
  }

  void startTimers() {
    life.every(TICK_MS, node()::tick);
    life.every(WRITE_MS, archive::write);
  }

  void die(boolean powerLost) {
    life.end();
    engines.forEach(Engine::close);
    archive.crash(powerLost);
  }

  public abstract Replica node();

  /** Whether the server accepts requests. */
  public abstract boolean ready();

  /** Runs a read once this server has applied all acknowledged writes, or drops it on a timeout. */
  public void read(Runnable read) {
    if (bug == Bug.READ_WITHOUT_BARRIER) {
      read.run();
      return;
    }
    var _ =
        node()
            .barrier()
            .pass(ReadBarrier.READ_TIMEOUT)
            .thenAccept(passed -> life.later(0, passed ? read : () -> {}));
  }

  @Override
  public void grown(AttemptKey key, long bytes) {
    node().wakeups().wake(key.run());
  }

  public void checkOutput(Run run) {
    checker.outputs().check(output, run);
  }

  /** Checks that the history has each finished run once, with its output. */
  void checkHistory() {
    Collection<Run> ended = checker.history().ended();
    for (Run run : ended) {
      Optional<Run> found = node().history().find(run.id());
      Violation.unless(
          found.equals(Optional.of(run)), "I1: %s ended, and history has %s", run.id(), found);
      checkOutput(run);
    }
    long count = archive.count();
    Violation.unless(count == ended.size(), "I10: history has %s runs of %s", count, ended.size());
  }
}
