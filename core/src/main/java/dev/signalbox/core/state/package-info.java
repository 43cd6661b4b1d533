/**
 * The state machine: holds the state of each feature, dispatches commands and events to them, and
 * encodes log entries and snapshots. Must not know clocks, threads or files.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.state;
