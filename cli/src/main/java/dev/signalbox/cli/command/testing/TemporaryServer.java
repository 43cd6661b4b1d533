package dev.signalbox.cli.command.testing;

import dev.signalbox.cli.local.LauncherStarter;
import dev.signalbox.cli.local.ServerStarter;
import dev.signalbox.cli.local.StartedServer;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.jobfile.testing.ServerPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process and the directory of one test's server. Both go away when the pipe to its standard
 * input closes, which also happens if this command is killed.
 */
final class TemporaryServer implements ServerStarter, AutoCloseable {
  private static final long EXIT_SECONDS_MAX = 60;

  /**
   * Runs the server, then deletes its directory. If the server fails, {@code read} delays the
   * deletion until the CLI has reported the server's log.
   */
  private static final String SCRIPT =
      """
      trap : HUP INT TERM
      "$@"
      : >"$0/exited"
      read -r _
      chmod -R u+rwX -- "$0"
      rm -rf -- "$0"
      """;

  private final ProcessContext context;
  private final Thread hook = new Thread(this::stop, "stop-test-server");
  private final Path directory;
  private @Nullable Process shell;
  private List<ProcessHandle> processes = List.of();

  TemporaryServer(ProcessContext context, ServerPlan plan) {
    LauncherStarter.requireLinux();
    this.context = context;
    directory =
        Path.of(
                System.getProperty("java.io.tmpdir"),
                "signalbox-test" + Long.toUnsignedString(new SecureRandom().nextLong()))
            .toAbsolutePath();
    try {
      launch(plan);
    } catch (IOException e) {
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.LOCAL_SERVER_START_FAILED.message(
              "cannot start the test's server in " + directory + ": " + e),
          e);
    }
  }

  private synchronized void launch(ServerPlan plan) throws IOException {
    Runtime.getRuntime().addShutdownHook(hook);
    for (Path each : List.of(directory, dataDir(), files())) {
      Files.createDirectory(
          each, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    Files.write(dataDir().resolve(ServerPlan.FILE), plan.toBytes());
    var starter =
        new LauncherStarter(System.getProperty("signalbox.launcher", ""), context.environment());
    var builder =
        new ProcessBuilder(
            starter.command(List.of("/bin/sh", "-c", SCRIPT, directory.toString()), dataDir()));
    builder.environment().put("TMPDIR", files().toString());
    shell = builder.redirectErrorStream(true).redirectOutput(log(dataDir()).toFile()).start();
  }

  Path dataDir() {
    return directory.resolve("server");
  }

  /** The directory for the test's databases and its tasks' temporary files. */
  Path files() {
    return directory.resolve("files");
  }

  @Override
  public Path log(Path dataDir) {
    return directory.resolve("server.log");
  }

  /**
   * Returns the already launched server instead of starting one. A restart is an error, because the
   * new server would run interrupted tasks for real instead of using their stubs.
   */
  @Override
  public synchronized StartedServer start(Path dataDir) {
    if (shell == null || !processes.isEmpty()) {
      throw new CliException(
          ExitCode.UNREACHABLE, ErrorCode.LOCAL_SERVER_EXITED, "the test's server has exited");
    }
    Process parent = shell;
    return new StartedServer() {
      @Override
      public boolean isAlive() {
        return parent.isAlive() && !Files.exists(directory.resolve("exited"));
      }

      @Override
      public String lastLogLine() {
        return new LauncherStarter.Started(parent, log(dataDir)).lastLogLine();
      }
    };
  }

  /** Records the server's descendants, because a crash would orphan its task supervisor. */
  synchronized void rememberProcesses() {
    if (shell != null) {
      processes =
          Stream.concat(processes.stream().filter(ProcessHandle::isAlive), shell.descendants())
              .distinct()
              .toList();
    }
  }

  private synchronized void stop() {
    Process parent = shell;
    shell = null;
    if (parent == null) {
      return;
    }
    try {
      if (parent.children().findAny().isEmpty()) {
        kill(processes.stream());
      }
      parent.getOutputStream().close();
      if (!parent.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
        kill(parent.children());
        parent.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS);
      }
    } catch (IOException e) {
      kill(parent.children());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    kill(processes.stream());
    if (Files.exists(directory)) {
      Session.say(context, "cannot delete " + directory);
    }
  }

  private static void kill(Stream<ProcessHandle> roots) {
    roots
        .filter(ProcessHandle::isAlive)
        .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() {
    stop();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down after a signal. Block until it exits, so that the
      // interrupted test reports no result.
      while (true) {
        LockSupport.park();
      }
    }
  }
}
