/**
 * Submitting and cancelling runs, marking tasks as done, and the checks that a new run must pass.
 * Must not know schedules or datasets, which submit runs through it.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.submission;
