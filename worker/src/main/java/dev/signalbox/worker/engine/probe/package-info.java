/**
 * Polls for files and HTTP responses, without a process or thread per attempt. Owns the checks.
 * Persists no state, because a check can safely be repeated.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.probe;
