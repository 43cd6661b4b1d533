package dev.signalbox.server.platform.runtime;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Flags the threads of the temporary servers that warm up the JIT, so that their logs and metrics
 * are ignored. The flag is per thread because logging and Ratis's metrics are global to the JVM.
 */
public final class WarmUpThreads {
  private static final InheritableThreadLocal<AtomicBoolean> MARK =
      new InheritableThreadLocal<>() {
        @Override
        protected AtomicBoolean initialValue() {
          return new AtomicBoolean();
        }

        @Override
        protected AtomicBoolean childValue(AtomicBoolean parent) {
          return isShared() ? initialValue() : parent;
        }
      };

  private WarmUpThreads() {}

  /** Flags this thread, and all that it starts, as warm-up threads while {@code work} runs. */
  public static void during(Runnable work) {
    AtomicBoolean mark = new AtomicBoolean(true);
    MARK.set(mark);
    try {
      work.run();
    } finally {
      mark.set(false);
    }
  }

  /** Gives the factory's threads this thread's warm-up flag, whichever thread starts them. */
  public static ThreadFactory withCurrentMark(ThreadFactory factory) {
    AtomicBoolean mark = MARK.get();
    return task ->
        factory.newThread(
            () -> {
              MARK.set(mark);
              task.run();
            });
  }

  public static boolean includeCurrent() {
    return MARK.get().get() && !isShared();
  }

  /** Whether this is one of the threads that all gRPC clients in the JVM share. */
  private static boolean isShared() {
    return Thread.currentThread().getName().startsWith("grpc-default-");
  }
}
