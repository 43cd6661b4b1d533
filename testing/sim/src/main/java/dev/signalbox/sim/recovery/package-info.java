/**
 * Compares recovery with a clean run. Generated jobs change a small model of the outside world, on
 * the real parser, state machine and retry planner. Must not know servers or workers.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.recovery;
