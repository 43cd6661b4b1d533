package dev.signalbox.sim.system;

import dev.signalbox.sim.check.Checker;
import java.nio.file.Path;
import java.util.Optional;

/** One server, with faults of its process, disk, clock and task supervisor. */
public final class SingleServer extends Target {
  private static final long DAY_MS = 24L * 3_600_000;

  private final Path dir;
  private final Served.Host host;
  private final Faults faults;
  private SimServer node;
  private boolean down;

  /**
   * Whether the clock jumps by days instead of hours. The two are never mixed: after a jump of
   * days, retention waits an hour before it deletes data, and a jump of hours would cut that wait
   * short.
   */
  private final boolean clockOfDays;

  private long wrongByMs;

  SingleServer(Checker checker, Path dir) {
    super(checker);
    this.dir = dir;
    host = Served.Host.create(checker, 0, dir, SimClock.exact(world));
    faults = Faults.of(world);
    node = new SimServer(checker, host, faults);
    clockOfDays = world.chance(0.3);
  }

  @Override
  public void start() {
    olderLog().ifPresent(host.disk()::append);
    node.start();
    world.every(
        () -> 200 + world.below(world.faultsOn() ? 2_000 : 10_000),
        () -> node.log().takeSnapshot());
  }

  @Override
  public Optional<Served> server() {
    return Optional.of(node);
  }

  @Override
  public void heal() {
    lookAtClock();
    reject(node, false);
    restartIfDown();
    node.log().leadAgain(500);
  }

  @Override
  public void checkAtEnd() {
    node.log().checkState();
    node.checkHistory();
    // Restart from disk and check again.
    crash(false);
    restartIfDown();
    runFor(2_000);
    node.log().checkState();
    node.checkHistory();
  }

  @Override
  public void close() {
    node.archive.close();
    SimDisk.delete(dir);
  }

  private void restartIfDown() {
    if (down) {
      down = false;
      node = new SimServer(checker, host, faults);
      node.start();
    }
  }

  @Override
  public int meanMsBetweenFaults() {
    return (int) (1_000 / faults.perSecond());
  }

  @Override
  public void strike() {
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
      case 7 -> host.place().loseAll();
      case 8 -> {
        crash(true);
        // Correlated faults: the server process crashes soon afterwards, possibly several times.
        for (int i = 1 + world.below(3); i > 0; i--) {
          world.after(1_000 + world.below(5_000), this::strikeAgain);
        }
      }
      default -> {
        if (!down) {
          node.archive.write();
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
        host.place().reboot();
      }
      down = true;
      world.after(world.below(3_000), this::restartIfDown);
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
    node.archive.full(full);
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
