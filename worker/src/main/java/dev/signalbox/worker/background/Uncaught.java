package dev.signalbox.worker.background;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reports failures of background work to the thread's uncaught-exception handler. */
public final class Uncaught {
  /** How deep to search nested exceptions for an Error. A chain of causes may have a cycle. */
  private static final int DEPTH_MAX = 8;

  private Uncaught() {}

  /** Treats the failure as if it had ended the current thread. */
  public static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }

  /** Reports any {@link Error} from a stage, or its callbacks, whose result is ignored. */
  public static void watch(CompletionStage<?> stage) {
    stage.whenComplete((_, failure) -> reportErrorIn(failure));
  }

  /** Reports the {@link Error} that a future or a library has wrapped, if there is one. */
  public static void reportErrorIn(@Nullable Throwable failure) {
    reportErrorIn(failure, 0);
  }

  private static void reportErrorIn(@Nullable Throwable failure, int depth) {
    if (failure instanceof Error) {
      report(failure);
    } else if (failure != null && depth < DEPTH_MAX) {
      reportErrorIn(failure.getCause(), depth + 1);
      // If the stage had already failed, a callback's exception is among the suppressed ones.
      for (Throwable suppressed : failure.getSuppressed()) {
        reportErrorIn(suppressed, depth + 1);
      }
    }
  }
}
