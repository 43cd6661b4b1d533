package dev.signalbox.server.platform.runtime;

import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Reports this process's state to systemd. Does nothing outside a {@code Type=notify} unit. */
public final class SystemdService {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdService.class);

  /**
   * The system property with the address of systemd's notification socket. The start script sets it
   * from NOTIFY_SOCKET and unsets that variable, so that child processes do not inherit it.
   */
  private static final String SOCKET_PROPERTY = "signalbox.notify.socket";

  /** EX_CONFIG of sysexits.h. Our unit files list it in RestartPreventExitStatus. */
  static final int EXIT_PERMANENT = 78;

  /** Errors that a restart cannot fix without an administrator. */
  private static final List<ErrorCode> PERMANENT_ERRORS =
      List.of(
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.FORBIDDEN,
          ErrorCode.CLUSTER_ALREADY_FOUNDED,
          ErrorCode.CLUSTER_MEMBER_EXPECTED,
          ErrorCode.CLUSTER_SERVER_REMOVED,
          ErrorCode.CONFIG_UNKNOWN_KEY,
          ErrorCode.CONFIG_INVALID_VALUE,
          ErrorCode.CONFIG_INVALID_FILE,
          ErrorCode.CONFIG_INVALID_ARGUMENTS,
          ErrorCode.LOG_WRONG_VERSION,
          ErrorCode.DATA_DIR_UNUSABLE,
          ErrorCode.STATE_DIVERGED,
          ErrorCode.UPGRADE_LEVEL_UNKNOWN,
          ErrorCode.UPGRADE_REPLAY_DIFFERS,
          ErrorCode.UPGRADE_LEVEL_UNSUPPORTED,
          ErrorCode.WORKER_WRONG_DATA_DIR,
          ErrorCode.WORKER_DUPLICATE);

  private static final long ROUND_MS = 1_000;
  private static final String EXTEND_TIMEOUT = "EXTEND_TIMEOUT_USEC=60000000\n";

  private enum Phase {
    STARTING,
    READY,
    STOPPING
  }

  private final boolean active;
  private final Consumer<String> socket;
  private Supplier<String> status = () -> "Starting";
  private @Nullable Supplier<String> finishing;
  private String reportedStatus = "";
  private Phase phase = Phase.STARTING;

  SystemdService(boolean active, Consumer<String> socket) {
    this.active = active;
    this.socket = socket;
  }

  /** Whether systemd has started this process, and waits for its notifications. */
  public static boolean isActive() {
    return !System.getProperty(SOCKET_PROPERTY, "").isEmpty();
  }

  public static SystemdService none() {
    return new SystemdService(false, message -> {});
  }

  /** Starts reporting the status to systemd until the process exits. */
  public static SystemdService start() {
    SystemdService service = new SystemdService(isActive(), SystemdService::send);
    if (service.active) {
      new Ticker("signalbox-systemd").every(ROUND_MS, service::report);
      Runtime.getRuntime()
          .addShutdownHook(Thread.ofPlatform().unstarted(() -> service.stopping("Stopping")));
    }
    return service;
  }

  private static void send(String message) {
    try {
      NotifySocket.send(System.getProperty(SOCKET_PROPERTY, ""), message);
    } catch (IOException e) {
      // Other notifications than READY may fail every second, and would flood the log.
      LOG.atLevel(message.startsWith("READY") ? Level.WARN : Level.DEBUG)
          .log("event=systemd-not-notified reason=\"{}\"", e.getMessage());
    }
  }

  /** Sets the source of the line that {@code systemctl status} shows. It must not block. */
  public synchronized void status(Supplier<String> source) {
    status = source;
  }

  /** Also extends the startup timeout, because a server may wait indefinitely for the others. */
  synchronized void report() {
    if (phase == Phase.STARTING) {
      send(EXTEND_TIMEOUT, status.get());
    } else if (finishing != null) {
      send(EXTEND_TIMEOUT, finishing.get());
    } else if (phase == Phase.READY && !status.get().equals(reportedStatus)) {
      send("", status.get());
    }
  }

  public synchronized void ready() {
    if (active && phase == Phase.STARTING) {
      phase = Phase.READY;
      send("READY=1\n", status.get());
    }
  }

  /** Reports a shutdown that waits for tasks, and extends the stop timeout until the exit. */
  public synchronized void finishing(Supplier<String> source) {
    stopping(source.get());
    finishing = source;
  }

  synchronized void stopping(String reason) {
    if (active && phase != Phase.STOPPING) {
      // Before READY, systemd would treat STOPPING as a clean exit instead of a failed start.
      send(phase == Phase.READY ? "STOPPING=1\n" : "", reason);
      phase = Phase.STOPPING;
    }
  }

  /** Reports the reason, and returns the exit code: 78 under systemd if a restart cannot help. */
  public int failed(String reason, int exitCode) {
    stopping(reason);
    return active && PERMANENT_ERRORS.stream().anyMatch(code -> code.isCodeOf(reason))
        ? EXIT_PERMANENT
        : exitCode;
  }

  private void send(String assignments, String text) {
    reportedStatus = text;
    // systemd ignores messages over 4 KiB, and parses each line as KEY=VALUE.
    String line = text.substring(0, Math.min(text.length(), 1000)).replaceAll("\\p{Cc}", " ");
    socket.accept(assignments + "STATUS=" + line + "\n");
  }
}
