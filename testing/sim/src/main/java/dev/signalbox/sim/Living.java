package dev.signalbox.sim;

/** What lives in a world: one server, or several as one cluster. */
interface Living {
  /** Throws when something does not hold. */
  void live();

  void close();
}
