package dev.signalbox.e2e.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads a directory tree that a running process changes. {@link Files#walk} and {@code grep -r}
 * fail if a file is renamed or deleted meanwhile; these methods start again.
 */
public final class LiveFiles {
  private LiveFiles() {}

  /** Returns the regular files under a directory, sorted. The directory must exist. */
  public static List<Path> list(Path directory) throws IOException {
    while (true) {
      try (Stream<Path> files = Files.walk(directory)) {
        return files.filter(Files::isRegularFile).sorted().toList();
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof NoSuchFileException)) {
          throw e;
        }
      }
    }
  }

  /** Returns the files under a directory that contain any of the strings. */
  public static List<Path> containing(Path directory, String... strings) throws Exception {
    // Search with grep in a separate process. Closing a file in this JVM would release any POSIX
    // lock that an embedded server holds on it.
    String search = "LC_ALL=C grep -rlaF -D skip -e \"$1\" \"$0\"";
    while (true) {
      Shell.Result result = Shell.run(search, directory.toString(), String.join("\n", strings));
      if (result.exitCode() <= 1) {
        return result.output().lines().map(Path::of).toList();
      }
      if (!Files.exists(directory) || !result.output().contains("No such file or directory")) {
        throw new IOException(result.output());
      }
    }
  }
}
