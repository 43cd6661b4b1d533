/**
 * Backup files: their format, writing one from a live server, and unpacking one. Knows nothing of
 * the Raft log or of sockets.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.ops.backup;
