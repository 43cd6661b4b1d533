/**
 * The leader's duties during its term: proposing commands, granting worker and fetch leases, and
 * advancing time. Knows the state and the log; must not know the API's callers.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.raft.leader;
