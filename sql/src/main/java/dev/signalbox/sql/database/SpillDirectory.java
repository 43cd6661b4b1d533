package dev.signalbox.sql.database;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The spill directory of an in-memory database. It is in the private directory of the server's
 * default database, and named after its process. The next process deletes one that a killed process
 * left.
 */
final class SpillDirectory {
  private static final String PREFIX = "memory-";
  private static final String SUFFIX = ".tmp";

  private SpillDirectory() {}

  /** This process's spill directory. DuckDB creates it on demand and deletes it on close. */
  static Path beside(Path database) throws IOException {
    Path parent = database.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IOException(database + " has no directory");
    }
    Files.createDirectories(parent);
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(parent, PREFIX + "*" + SUFFIX)) {
      for (Path leftover : leftovers) {
        if (isDead(leftover.getFileName().toString())) {
          delete(leftover);
        }
      }
    }
    return parent.resolve(PREFIX + ProcessHandle.current().pid() + SUFFIX);
  }

  private static boolean isDead(String name) {
    String pid = name.substring(PREFIX.length(), name.length() - SUFFIX.length());
    return pid.length() < 10
        && pid.matches("\\d+")
        && ProcessHandle.of(Long.parseLong(pid)).isEmpty();
  }

  /** Spill directories have no subdirectories. Another process may be deleting the same files. */
  private static void delete(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    } catch (java.nio.file.NoSuchFileException e) {
      return;
    }
    Files.deleteIfExists(directory);
  }
}
