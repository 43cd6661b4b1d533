package dev.signalbox.sim.system;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.replica.LeaderPort;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.RetentionClock;
import dev.signalbox.server.raft.replica.StateApplier;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.job.Programs;
import dev.signalbox.sim.world.Bug;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The process of a single server. */
final class SimServer extends Served {
  private static final long RETENTION_ROUND_MS = 1_000;

  /** Longer than any simulation, so no run should ever expire. */
  private static final long RETENTION_MS = 15L * 24 * 3_600_000;

  private final Faults faults;
  private final SimLog log;
  private final Replica node;
  private final RetentionClock retentionClock;

  SimServer(Checker checker, Host host, Faults faults) {
    super(checker, host, host.disk().output());
    this.faults = faults;
    StateApplier loop = wire(Duration.ofSeconds(30), _ -> CompletableFuture.completedStage(null));
    log = new SimLog(this, faults, loop);
    node = new Replica(loop, log, LeaderPort.none(world.nanos()), life);
    RetentionClock.Seen seen = host.disk().clock;
    retentionClock =
        new RetentionClock(
            world.wall(),
            world::nanos,
            Duration.ofMillis(RETENTION_MS),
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
    startTimers();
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
    host.disk().clock = retentionClock.seen();
  }

  /**
   * Simulates a process crash.
   *
   * @param powerLost whether the whole machine goes down too
   */
  void crash(boolean powerLost) {
    world.trace(powerLost ? "power lost" : "node crashes");
    log.crash();
    die(powerLost);
  }

  @Override
  public Replica node() {
    return node;
  }

  SimLog log() {
    return log;
  }

  @Override
  public boolean ready() {
    return life.alive() && log.leading();
  }

  /** Passes the worker's reports to the log, with delays, losses and duplicates. */
  @Override
  public CompletionStage<Decision> report(Command plain) {
    Command command =
        (bug == Bug.ANNOUNCEMENT_DROPPED && world.fault(0.3))
            ? plain
            : Programs.withAnnouncement(plain);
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
}
