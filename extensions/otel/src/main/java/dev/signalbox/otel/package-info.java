/**
 * Exports the spans of runs and attempts, and task logs, from the leader. It only observes: nothing
 * here may block the state machine or change the state.
 */
@NullMarked
package dev.signalbox.otel;

import org.jspecify.annotations.NullMarked;
