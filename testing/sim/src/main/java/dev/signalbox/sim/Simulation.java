package dev.signalbox.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One simulation: a number of steps with faults, then a fault-free phase in which all work must
 * finish.
 */
final class Simulation implements SimulatedSystem {
  /**
   * The time limit of the final fault-free phase. It far exceeds the longest retry delay, timeout
   * and grace period together.
   */
  private static final long PEACE_MS = 10 * 60_000;

  private static final long DAY_MS = 24L * 3_600_000;

  private final Settings settings;
  private final World world;
  private final Checker checker;
  private final SimProcesses place;
  private final SimServer.Lasting lasting;
  private final Clients clients;
  private final JobClients jobClients;
  private SimServer node;
  private boolean down;

  /**
   * Whether the clock jumps by days instead of hours. The two are never mixed: after a jump of
   * days, retention waits an hour before it deletes data, and a jump of hours would cut that wait
   * short.
   */
  private final boolean clockOfDays;

  private long wrongByMs;

  /**
   * The parameters of a simulation.
   *
   * @param steps the number of events before faults stop
   * @param tracing whether the result includes a trace of all events
   * @param cluster whether there are several members
   */
  record Settings(
      long seed, long steps, Bug bug, boolean tracing, boolean cluster, Workload workload) {
    static final long STEPS_DEFAULT = 800;

    Settings(long seed, long steps, Bug bug, boolean tracing) {
      this(seed, steps, bug, tracing, bug.ofCluster(), bug.workload());
    }

    static Settings ofCluster(long seed, Bug bug) {
      return new Settings(seed, STEPS_DEFAULT, bug, false, true, bug.workload());
    }

    static Settings of(long seed, Bug bug) {
      return new Settings(seed, STEPS_DEFAULT, bug, false);
    }
  }

  /**
   * The result of a simulation.
   *
   * @param traceHash always equal for equal settings
   * @param runs the number of finished runs
   * @param nestedJobs the number of nested jobs in those runs
   * @param cases see {@link FlowRules#cases}
   * @param violation the violated invariant, if any
   * @param lines the trace, if requested
   */
  record Result(
      Settings settings,
      long traceHash,
      int runs,
      int nestedJobs,
      Set<String> cases,
      Optional<String> violation,
      List<String> lines) {
    boolean passed() {
      return violation.isEmpty();
    }
  }

  private Simulation(Settings settings, World world, Checker checker, Path dir) {
    this.settings = settings;
    this.world = world;
    this.checker = checker;
    SimDisk disk = new SimDisk(dir);
    place = new SimProcesses(world, checker, settings.bug(), disk.newDir(), SimClock.exact(world));
    checker.places().add(place);
    lasting = new SimServer.Lasting(world, disk, place, checker, Faults.of(world));
    node = new SimServer(lasting, settings.bug());
    clients = new Clients(world, checker, () -> node);
    jobClients = new JobClients(world, () -> node);
    clockOfDays = world.chance(0.3);
  }

  /** Runs one simulation and deletes its files. */
  static Result run(Settings settings) throws IOException {
    Path dir = SimDisk.newRoot();
    World world = new World(settings.seed(), settings.tracing());
    Checker checker = new Checker(world, settings.workload());
    SimulatedSystem living =
        settings.cluster()
            ? new ClusterSimulation(settings, world, checker, dir)
            : new Simulation(settings, world, checker, dir);
    Optional<String> violation = Optional.empty();
    try {
      living.live();
    } catch (RuntimeException | AssertionError e) {
      // A violation may be wrapped in other exceptions.
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      violation = Optional.of(cause.toString());
    } finally {
      living.close();
      SimDisk.delete(dir);
    }
    return new Result(
        settings,
        world.traceHash(),
        checker.endedRuns(),
        checker.endedNestedJobs(),
        checker.cases(),
        violation,
        world.lines());
  }

  @Override
  public void close() {
    node.archive().close();
  }

