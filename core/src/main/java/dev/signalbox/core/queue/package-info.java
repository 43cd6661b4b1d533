/**
 * Queues of waiting runs and tasks, and workers with their slots and labels. Owns the order in
 * which tasks start and their placement on workers. Must not know what a task does or how a run
 * changes state.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.queue;
