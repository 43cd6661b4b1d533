/**
 * What only a leader does, from the beginning of its term to its end: proposing, leases of workers
 * and of fetches, passing time. Knows the state and the log; must not know who calls the API.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.raft.leader;
