/**
 * The audit log: turns changes and denials into entries, stores them in SQLite outside the Raft
 * log, copies them between servers, and serves them. Must not know the transports or any handler.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.security.audit;
