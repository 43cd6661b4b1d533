/**
 * The interface that all engines implement, with idempotent calls. Knows attempts, but not runs,
 * queues or the log.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine;
