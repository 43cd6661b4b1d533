package dev.signalbox.sim.system;

import dev.signalbox.sim.world.World;

/**
 * Fault rates. Each seed has its own mix, so that some faults occur without the others.
 *
 * @param unknown the probability that an append's outcome is unknown
 * @param rejected the probability that an append is rejected for overload
 * @param slowAppend the probability that an append is slow
 * @param lostReport the probability that a worker's report, or its response, is lost
 * @param lateReport the probability that a report arrives late or twice
 * @param perSecond crashes, leader changes, full disks and clock jumps per second
 */
record Faults(
    double unknown,
    double rejected,
    double slowAppend,
    double lostReport,
    double lateReport,
    double perSecond) {
  static Faults of(World world) {
    return new Faults(
        some(world, 0.1),
        some(world, 0.1),
        some(world, 0.2),
        some(world, 0.3),
        some(world, 0.4),
        0.1 + world.fraction());
  }

  private static double some(World world, double most) {
    return world.chance(0.4) ? 0 : world.fraction() * most;
  }
}
