package dev.signalbox.server.platform.runtime;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.logging.Logging;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server or worker does with a failure that nothing has caught. An {@link Error} stops the
 * process, which would otherwise look healthy without its timers, leases or alerts. An exception is
 * logged.
 */
public final class FatalErrors {
  private static final Logger LOG = LoggerFactory.getLogger(FatalErrors.class);
  private static final int EXIT_CODE = 1;

  /** The log may be a pipe that nobody reads. */
  private static final long REPORT_MS_MAX = 5_000;

  private FatalErrors() {}

  /** To be called by the main thread, any failure of which stops the process. */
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

  /** For work on one client's request, whose failure must not stop the server for all others. */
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

  /**
   * Halts, because an orderly shutdown may wait for the failed thread. It is a crash like others.
   */
  private static void stop(SystemdService service, Thread thread, Throwable failure) {
    try {
      // An interrupt would cut the wait for the report short.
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
      // A thread without the mark of the warm-up, whose log lines are dropped.
      Thread.ofPlatform().inheritInheritableThreadLocals(false).start(report).join(REPORT_MS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }
}
