package dev.signalbox.sim;

/** The simulated system: one server or a cluster. */
interface Living {
  /** Runs the simulation. Throws if an invariant is violated. */
  void live();

  void close();
}
