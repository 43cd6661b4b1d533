package dev.signalbox.sim.system;

import dev.signalbox.sim.world.World;

/** A machine's monotonic clock, which may run a little fast or slow. */
record SimClock(World world, double rate) {
  /** The maximum clock drift, which the safety margin of a lease allows for. */
  private static final double DRIFT_MAX = 0.03;

  static SimClock exact(World world) {
    return new SimClock(world, 1);
  }

  static SimClock drifting(World world) {
    return new SimClock(world, 1 + (world.fraction() * 2 - 1) * DRIFT_MAX);
  }

  long nanos() {
    return (long) (world.nanos() * rate);
  }

  /** Converts a reading of this clock to simulation time. */
  long worldNs(long nanos) {
    return (long) (nanos / rate) + 1;
  }
}
