/**
 * A single run: its tasks and attempts, their state transitions, and its event history. Owns the
 * rules that concern only one run. Must not know queues, workers or other runs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.run;
