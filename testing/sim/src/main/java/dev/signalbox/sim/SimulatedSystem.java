package dev.signalbox.sim;

/** The simulated system: one server or a cluster. */
interface SimulatedSystem {
  /** Runs the simulation. Throws if an invariant is violated. */
  void live();

  void close();
}
