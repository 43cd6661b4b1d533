/** The checkers that follow the log of every simulation. Must not know targets or workloads. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.check;
