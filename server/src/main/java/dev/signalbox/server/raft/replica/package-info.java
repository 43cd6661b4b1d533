/**
 * This server's copy of the state: it applies the log, takes snapshots, serves reads and routes
 * commands to the leader. Must not know sockets or SQLite.
 */
@NullMarked
package dev.signalbox.server.raft.replica;

import org.jspecify.annotations.NullMarked;
