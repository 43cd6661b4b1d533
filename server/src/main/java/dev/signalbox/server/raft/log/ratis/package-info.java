/**
 * Implements the log with Apache Ratis. Only this package knows Raft, members, segments and
 * snapshot directories. Owns raft/ in the data directory. Must not know what entries mean; nothing
 * else may import Ratis.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.raft.log.ratis;
