/**
 * A worker's session with the cluster: receives start and stop requests, and repeats reports until
 * they are applied. Must not know queues, other workers or the Raft log.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.session;
