package dev.signalbox.sim.system;

import dev.signalbox.server.raft.replica.Timers;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/** A simulated process from start to death. Its callbacks are deferred while it is paused. */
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

  /** Whether the process is alive and not paused. */
  boolean awake() {
    return alive && !stopped;
  }

  void end() {
    alive = false;
  }

  /** Pauses the process, like SIGSTOP. */
  void stop() {
    stopped = true;
  }

  /** Resumes the process, like SIGCONT, and runs the work that became due meanwhile. */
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

  /** Stalls the simulated worker thread for the given time. */
  void delayOrders(long ms) {
    lastOrderNs = world.nanos() + 1_000_000L * ms;
  }

  /** Queues work on the simulated worker thread. A long delay models a slow task supervisor. */
  void order(Runnable what) {
    int delayNs = world.below(world.fault(0.08) ? 1_500_000_000 : 3_000_000);
    lastOrderNs = Math.max(lastOrderNs, world.nanos() + delayNs);
    world.at(lastOrderNs, () -> run(what));
  }
}
