/** Generates the jobs of all simulations. Must not know where they run, or how they are checked. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.job;
