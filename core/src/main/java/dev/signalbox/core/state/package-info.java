/**
 * The replicated state machine, which applies commands and produces events and effects. Owns the
 * rules that span runs, queues and workers, and the encoding of log entries and snapshots. Must not
 * use clocks, threads, files, randomness or a nondeterministic iteration order.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.state;
