/** The state machine alone, for simulations that need no servers, disks or network. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.machine;
