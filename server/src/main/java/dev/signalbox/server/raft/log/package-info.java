/**
 * The interface of the replicated log: appended bytes are applied in order on every member, and
 * survive crashes. Owns durability, ordering, snapshots and the disk space check. Must not know
 * what the bytes mean. Only the adapter below it may know the number of members.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.raft.log;
