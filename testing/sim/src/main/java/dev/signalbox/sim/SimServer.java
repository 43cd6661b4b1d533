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
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.replica.LeaderPort;
import dev.signalbox.server.raft.replica.Replay;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.RetentionClock;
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
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A server from its start to its crash: the real apply loop and worker, wired to fakes. */
final class SimServer implements Served {
  static final ReplicaSettings SETTINGS =
      new ReplicaSettings(
          new WorkerId("n1"),
          4,
          new ReplicaSettings.Limits(100_000, 100_000, Long.MAX_VALUE),
          Duration.ofSeconds(30),
          Map.of("default", 50, "small", 2));
  private static final long TICK_MS = 100;
  private static final long WRITE_MS = 1_000;
  private static final long RETENTION_ROUND_MS = 1_000;

  /** Longer than any simulation, so no run should ever expire. */
  private static final long RETENTION_MS = 15L * 24 * 3_600_000;

  private final World world;
  private final Checker checker;
  private final Faults faults;
  private final Bug bug;
  private final SimDisk disk;
  private final SimArchive archive;
  private final OutputStore output;
  private final SimLog log;
  private final Replica node;
  private final RetentionClock retentionClock;
  private final List<Engine> engines = new ArrayList<>();
  private final Life life;

  /** The parts that survive a server crash. */
  record Lasting(World world, SimDisk disk, SimProcesses place, Checker checker, Faults faults) {}

  SimServer(Lasting lasting, Bug bug) {
    world = lasting.world();
    life = new Life(world);
    checker = lasting.checker();
    faults = lasting.faults();
    this.bug = bug;
    disk = lasting.disk();
    archive = new SimArchive(world, disk, bug);
    output = new OutputStore(disk.output());
    WorkerContext context =
        new WorkerContext(
            (key, task) -> output.file(key.run(), task, key.number()),
            life::order,
            (what, delayMs) -> life.later(delayMs, what),
            world::fraction,
            (_, _) -> CompletableFuture.completedStage(null),
            UnaryOperator.identity(),
            WorkerContext.Compiling.NOTHING);
    Worker worker =
        new Worker(context, new Wire(), new LeaseDeadline(world::nanos))
            .with(
                List.of("fake"),
                listener -> {
                  Engine engine = lasting.place().open(listener, life::run);
                  engines.add(engine);
                  return engine;
                })
            .with(List.of(Action.Wait.KIND), listener -> new SimWaits(world, life, listener));
    ServerClocks clock =
        new ServerClocks(new LeaderClock(world.wall(), world::nanos), world::nanos, world::nanos);
    StateApplier.Ports ports =
        new StateApplier.Ports(archive, worker, clock, new Wakeups(), SETTINGS);
    StateApplier loop = new StateApplier(ports, Replay.DEFAULT);
    log = new SimLog(world, lasting.disk(), faults, bug, new SimLog.Parts(loop, checker));
    node = new Replica(loop, log, LeaderPort.none(world.nanos()), life);
    RetentionClock.Seen seen = disk.clock;
    retentionClock =
        new RetentionClock(
            world.wall(),
            world::nanos,
            java.time.Duration.ofMillis(RETENTION_MS),
            seen == null ? RetentionClock.Seen.first(world.wall().millis()) : seen);
  }

  void start() {
    world.trace("node starts");
    if (world.fault(0.4)) {
      // Simulates the start-up time of the task supervisor.
      life.delayOrders(world.below(2_500));
    }
    node.start();
    log.open();
    life.every(TICK_MS, node::tick);
    life.every(WRITE_MS, archive::write);
    life.later(0, this::retain);
    life.every(RETENTION_ROUND_MS, this::retain);
  }

  /** Deletes expired runs, if the wall clock is trustworthy. */
  void retain() {
    OptionalLong now =
        bug == Bug.CLOCK_BELIEVED
            ? OptionalLong.of(world.wall().millis())
            : retentionClock.millis();
    now.ifPresent(
        ms -> archive.expire(ms - RETENTION_MS, runs -> output.delete(runs, node.oldestLive())));
    disk.clock = retentionClock.seen();
  }

  /**
   * Simulates a process crash.
   *
   * @param powerLost whether the whole machine goes down too
   */
  void crash(boolean powerLost) {
    world.trace(powerLost ? "power lost" : "node crashes");
    life.end();
    log.crash();
    engines.forEach(Engine::close);
    archive.crash(powerLost);
  }

  @Override
  public Replica node() {
    return node;
  }

  SimLog log() {
    return log;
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
    return life.alive() && log.leading();
  }

  @Override
  public Life life() {
    return life;
  }

  /** Passes the worker's reports to the log, with delays, losses and duplicates. */
  private final class Wire implements Reports {
    @Override
    public CompletionStage<Decision> report(Command plain) {
      Command command =
          (bug == Bug.ANNOUNCEMENT_DROPPED && world.fault(0.3))
              ? plain
              : DatasetJobs.withAnnouncement(plain);
      CompletableFuture<Decision> answer = new CompletableFuture<>();
      if (world.fault(faults.lostReport())) {
        life.later(5, () -> answer.completeExceptionally(unknown()));
        return answer;
      }
      boolean answerLost = world.fault(faults.lostReport());
      life.later(
          delayMs(),
          () -> {
            node.commands()
                .report(bugged(command))
                .whenComplete(
                    (decision, failure) -> {
                      if (failure != null || answerLost) {
                        answer.completeExceptionally(unknown());
                      } else {
                        answer.complete(decision);
                      }
                    });
          });
      if (world.fault(faults.lateReport())) {
        life.later(delayMs() + world.below(1_000), () -> node.commands().report(bugged(command)));
      }
      return answer;
    }

    private long delayMs() {
      return world.fault(faults.lateReport()) ? world.below(600) : 0;
    }

    private Command bugged(Command command) {
      if (bug != Bug.FENCE_OFF) {
        return command;
      }
      return switch (command) {
        case AttemptCommand.ReportStarted(AttemptKey key, long startedMs) ->
            new AttemptCommand.ReportStarted(checker.liveKey(key), startedMs);
        case AttemptCommand.ReportEnded end ->
            new AttemptCommand.ReportEnded(
                checker.liveKey(end.key()),
                end.outcome(),
                end.startedMs(),
                end.random(),
                end.datasets(),
                end.events());
        default -> command;
      };
    }

    private static LogException unknown() {
      return new LogException(LogException.Kind.OUTCOME_UNKNOWN, "lost on the way");
    }

    @Override
    public void grown(AttemptKey key, long bytes) {
      node.wakeups().wake(key.run());
    }
  }
}
