/** Simulated users, who send commands to any target. Must not know the driver. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.workload;
