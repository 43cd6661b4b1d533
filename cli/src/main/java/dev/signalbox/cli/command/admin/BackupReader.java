package dev.signalbox.cli.command.admin;

import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that name a backup. The server program reads the backup, because the CLI lacks the
 * libraries.
 */
final class BackupReader {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description =
          "A backup: a file, - for standard input, or an s3:// URL. With a final slash, the newest complete backup there.")
  String file = "";

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description = "The age private keys for an encrypted backup.")
  String identity = "";

  private volatile @Nullable Process reader;

  /** Runs the server's {@code RecoveryProgram} on this terminal, and returns its exit code. */
  int read(ProcessContext context, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(System.getProperty("signalbox.launcher", "signalbox"), "restore", file));
    command.addAll(arguments);
    if (!identity.isEmpty()) {
      command.addAll(List.of("--identity", identity));
    }
    // A shell passes <(...) as /dev/fd/N, but the child process does not inherit that descriptor.
    // Rewrite such paths to this process's /proc/PID/fd/N.
    command.replaceAll(
        each ->
            each.replaceFirst(
                "^/(dev|proc/self)/fd/", "/proc/" + ProcessHandle.current().pid() + "/fd/"));
    Process started =
        new ProcessBuilder(command).directory(context.directory().toFile()).inheritIO().start();
    reader = started;
    return started.waitFor();
  }

  /** Creates a private directory for decrypted data, deleted at exit, also after Ctrl-C. */
  Path temporaryDirectory(ProcessContext context) {
    Path parent = context.directory().resolve(context.variable("TMPDIR", "/var/tmp"));
    try {
      Path directory = Files.createTempDirectory(parent, "signalbox-backup-");
      Runtime.getRuntime()
          .addShutdownHook(Thread.ofPlatform().unstarted(() -> delete(context, directory)));
      return directory;
    } catch (IOException e) {
      throw CliException.cannotWrite(parent + " ($TMPDIR)", e);
    }
  }

  private void delete(ProcessContext context, Path directory) {
    Process running = reader;
    if (running != null) {
      running.descendants().forEach(ProcessHandle::destroyForcibly);
      running.destroyForcibly().onExit().join();
    }
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.toList().reversed()) {
        Files.deleteIfExists(each);
      }
    } catch (IOException | UncheckedIOException e) {
      Session.say(
          context,
          "cannot delete " + directory + ", which has the backup's data: " + e.getMessage());
    }
  }
}
