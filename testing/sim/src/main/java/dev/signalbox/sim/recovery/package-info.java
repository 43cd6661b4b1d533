/**
 * Checks that a failed and retried run leaves the same data as a fault-free one. Generated jobs
 * change a small data model, using the real parser, state machine and retry planner. Must not know
 * servers or workers.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.recovery;
