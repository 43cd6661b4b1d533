/**
 * A worker's session with the cluster: receives start and stop orders, and repeats reports until
 * they are applied. Must not know queues, other workers or the log.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.session;
