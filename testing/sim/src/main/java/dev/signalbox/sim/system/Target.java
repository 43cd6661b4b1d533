package dev.signalbox.sim.system;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.World;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A system under test, with the faults that it can suffer. */
public abstract class Target implements AutoCloseable {
  final Checker checker;
  final Scenario scenario;
  final World world;

  Target(Checker checker) {
    this.checker = checker;
    scenario = checker.scenario();
    world = scenario.world();
  }

  public static Target create(Checker checker) throws IOException {
    return switch (checker.scenario().servers()) {
      case 0 -> new Machine(checker);
      case 1 -> new SingleServer(checker, SimDisk.newRoot());
      default -> new Cluster(checker, SimDisk.newRoot());
    };
  }

  public Checker checker() {
    return checker;
  }

  public abstract void start();

  /** The server that clients use now. Empty for the bare state machine. */
  public abstract Optional<Served> server();

  public boolean ready() {
    return server().map(Served::ready).orElse(true);
  }

  public CompletionStage<Decision> propose(Command command) {
    var commands = server().orElseThrow().node().commands();
    return command instanceof RunCommand.SubmitRun run
        ? commands.submit(run.submission())
        : commands.propose(command);
  }

  /** Proposes a command, and ignores its outcome. */
  public void send(Command command) {
    var _ = propose(command);
  }

  public int meanMsBetweenFaults() {
    return 1_200;
  }

  /** Injects a random fault. */
  public abstract void strike();

  /** Ends the faults that still last. */
  public void heal() {}

  /** Checks, after the quiet phase, that nothing is lost. */
  public abstract void checkAtEnd();

  @Override
  public void close() {}

  public void runFor(long ms) {
    long untilMs = world.trueMs() + ms;
    while (world.trueMs() < untilMs) {
      checker.places().next(world);
    }
  }

  /**
   * The log entry that an older release has left, if the scenario starts at its level. It has a
   * worker of that release, because a server that is alone raises the level at once.
   */
  Optional<byte[]> olderLog() {
    List<Command> commands =
        List.of(
            new ClusterCommand.RaiseLevel(scenario.level()),
            new QueueCommand.RegisterWorker(new WorkerId("old"), 0));
    return Optional.of(new Entry(world.trueMs(), commands).encode())
        .filter(_ -> scenario.level() != FeatureLevel.CURRENT);
  }
}
