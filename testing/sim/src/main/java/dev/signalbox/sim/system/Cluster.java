package dev.signalbox.sim.system;

import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.world.Violation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Three servers with a worker each, which crash, pause and are partitioned. */
final class Cluster extends Target {
  /** The longest outage. It exceeds a worker's lease plus its safety margin. */
  private static final int AWAY_MS_MAX = 9_000;

  private final Path dir;
  private final SimGroup group;
  private final List<SimMember> members = new ArrayList<>();

  /** The server that stays down after the faults end; -1 for none. */
  private final int permanentlyLost;

  private int asked;

  Cluster(Checker checker, Path dir) {
    super(checker);
    this.dir = dir;
    group = new SimGroup(world);
    for (int number = 0; number < SimGroup.SIZE; number++) {
      Path own = SimDisk.below(dir, SimMember.name(number));
      members.add(process(Served.Host.create(checker, number, own, SimClock.drifting(world))));
    }
    permanentlyLost = world.chance(0.3) ? world.below(SimGroup.SIZE) : -1;
  }

  /**
   * All servers share one output directory, because output is replicated before an attempt ends.
   */
  private SimMember process(Served.Host host) {
    return new SimMember(checker, host, group, dir.resolve("output"));
  }

  @Override
  public void start() {
    olderLog().ifPresent(group::preload);
    members.forEach(SimMember::start);
    group.begin();
    world.every(() -> world.below(500), () -> asked = world.below(SimGroup.SIZE));
  }

  @Override
  public Optional<Served> server() {
    boolean lost = !world.faultsOn() && asked == permanentlyLost;
    return Optional.of(members.get(lost ? (asked + 1) % SimGroup.SIZE : asked));
  }

  @Override
  public void heal() {
    for (int number = 0; number < SimGroup.SIZE; number++) {
      reconnect(number);
      SimMember member = members.get(number);
      if (number == permanentlyLost && member.life.alive()) {
        member.crash();
      }
      goOn(member);
      restart(number);
    }
  }

  @Override
  public void checkAtEnd() {
    List<SimMember> running = members.stream().filter(member -> member.life.alive()).toList();
    running.forEach(member -> member.log().takeSnapshot(member.host.disk()));
    long committed = group.committed();
    runFor(1_000);
    for (SimMember member : running) {
      Violation.unless(
          member.log().appliedIndex() >= committed,
          "liveness: %s has not caught up",
          SimMember.name(member.number()));
      member.checkHistory();
    }
  }

  @Override
  public void close() {
    members.forEach(member -> member.archive.close());
    SimDisk.delete(dir);
  }

  @Override
  public void strike() {
    int leader = group.leaderFor(asked);
    int number = (leader >= 0 && world.chance(0.4)) ? leader : world.below(SimGroup.SIZE);
    SimMember member = members.get(number);
    int awayMs = world.below(world.chance(0.5) ? AWAY_MS_MAX : 1_500);
    switch (world.below(6)) {
      case 0, 1 -> {
        if (member.life.alive()) {
          member.crash();
          world.after(awayMs, () -> restart(number));
        }
      }
      case 2 -> {
        if (member.life.awake()) {
          world.trace("member stopped", number);
          group.look();
          member.life.stop();
          world.after(awayMs, () -> goOn(member));
        }
      }
      case 3 -> {
        world.trace("cut off", number);
        for (int other = 0; other < SimGroup.SIZE; other++) {
          cut(number, other, true);
          cut(other, number, true);
        }
        world.after(awayMs, () -> reconnect(number));
      }
      case 4 -> {
        int other = (number + 1 + world.below(SimGroup.SIZE - 1)) % SimGroup.SIZE;
        world.trace("cut one way", number, other);
        cut(number, other, true);
        world.after(awayMs, () -> reconnect(number));
      }
      default -> member.host.place().loseAll();
    }
  }

  private void cut(int from, int to, boolean now) {
    if (from != to) {
      group.cut(from, to, now);
    }
  }

  private void reconnect(int number) {
    for (int other = 0; other < SimGroup.SIZE; other++) {
      cut(number, other, false);
      cut(other, number, false);
    }
  }

  private void goOn(SimMember member) {
    if (member.life.alive() && !member.life.awake()) {
      world.trace("member goes on", member.number());
      member.life.goOn();
    }
  }

  private void restart(int number) {
    boolean away = !world.faultsOn() && number == permanentlyLost;
    if (!members.get(number).life.alive() && !away) {
      members.set(number, process(members.get(number).host));
      members.get(number).start();
    }
  }
}
