package dev.signalbox.worker.engine.process;

import dev.signalbox.worker.posix.Cgroups;
import dev.signalbox.worker.posix.ContainerMemory;
import dev.signalbox.worker.supervisor.SupervisorDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the supervisor of a directory, and starts one if there is none.
 *
 * @param directory the supervisor's directory, accessible only to its owner
 * @param command starts a supervisor when the directory is added as the last argument
 */
record SupervisorStarter(Path directory, List<String> command) {
  private static final long START_MS_MAX = 20_000;

  /** The JDK's limit for the path of a Unix socket, which is one byte below that of Linux. */
  private static final int SOCKET_PATH_BYTES_MAX = 106;

  /** The only environment variables that a supervisor inherits, to keep server secrets from it. */
  private static final Set<String> VARIABLES =
      Set.of(
          "PATH",
          "HOME",
          "LANG",
          "TZ",
          "USER",
          "TMPDIR",
          "JAVA_HOME",
          "SIGNALBOX_JAVA_HOME",
          "SIGNALBOX_LAUNCHER",
          "SIGNALBOX_KEEPER_OPTS",
          Cgroups.VARIABLE,
          ContainerMemory.VARIABLE,
          "SIGNALBOX_AOT_TRAIN");

  SupervisorStarter {
    directory = directory.toAbsolutePath().normalize();
    command = List.copyOf(command);
  }

  Path log() {
    return directory.resolve("keeper.log");
  }

  /** The supervisor with this pid, if another process started it and it is {@code wanted}. */
  Optional<ProcessHandle> inherited(long pid, Predicate<ProcessHandle> wanted) {
    try {
      // If the supervisor runs in another PID namespace, its pid means an unrelated process here.
      String arguments =
          Files.readString(Path.of("/proc/" + pid + "/cmdline"), StandardCharsets.ISO_8859_1);
      boolean isSupervisor = arguments.contains("/" + directory.getFileName() + "\0");
      return ProcessHandle.of(pid)
          .filter(found -> isSupervisor && wanted.test(found))
          .filter(
              found ->
                  ProcessHandle.current().descendants().noneMatch(child -> child.pid() == pid));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  SupervisorConnection connect() throws IOException, InterruptedException {
    SupervisorDirectory.create(directory);
    SupervisorConnection link = tryConnect();
    if (link != null) {
      return link;
    }
    Process process = launch();
    for (long waitedMs = 0; waitedMs < START_MS_MAX; waitedMs += 5) {
      link = tryConnect();
      if (link != null) {
        return link;
      }
      if (!process.isAlive()) {
        throw new IOException("the task supervisor exited with code " + process.exitValue());
      }
      Thread.sleep(5);
    }
    throw new IOException("the task supervisor is not listening after " + START_MS_MAX + " ms");
  }

  private @Nullable SupervisorConnection tryConnect() throws IOException {
    Path socket = directory.resolve(SupervisorDirectory.SOCKET);
    if (!Files.exists(socket)) {
      return null;
    }
    if (socket.toString().getBytes(StandardCharsets.UTF_8).length <= SOCKET_PATH_BYTES_MAX) {
      return tryConnect(socket);
    }
    Path place = Files.createTempDirectory("signalbox-");
    Path link = place.resolve("keeper");
    try {
      Files.createSymbolicLink(link, directory);
      return tryConnect(link.resolve(SupervisorDirectory.SOCKET));
    } finally {
      Files.deleteIfExists(link);
      Files.delete(place);
    }
  }

  private static @Nullable SupervisorConnection tryConnect(Path socket) {
    try {
      return SupervisorConnection.connect(socket);
    } catch (IOException e) {
      // The socket is stale: the supervisor was killed or has exited.
      return null;
    }
  }

  private Process launch() throws IOException {
    List<String> argv = new ArrayList<>(command);
    argv.add(directory.toString());
    ProcessBuilder builder = new ProcessBuilder(argv).directory(directory.toFile());
    builder.environment().keySet().retainAll(VARIABLES);
    builder.redirectInput(new File("/dev/null"));
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    return builder.start();
  }
}
