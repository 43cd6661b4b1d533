package dev.signalbox.sim;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.state.State;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.readiness.ReadinessWorkload;
import dev.signalbox.sim.rebuild.RebuildWorkload;
import dev.signalbox.sim.recovery.RecoveryWorkload;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.upgrade.UpgradeComparison;
import dev.signalbox.sim.workload.Administrator;
import dev.signalbox.sim.workload.CheckpointWriters;
import dev.signalbox.sim.workload.Clients;
import dev.signalbox.sim.workload.DatasetClients;
import dev.signalbox.sim.workload.FlowClients;
import dev.signalbox.sim.workload.JobClients;
import dev.signalbox.sim.workload.ScriptedWorkers;
import dev.signalbox.sim.workload.Workload;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The driver of all simulations: a phase with faults, then a quiet phase in which all work must
 * finish.
 */
final class Simulation {
  /** The quiet phase's limit, far above the longest retry delay, timeout and grace period. */
  private static final long QUIET_MS_MAX = 10 * 60_000;

  /** How long nothing must be left to do, because a command in flight can still start work. */
  private static final long IDLE_MS = 3_000;

  /** How many further events with faults a workload may ask for. */
  private static final long EXTRA_STEPS_MAX = 20_000;

  private final World world;
  private final Checker checker;
  private final Target target;
  private final List<Workload> workloads = new ArrayList<>();

  /** The level is raised once this many attempts have been assigned. */
  private final long attemptsBeforeRaise;

  /**
   * The model of a rebuild lacks the rules of release 0.5, which jobs keep if level 6 is skipped.
   */
  private final boolean skipsLevels;

  /**
   * The result of a simulation.
   *
   * @param world has the trace, and the situations that occurred
   * @param runs the number of finished runs
   */
  record Result(World world, int runs, @Nullable Throwable failure) {}

  private Simulation(Settings settings, long seed, Target target) {
    this.target = target;
    checker = target.checker();
    world = checker.scenario().world();
    workloads.add(new Administrator(target, !settings.hasModel()));
    if (settings.has("--readiness")) {
      workloads.add(new ReadinessWorkload((Machine) target, seed));
    }
    if (settings.has("--rebuild")) {
      workloads.add(new RebuildWorkload((Machine) target, seed));
    }
    if (settings.has("--recovery")) {
      workloads.add(new RecoveryWorkload((Machine) target));
    }
    if (!settings.hasModel()) {
      workloads.addAll(
          List.of(new Clients(target), new JobClients(target), new FlowClients(target)));
      if (checker.scenario().has(Trait.DATASETS)) {
        workloads.add(new DatasetClients(target));
      }
      if (settings.has("--checkpoints")) {
        workloads.add(new CheckpointWriters(target));
      }
      if (target instanceof Machine machine) {
        workloads.add(new ScriptedWorkers(machine));
      }
    }
    skipsLevels = !settings.has("--rebuild");
    boolean manyAttempts = target instanceof Machine && !settings.has("--recovery");
    attemptsBeforeRaise = 1L + world.below(manyAttempts ? 100 : 8);
  }

  static Result run(Settings settings, long seed, boolean tracing) throws IOException {
    Quiet.logs();
    World world = new World(seed, tracing);
    Scenario scenario = settings.draw(world);
    world.trace("scenario " + scenario.level() + " " + scenario.traits());
    Checker checker = new Checker(scenario, settings.has("--readiness"));
    Throwable failure = null;
    try (Target target = Target.create(checker)) {
      // An event does the most work on the bare state machine, and the least in a cluster.
      long steps =
          settings.steps() * (settings.servers() == 0 ? 1 : settings.servers() == 1 ? 2 : 12) / 2;
      if (settings.has("--compare")) {
        UpgradeComparison.run((Machine) target, seed);
      } else {
        new Simulation(settings, seed, target).drive(settings.hasModel() ? 0 : steps);
      }
    } catch (RuntimeException | AssertionError e) {
      // A violation may be wrapped in other exceptions.
      failure = e;
      while (failure.getCause() != null) {
        failure = failure.getCause();
      }
    }
    return new Result(world, checker.history().ended().size(), failure);
  }

  private void drive(long steps) {
    target.start();
    workloads.forEach(Workload::begin);
    world.every(
        () -> world.below(2 * target.meanMsBetweenFaults()),
        () -> {
          if (world.faultsOn()) {
            target.strike();
          }
        });
    raiseLevel();
    while (world.happened() < steps || workloads.stream().anyMatch(Workload::needsFaults)) {
      requireProgress(world.happened() < steps + EXTRA_STEPS_MAX, "the phase with faults");
      checker.places().next(world);
    }
    world.trace("quiet phase");
    world.faultsOff();
    target.heal();
    awaitIdle();
    target.checkAtEnd();
    checker.atEnd();
  }

  /** Proposes a higher level until the current one is reached, because a proposal can be lost. */
  private void raiseLevel() {
    State state = checker.history().state();
    Scenario scenario = checker.scenario();
    if (target.ready() && state.level().isBelow(scenario.level())) {
      target.send(new ClusterCommand.RaiseLevel(scenario.level()));
    } else if (state.level()
        == (scenario.has(Trait.UPGRADE) ? FeatureLevel.CURRENT : scenario.level())) {
      return;
    } else if (target.ready()
        && state.nextFence() > attemptsBeforeRaise
        && !checker.history().live().isEmpty()) {
      FeatureLevel next = FeatureLevel.of(state.level().number() + 1L).orElse(FeatureLevel.CURRENT);
      target.send(
          new ClusterCommand.RaiseLevel(
              world.chance(0.5) || !skipsLevels ? next : FeatureLevel.CURRENT));
    }
    world.after(100, this::raiseLevel);
  }

  private void awaitIdle() {
    long deadlineMs = world.trueMs() + QUIET_MS_MAX;
    for (long busyMs = world.trueMs(); world.trueMs() < busyMs + IDLE_MS; ) {
      target.runFor(100);
      for (Workload workload : workloads) {
        if (!target.ready() || workload.busy()) {
          busyMs = world.trueMs();
          requireProgress(busyMs < deadlineMs, workload.getClass().getSimpleName());
        }
      }
    }
  }

  private void requireProgress(boolean inTime, String what) {
    if (!inTime) {
      throw new Violation(
          "liveness", what + " does not finish: " + checker.history().describeLiveRuns());
    }
  }
}
