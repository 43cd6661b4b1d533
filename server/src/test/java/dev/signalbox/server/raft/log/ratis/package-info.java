@org.jspecify.annotations.NullMarked
package dev.signalbox.server.raft.log.ratis;
