/**
 * Datasets: their updates and windows, the updates that jobs have not consumed, and freshness.
 * Decides which updates start a run together, and when a wait for a dataset ends. Must not know the
 * state machine.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.dataset;
