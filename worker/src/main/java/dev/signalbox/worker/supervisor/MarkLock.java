package dev.signalbox.worker.supervisor;

import dev.signalbox.worker.posix.OomScore;
import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/**
 * Serializes process starts. A task inherits an identifying rlimit and its OOM score from this
 * process. Both are process-wide, so they must not change before the task has forked.
 */
final class MarkLock {
  /**
   * The time after which another thread may take the lock from its holder. A process start that
   * takes this long has already forked and is stuck in exec, for example on NFS.
   */
  private static final long HOLD_NS_MAX = 2_000_000_000L;

  private @Nullable Thread holder;
  private long acquiredNs;
  private final OomScore score = new OomScore(Arena.global());

  synchronized void acquire() throws InterruptedException {
    while (holder != null && System.nanoTime() - acquiredNs < HOLD_NS_MAX) {
      wait(100);
    }
    holder = Thread.currentThread();
    acquiredNs = System.nanoTime();
    score.raise();
  }

  synchronized void release() {
    if (Thread.currentThread().equals(holder)) {
      score.restore();
      holder = null;
      notifyAll();
    }
  }
}
