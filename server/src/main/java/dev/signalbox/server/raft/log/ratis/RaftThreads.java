package dev.signalbox.server.raft.log.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a Raft server's threads in one group, so that its log writer can be found. */
final class RaftThreads {
  private static final Logger LOG = LoggerFactory.getLogger(RaftThreads.class);
  private static final String LOG_WORKER = "-SegmentedRaftLogWorker";

  private static final int WAITS_MAX = 1000;

  private volatile boolean closing;

  private final ThreadGroup group =
      new ThreadGroup("log-raft") {
        @Override
        public void uncaughtException(Thread thread, Throwable failure) {
          if (closing && failure instanceof IllegalStateException) {
            LOG.debug("event=raft_thread_outlived_log thread={}", thread.getName(), failure);
          } else {
            super.uncaughtException(thread, failure);
          }
        }
      };

  /** Mutes an expected exception: Ratis closes its log while the leader's thread may use it. */
  void closing() {
    closing = true;
  }

  @FunctionalInterface
  interface Action<T> {
    T run() throws IOException;
  }

  /** Runs the action on a new thread in the Raft thread group, and waits for it. */
  <T> T call(Action<T> action) throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofPlatform()
        .group(group)
        .daemon()
        .name("log-raft")
        .start(
            () -> {
              try {
                result.complete(action.run());
              } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            });
    try {
      return result.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException io -> throw io;
        case RuntimeException bug -> throw bug;
        case null, default -> throw e;
      }
    }
  }

  /**
   * Interrupts Ratis's log writer during a close. It checks for shutdown only once a second, which
   * would delay every close. All acknowledged entries are on disk by then.
   *
   * @param logOpen true until the log begins to close
   */
  void hurryLogWorker(BooleanSupplier logOpen) {
    Thread.ofVirtual()
        .name("log-hurry")
        .start(
            () -> {
              try {
                for (int wait = 0; wait < WAITS_MAX && logOpen.getAsBoolean(); wait++) {
                  TimeUnit.MILLISECONDS.sleep(2);
                }
                // Ratis asks its writer to stop shortly after it marks the log as closed.
                TimeUnit.MILLISECONDS.sleep(25);
                interruptLogWorker();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private void interruptLogWorker() {
    Thread[] threads = new Thread[group.activeCount() + 16];
    int count = group.enumerate(threads);
    for (int i = 0; i < count; i++) {
      if (threads[i].getName().endsWith(LOG_WORKER)) {
        threads[i].interrupt();
      }
    }
  }
}
