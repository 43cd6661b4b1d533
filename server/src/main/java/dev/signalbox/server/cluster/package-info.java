/**
 * Membership, and the calls between servers: joining, Raft messages, forwarded commands, leases and
 * upgrades. Must not know history, outputs or blobs.
 */
@NullMarked
package dev.signalbox.server.cluster;

import org.jspecify.annotations.NullMarked;
