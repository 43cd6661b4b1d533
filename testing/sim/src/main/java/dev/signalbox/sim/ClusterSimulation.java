package dev.signalbox.sim;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates three servers with a worker each. Faults are injected for a set number of steps. In the
 * fault-free phase that follows, all runs must end, even if one server is permanently lost.
 */
final class ClusterSimulation implements SimulatedSystem {
  /** Scales the step count, because a cluster has more events per second than one server. */
  private static final long STEPS_EACH = 8;

  private static final long PEACE_MS = 10 * 60_000;
  private static final long TROUBLE_MS = 1_200;

  /** The longest outage. It exceeds a worker's lease plus its safety margin. */
  private static final int AWAY_MS_MAX = 9_000;

  private final Simulation.Settings settings;
  private final Shared shared;
  private final World world;
  private final SimGroup group;
  private final Checker checker;
  private final List<SimMember.Machine> machines = new ArrayList<>();
  private final List<SimMember> members = new ArrayList<>();
  private final Clients clients;

  /** The server that stays down after the faults end; -1 for none. */
  private final int permanentlyLost;

  private int asked;

  /**
   * The objects that all simulated servers share.
   *
   * @param output one directory for all, because output is replicated before an attempt's end is
   *     reported
   */
  record Shared(World world, SimGroup group, Checker checker, Bug bug, Path output) {}

  ClusterSimulation(Simulation.Settings settings, World world, Checker checker, Path dir) {
    this.settings = settings;
    this.world = world;
    this.checker = checker;
    group = new SimGroup(world);
    shared = new Shared(world, group, checker, settings.bug(), dir.resolve("output"));
    for (int number = 0; number < SimGroup.SIZE; number++) {
      SimDisk disk = new SimDisk(SimDisk.below(dir, SimMember.name(number)));
      SimClock clock = SimClock.drifting(world);
      SimProcesses place = new SimProcesses(world, checker, settings.bug(), disk.newDir(), clock);
      checker.places().add(place);
      machines.add(new SimMember.Machine(number, disk, place, clock));
      members.add(new SimMember(shared, machines.getLast()));
    }
    clients = Clients.ofCluster(world, checker, () -> members.get(asked));
    permanentlyLost = world.chance(0.3) ? world.below(SimGroup.SIZE) : -1;
  }

  @Override
  public void live() {
    checker.compareStates();
    members.forEach(SimMember::start);
    group.begin();
    switch (settings.workload()) {
      case RUNS -> clients.begin();
      case QUOTAS -> new QuotaClients(world, checker, () -> members.get(asked)).begin();
      case FLOW -> new FlowClients(world, checker, () -> members.get(asked)).begin();
      case DATASETS ->
          new DatasetClients(world, checker, () -> members.get(asked), settings.bug()).begin();
    }
    changeServer();
    trouble();
    while (world.happened() < settings.steps() * STEPS_EACH) {
      checker.places().next(world);
    }
    peace();
    for (SimMember member : members) {
      if (member.life().alive()) {
        Violation.unless(
            member.log().appliedIndex() == group.committed(),
            "liveness",
            SimMember.name(member.number()),
            " has not caught up");
        checker.atEnd(member);
      }
    }
  }

  @Override
  public void close() {
    members.forEach(member -> member.archive().close());
  }

  /** Moves the clients to a random server at random intervals. */
  private void changeServer() {
    world.after(
        world.below(500),
        () -> {
          asked = world.below(SimGroup.SIZE);
          changeServer();
        });
  }

  private void peace() {
    world.trace("peace");
    world.faultsOff();
    clients.leave();
    for (int number = 0; number < SimGroup.SIZE; number++) {
      heal(number);
      SimMember member = members.get(number);
      if (number == permanentlyLost) {
        if (member.life().alive()) {
          member.crash();
        }
      } else if (member.life().alive()) {
        goOn(member);
      } else {
        restart(number);
      }
    }
    long until = world.trueMs() + PEACE_MS;
    long earliest = world.trueMs() + settings.workload().drainMs();
    while ((checker.busy() || world.trueMs() < earliest) && world.trueMs() < until) {
      checker.places().next(world);
    }
    for (SimMember member : members) {
      if (member.life().alive()) {
        member.log().takeSnapshot(machines.get(member.number()).disk());
      }
    }
    long settled = world.trueMs() + 3_000;
    while (world.trueMs() < settled) {
      checker.places().next(world);
    }
  }

  // ---- faults --------------------------------------------------------------------------------

  private void trouble() {
    world.after(
        1 + world.below((int) (2 * TROUBLE_MS)),
        () -> {
          if (world.faultsOn()) {
            strike(world.below(SimGroup.SIZE));
            trouble();
          }
        });
  }

  private void strike(int number) {
    SimMember member = members.get(number);
    int awayMs = world.below(world.chance(0.5) ? AWAY_MS_MAX : 1_500);
    switch (world.below(6)) {
      case 0, 1 -> {
        if (member.life().alive()) {
          member.crash();
          world.after(awayMs, () -> restart(number));
        }
      }
      case 2 -> {
        if (member.life().awake()) {
          world.trace("member stopped", number);
          group.look();
          member.life().stop();
          world.after(awayMs, () -> goOn(member));
        }
      }
      case 3 -> {
        world.trace("cut off", number);
        for (int other = 0; other < SimGroup.SIZE; other++) {
          cut(number, other, true);
          cut(other, number, true);
        }
        world.after(awayMs, () -> heal(number));
      }
      case 4 -> {
        int other = (number + 1 + world.below(SimGroup.SIZE - 1)) % SimGroup.SIZE;
        world.trace("cut one way", number, other);
        cut(number, other, true);
        world.after(awayMs, () -> heal(number));
      }
      default -> machines.get(number).place().loseAll();
    }
  }

  private void cut(int from, int to, boolean now) {
    if (from != to) {
      group.cut(from, to, now);
    }
  }

  private void heal(int number) {
    for (int other = 0; other < SimGroup.SIZE; other++) {
      cut(number, other, false);
      cut(other, number, false);
    }
  }

  private void goOn(SimMember member) {
    if (member.life().alive() && !member.life().awake()) {
      world.trace("member goes on", member.number());
      member.life().goOn();
    }
  }

  private void restart(int number) {
    boolean away = !world.faultsOn() && number == permanentlyLost;
    if (!members.get(number).life().alive() && !away) {
      members.set(number, new SimMember(shared, machines.get(number)));
      members.get(number).start();
    }
  }
}