  @Override
  public void live() {
    node.start();
    switch (settings.workload()) {
      case RUNS -> clients.begin();
      case QUOTAS -> new QuotaClients(world, checker, () -> node).begin();
      case FLOW -> new FlowClients(world, checker, () -> node).begin();
      case DATASETS -> new DatasetClients(world, checker, () -> node, settings.bug()).begin();
    }
    if (settings.workload() == Workload.RUNS && settings.seed() % 4 == 3) {
      // Every fourth seed also gets clients that manage registered jobs. The seed decides directly,
      // because drawing a random number here would change the simulations of all other seeds.
      jobClients.begin();
    }
    trouble();
    snapshots();
    while (world.happened() < settings.steps()) {
      checker.places().next(world);
    }
    peace();
    node.log().checkState();
    checker.atEnd(node);
    // Restart from disk and check again.
    node.crash(false);
    begin();
    long until = world.trueMs() + 2_000;
    while (world.trueMs() < until) {
      checker.places().next(world);
    }
    node.log().checkState();
    checker.atEnd(node);
  }

  private void peace() {
    world.trace("peace");
    world.faultsOff();
    lookAtClock();
    clients.leave();
    jobClients.leave();
    reject(node, false);
    if (down) {
      begin();
    }
    node.log().leadAgain(500);
    long until = world.trueMs() + PEACE_MS;
    long earliest = world.trueMs() + settings.workload().drainMs();
    while ((hasWork() || world.trueMs() < earliest) && world.trueMs() < until) {
      checker.places().next(world);
    }
    // Let the operations finish that were in flight when the last run ended.
    long settled = world.trueMs() + 2_000;
    while (world.trueMs() < settled) {
      checker.places().next(world);
    }
  }

  /** Whether work remains, including a backfill whose next run has not started. */
  private boolean hasWork() {
    return checker.busy() || !node.node().backfills().live().isEmpty();
  }

  private void begin() {
    down = false;
    node = new SimServer(lasting, settings.bug());
    node.start();
  }

  private void snapshots() {
    world.after(
        500 + world.below(4_000),
        () -> {
          if (!down) {
            node.log().takeSnapshot();
          }
          snapshots();
        });
  }

  private void trouble() {
    double meanMs = 1_000 / lasting.faults().perSecond();
    world.after(
        1 + (long) (world.fraction() * 2 * meanMs),
        () -> {
          if (world.faultsOn()) {
            strike();
            trouble();
          }
        });
  }

  private void strike() {
    switch (world.below(10)) {
      case 0, 1, 2 -> crash(false);
      case 3 -> stepDown();
      case 4 -> {
        if (!down && node.ready()) {
          world.trace("reopen");
          node.log().reopen();
        }
      }
      case 5 -> fullDisk();
      case 6 -> stepClock();
      case 7 -> place.loseAll();
      case 8 -> {
        crash(true);
        // Correlated faults: the server process crashes soon afterwards, possibly several times.
        for (int i = 1 + world.below(3); i > 0; i--) {
          world.after(1_000 + world.below(5_000), this::strikeAgain);
        }
      }
      default -> {
        if (!down) {
          node.archive().write();
        }
      }
    }
  }

  private void strikeAgain() {
    if (world.faultsOn()) {
      crash(false);
    }
  }

  private void crash(boolean powerLost) {
    if (!down) {
      node.crash(powerLost);
      if (powerLost) {
        place.reboot();
      }
      down = true;
      world.after(
          world.below(3_000),
          () -> {
            if (down) {
              begin();
            }
          });
    }
  }

  private void stepDown() {
    if (!down) {
      SimServer now = node;
      now.log().stepDown();
      now.log().leadAgain(1 + world.below(1_500));
    }
  }

  private void fullDisk() {
    SimServer now = node;
    world.trace("disk full");
    reject(now, true);
    world.after(world.below(2_000), () -> reject(now, false));
  }

  private static void reject(SimServer node, boolean full) {
    node.log().reject(full);
    node.archive().full(full);
  }

  private void stepClock() {
    int sign = world.below(2) == 0 ? -1 : 1;
    long ms = sign * (clockOfDays ? 16 * DAY_MS : world.below(7_200_000));
    if (clockOfDays) {
      // Correct the previous clock error before introducing a new one.
      ms = wrongByMs == 0 ? ms : -wrongByMs;
      wrongByMs += ms;
    }
    world.trace("clock steps by", ms);
    world.stepWall(ms);
    lookAtClock();
  }

  /**
   * Runs the server's retention pass, which samples the wall clock. Retention would miss a clock
   * jump that is made and undone between two of its samples.
   */
  private void lookAtClock() {
    if (!down) {
      node.retain();
    }
  }
}
