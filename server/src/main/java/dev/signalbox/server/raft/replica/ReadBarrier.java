package dev.signalbox.server.raft.replica;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Makes reads linearizable. After the barrier, this server's state includes every change that any
 * server had acknowledged or shown before it. The dispatcher waits for it on each user call, so a
 * handler needs it only to read its own write.
 */
@FunctionalInterface
public interface ReadBarrier {
  /** How long a read waits for the barrier. Clients allow 4 s for their first call to a server. */
  Duration READ_TIMEOUT = Duration.ofSeconds(3);

  /** How long a change waits for a leader. */
  Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Completes with true when the barrier is passed, or with false after the timeout. If this server
   * knows no leader, a read's timeout counts from when it lost the last one. Callers share the
   * future, so they must not complete it, and their dependents must not block.
   */
  CompletableFuture<Boolean> pass(Duration timeout);

  /** Blocks for at most {@link #READ_TIMEOUT}. False means that the state may be stale. */
  default boolean await() {
    return pass(READ_TIMEOUT).join();
  }

  /** Whether this server has had no leader for longer than an election takes. Does not block. */
  default boolean cutOff() {
    return false;
  }
}
