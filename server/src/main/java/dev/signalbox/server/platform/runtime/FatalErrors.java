package dev.signalbox.server.platform.runtime;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.logging.Logging;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles uncaught failures in a server or worker. An {@link Error} stops the process, which would
 * otherwise look healthy without its timers, leases or alerts. An exception is logged.
 */
public final class FatalErrors {
  private static final Logger LOG = LoggerFactory.getLogger(FatalErrors.class);
  private static final int EXIT_CODE = 1;

  /** Bounds the wait for the error report, because logging can block on a full pipe. */
  private static final long REPORT_MS_MAX = 5_000;

  private FatalErrors() {}

  /** Installs the handlers. Call it on the main thread; any failure there stops the process. */
  public static void install(SystemdService service) {
    Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> stop(service, thread, e));
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> {
          if (e instanceof Error) {
            stop(service, thread, e);
          } else {
            log(thread, e);
          }
        });
  }

  /** Makes an {@link Error} in a client's request be logged instead of stopping the server. */
  public static Executor exempt(Executor executor) {
    return task ->
        executor.execute(
            () -> {
              try {
                task.run();
              } catch (Error e) {
                log(Thread.currentThread(), e);
              }
            });
  }

  private static void log(Thread thread, Throwable failure) {
    LOG.error("event=uncaught-exception thread=\"{}\"", thread.getName(), failure);
  }

  /** Halts the JVM, because an orderly shutdown may wait for the failed thread. */
  private static void stop(SystemdService service, Thread thread, Throwable failure) {
    try {
      // Clears the interrupt flag, so that join() below waits for the error to be logged.
      var _ = Thread.interrupted();
      Runnable report =
          () -> {
            String reason =
                ErrorCode.SERVER_CRASHED.message(
                    ("stopping after an internal error in thread \"%s\": %s. Start the"
                            + " program again, and report the error")
                        .formatted(thread.getName(), failure));
            log(thread, failure);
            Logging.fatal(reason);
            service.stopping(reason);
          };
      // The reporting thread inherits no thread-locals. If a JIT warm-up thread failed, its
      // WarmUpThreads flag would otherwise mute the report.
      Thread.ofPlatform().inheritInheritableThreadLocals(false).start(report).join(REPORT_MS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }
}
