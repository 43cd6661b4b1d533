/**
 * Submitting, cancelling and marking runs, with the checks that a new run must pass. Must not know
 * schedules or datasets, which submit runs through it.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.submission;
