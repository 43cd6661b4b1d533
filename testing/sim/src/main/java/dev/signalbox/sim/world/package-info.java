/** Time, randomness, the trace, and the scenario of one seed. Must not know the other packages. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.world;
