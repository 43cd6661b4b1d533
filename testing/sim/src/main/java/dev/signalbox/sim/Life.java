package dev.signalbox.sim;

import dev.signalbox.server.raft.replica.Timers;
import java.util.ArrayList;
import java.util.List;

/** One life of a process: what it has still to do, until it dies. While it is stopped it waits. */
final class Life implements Timers {
  private final World world;
  private final List<Runnable> due = new ArrayList<>();
  private long lastOrderNs;
  private boolean alive = true;
  private boolean stopped;

  Life(World world) {
    this.world = world;
  }

  boolean alive() {
    return alive;
  }

  /** Whether it does anything now. */
  boolean awake() {
    return alive && !stopped;
  }

  void end() {
    alive = false;
  }

  /** As SIGSTOP does. */
  void stop() {
    stopped = true;
  }

  /** As SIGCONT does: all that became due happens now. */
  void goOn() {
    stopped = false;
    List<Runnable> missed = List.copyOf(due);
    due.clear();
    missed.forEach(this::run);
  }

  void run(Runnable what) {
    if (awake()) {
      what.run();
    } else if (alive) {
      due.add(what);
    }
  }

  void later(long ms, Runnable what) {
    world.after(ms, () -> run(what));
  }

  @Override
  public void later(Runnable task, long delayMs) {
    later(delayMs, task);
  }

  @Override
  public long nanos() {
    return world.nanos();
  }

  void every(long ms, Runnable what) {
    later(
        ms,
        () -> {
          what.run();
          every(ms, what);
        });
  }

  /** The worker's one thread does nothing for a while. */
  void delayOrders(long ms) {
    lastOrderNs = world.nanos() + 1_000_000L * ms;
  }

  /** The worker's one thread: in order, a little later, or much when the keeper is slow. */
  void order(Runnable what) {
    int delayNs = world.below(world.fault(0.08) ? 1_500_000_000 : 3_000_000);
    lastOrderNs = Math.max(lastOrderNs, world.nanos() + delayNs);
    world.at(lastOrderNs, () -> run(what));
  }
}
