/**
 * The systems under test with their faults: the bare state machine, one server and a cluster. Must
 * not know workloads.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.system;
