/**
 * The replicated log, the state that it builds, and the leader's duties. It reaches the archive,
 * the workers and other servers only through ports, so the simulator runs the same code.
 */
@NullMarked
package dev.signalbox.server.raft;

import org.jspecify.annotations.NullMarked;
