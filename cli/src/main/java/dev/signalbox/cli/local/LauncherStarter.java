package dev.signalbox.cli.local;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.wire.DataDirOwner;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts a server through bin/signalbox, in a new session so that it outlives the terminal. */
public final class LauncherStarter implements ServerStarter {
  private static final int LINE_CHARS_MAX = 300;
  private static final int TAIL_BYTES = 8 * 1024;
  private final String launcher;
  private final Map<String, String> environment;

  /** {@code launcher} is the absolute path of bin/signalbox, or empty. */
  public LauncherStarter(String launcher, Map<String, String> environment) {
    this.launcher = launcher;
    this.environment = Map.copyOf(environment);
  }

  @Override
  public Path log(Path dataDir) {
    return dataDir.resolve("log").resolve("server.log");
  }

  /** Call this before creating a server's files. The launcher script has the same check. */
  public static void requireLinux() {
    if (!"Linux".equals(System.getProperty("os.name"))) {
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.SERVER_NEEDS_LINUX,
          "cannot start a local server, because servers run only on Linux; use a server on another"
              + " machine or in a container, with signalbox login or --server");
    }
  }

  @Override
  public StartedServer start(Path dataDir) {
    requireLinux();
    if (launcher.isEmpty()) {
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.LOCAL_SERVER_NO_LAUNCHER,
          "cannot start a local server because this program was not started by"
              + " the signalbox script; use that script, or specify a server with --server");
    }
    try {
      checkOwner(dataDir);
      createPrivate(dataDir);
      createPrivate(dataDir.resolve("log"));
      File log = log(dataDir).toFile();
      Process process =
          new ProcessBuilder(command(List.of(), dataDir))
              .redirectInput(new File("/dev/null"))
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
              .redirectError(ProcessBuilder.Redirect.appendTo(log))
              .start();
      return new Started(process, log.toPath());
    } catch (IOException e) {
      throw new CliException(
          e instanceof FileAlreadyExistsException ? ExitCode.USAGE : ExitCode.UNREACHABLE,
          ErrorCode.LOCAL_SERVER_START_FAILED.message(
              ("cannot start a local server in %s: %s; choose another directory with --data-dir"
                      + " or SIGNALBOX_DATA_DIR")
                  .formatted(dataDir, reason(e))),
          e);
    }
  }

  /** Rejects another user's data directory before the server's log file is created in it. */
  private static void checkOwner(Path dataDir) throws IOException {
    Optional<String> conflict = DataDirOwner.conflict(dataDir);
    if (conflict.isPresent()) {
      throw new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.DATA_DIR_UNUSABLE,
          "no server is running on %s, and this command cannot start one: %s"
              .formatted(dataDir, conflict.get()));
    }
  }

  /** The server's command line, as the arguments of a wrapper if there is one. */
  public List<String> command(List<String> wrapper, Path dataDir) {
    List<String> command = new ArrayList<>();
    if (onPath("setsid")) {
      command.add("setsid");
    }
    command.addAll(wrapper);
    command.addAll(List.of(launcher, "server", "--local", "--data-dir", dataDir.toString()));
    return command;
  }

  private boolean onPath(String program) {
    for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, program))) {
        return true;
      }
    }
    return false;
  }

  private static void createPrivate(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
  }

  private static String reason(IOException e) {
    return switch (e) {
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case FileAlreadyExistsException there -> there.getFile() + " is not a directory";
      case NoSuchFileException missing -> missing.getFile() + " cannot be created";
      case FileSystemException file when file.getReason() != null ->
          file.getFile() + ": " + file.getReason();
      default -> String.valueOf(e.getMessage());
    };
  }

  public record Started(Process process, Path log) implements StartedServer {
    @Override
    public boolean isAlive() {
      return process.isAlive();
    }

    @Override
    public String lastLogLine() {
      try (var file = Files.newByteChannel(log)) {
        file.position(Math.max(0, file.size() - TAIL_BYTES));
        var buffer = java.nio.ByteBuffer.allocate(TAIL_BYTES);
        while (buffer.hasRemaining() && file.read(buffer) > 0) {}
        String tail = new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
        String last = tail.lines().filter(l -> !l.isBlank()).reduce("", (a, b) -> b).strip();
        return last.length() <= LINE_CHARS_MAX ? last : last.substring(0, LINE_CHARS_MAX) + "…";
      } catch (IOException e) {
        return "";
      }
    }
  }
}
