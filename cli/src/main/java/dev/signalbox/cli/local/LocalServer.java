package dev.signalbox.cli.local;

import dev.signalbox.cli.connect.Credentials;
import dev.signalbox.cli.connect.Endpoint;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Pause;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The endpoint of a data directory's local server, which is started on demand.
 *
 * <p>This class takes no lock, because the server locks the directory. If several servers start at
 * once, one survives, and all clients find its address.
 */
public final class LocalServer implements Endpoint {
  private static final Duration READY_TIME = Duration.ofSeconds(60);

  private static final Duration NOTICE_AFTER = Duration.ofSeconds(3);
  private static final int STARTS_MAX = 3;

  private static final long POLL_MS = 5;

  private final Path dataDir;
  private final ServerStarter starter;
  private final Consumer<String> notices;

  /** {@code notices} receives a message if the server is slow to start. */
  public LocalServer(Path dataDir, ServerStarter starter, Consumer<String> notices) {
    this.dataDir = dataDir;
    this.starter = starter;
    this.notices = notices;
  }

  @Override
  public InetSocketAddress address() {
    return AddressFile.alive(dataDir).orElseGet(this::start);
  }

  @Override
  public Credentials credentials() {
    return Credentials.ofDataDir(dataDir);
  }

  @Override
  public boolean accepts(String theirDataDir) {
    return theirDataDir.isEmpty() || real(Path.of(theirDataDir)).equals(real(dataDir));
  }

  @Override
  public boolean mustBeChecked() {
    return true;
  }

  /** Long enough to silently restart a server that exited because it was idle. */
  @Override
  public Duration quietTime() {
    return NOTICE_AFTER;
  }

  @Override
  public String describe() {
    return dataDir + " (local)";
  }

  private InetSocketAddress start() {
    if (credentials().usesTls() && !ownerLives()) {
      // Never auto-start the server of a secured cluster. It would lack its usual configuration,
      // and listen on an address that its clients do not know.
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.CLUSTER_SERVER_STOPPED,
          "the secured server of %s is not running; start it with signalbox server, or use --server"
              .formatted(dataDir));
    }
    long startedAt = System.nanoTime();
    StartedServer server = starter.start(dataDir);
    int starts = 1;
    boolean notified = false;
    while (true) {
      Optional<InetSocketAddress> alive = AddressFile.alive(dataDir);
      if (alive.isPresent()) {
        return alive.get();
      }
      if (!server.isAlive() && !ownerLives()) {
        // The new server has exited. It may have lost the data directory's lock to another server
        // that is also gone now, so try a few times before reporting that it cannot start.
        if (starts == STARTS_MAX) {
          throw ended(server);
        }
        starts++;
        server = starter.start(dataDir);
      }
      long waited = System.nanoTime() - startedAt;
      if (waited > READY_TIME.toNanos()) {
        throw notReady();
      }
      if (!notified && waited > NOTICE_AFTER.toNanos()) {
        notified = true;
        notices.accept("waiting for the local server in " + dataDir + " to be ready");
      }
      Pause.millis(POLL_MS);
    }
  }

  /** Whether the process that last locked the directory lives, even if starting or stopping. */
  private boolean ownerLives() {
    return owner(dataDir).map(ProcessHandle::isAlive).orElse(false)
        && AddressFile.mayBeHeld(dataDir);
  }

  /** Whether the directory has no cluster, and no server is starting on it. */
  public static boolean isUnused(Path dataDir) {
    return !Files.exists(dataDir.resolve("server.key")) && owner(dataDir).isEmpty();
  }

  /** The process that last locked the data directory, if it still exists. */
  public static Optional<ProcessHandle> owner(Path dataDir) {
    try {
      String pid = Files.readString(dataDir.resolve("server.pid")).strip();
      return ProcessHandle.of(Long.parseLong(pid));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private CliException notReady() {
    return new CliException(
        ExitCode.UNREACHABLE,
        ErrorCode.LOCAL_SERVER_TIMEOUT,
        "the local server in %s is not ready after %s s; see %s"
            .formatted(dataDir, READY_TIME.toSeconds(), starter.log(dataDir)));
  }

  private CliException ended(StartedServer server) {
    String last = server.lastLogLine();
    String what =
        ErrorCode.LOCAL_SERVER_EXITED.message(
            "the local server in " + dataDir + " exited during start-up");
    return new CliException(
        ExitCode.UNREACHABLE,
        what + (last.isEmpty() ? "" : " (" + last + ")") + "; see " + starter.log(dataDir));
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path.toAbsolutePath().normalize();
    }
  }
}
