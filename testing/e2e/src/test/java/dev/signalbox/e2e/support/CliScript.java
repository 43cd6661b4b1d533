package dev.signalbox.e2e.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A {@code signalbox} command for shell scripts, which lets the test's JVM do the work. The script
 * sends its pid through a named pipe. This JVM finds its arguments, environment, directory and
 * streams in {@code /proc}, and replies with the exit code, or asks it to run the real launcher.
 */
public final class CliScript {
  private static final Path DIRECTORY = install();

  private CliScript() {}

  /** The script's directory, to add to the {@code PATH}. */
  public static Path directory() {
    return DIRECTORY;
  }

  public static Path path() {
    return DIRECTORY.resolve("signalbox");
  }

  private static String script() {
    return """
      #!/bin/bash
      # While echo runs, its redirection replaces descriptor 1.
      exec 8>&1 9<> <(:)
      echo $$ >"${0%%/*}/requests"
      read -r -t 600 -u 9 reply
      [[ $reply != launch ]] || exec '%s' "$@" 8>&- 9>&-
      exit "${reply:-124}"
      """
        .formatted(Launcher.path());
  }

  private static Path install() {
    try {
      Path directory = Files.createTempDirectory("cli");
      Files.writeString(directory.resolve("signalbox"), script());
      Shell.run("cd \"$0\" && chmod +x signalbox && mkfifo requests", directory.toString())
          .orThrow();
      // Also open the pipe for writing, so that it does not reach EOF when a script exits.
      var requests = new RandomAccessFile(directory.resolve("requests").toFile(), "rw");
      Thread.ofPlatform().daemon().start(new Listener(requests));
      return directory;
    } catch (Exception e) {
      throw new IllegalStateException("cannot install the script", e);
    }
  }

  private record Listener(RandomAccessFile requests) implements Runnable {
    @Override
    public void run() {
      try {
        while (true) {
          Path process = Path.of("/proc", requests.readLine());
          Thread.ofPlatform().daemon().start(() -> serve(process));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static void serve(Path process) {
    try (OutputStream reply = open(process, 9)) {
      reply.write((run(process) + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String run(Path process) throws IOException {
    Map<String, String> environment =
        strings(process.resolve("environ")).stream()
            .map(entry -> entry.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    // Skip the first two arguments, which are bash and the script's path.
    List<String> arguments = strings(process.resolve("cmdline")).stream().skip(2).toList();
    var cli = new EmbeddedCli(process.resolve("cwd").toRealPath(), environment, arguments);
    if (!cli.canRun()) {
      return "launch";
    }
    try (InputStream in = new FileInputStream(process.resolve("fd/0").toFile());
        OutputStream out = open(process, 8);
        OutputStream err = open(process, 2)) {
      return Integer.toString(
          cli.run(in, new BufferedOutputStream(out), new BufferedOutputStream(err)));
    }
  }

  private static OutputStream open(Path process, int descriptor) throws IOException {
    return new FileOutputStream(process.resolve("fd/" + descriptor).toFile(), true);
  }

  /** Each string ends with a zero byte. */
  private static List<String> strings(Path file) throws IOException {
    List<String> parts = List.of(new String(Files.readAllBytes(file), UTF_8).split("\0", -1));
    return parts.subList(0, parts.size() - 1);
  }
}
