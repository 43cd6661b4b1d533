package dev.signalbox.server.raft.replica;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The clock and threads for timeouts and retries, so that the simulator can replace them. */
public interface Timers {
  /** Monotonic time. */
  long nanos();

  /** Runs the task after the delay, which may be 0, and not on the calling thread. */
  void later(Runnable task, long delayMs);

  /** Real time. Tasks still run after the executor has shut down, because callers wait for them. */
  static Timers on(Executor executor) {
    return new Timers() {
      @Override
      public long nanos() {
        return System.nanoTime();
      }

      @Override
      public void later(Runnable task, long delayMs) {
        if (delayMs == 0) {
          execute(task);
        } else {
          CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, this::execute)
              .execute(task);
        }
      }

      private void execute(Runnable task) {
        try {
          executor.execute(task);
        } catch (RejectedExecutionException stopping) {
          Thread.startVirtualThread(task);
        }
      }
    };
  }
}
