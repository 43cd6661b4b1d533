package dev.signalbox.sql.database;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/**
 * A DuckDB file that several processes may open at once.
 *
 * @param options the driver's options, each after a semicolon
 */
record DuckDbFile(Path file, String options) {
  /** Empty if DuckDB would not take {@code path} as it is, such as a URL or {@code ~/my.db}. */
  static Optional<DuckDbFile> of(String path) {
    String name = path.split(";", 2)[0];
    if (name.isEmpty() || name.matches("(?s)([^/]*:|~).*")) {
      return Optional.empty();
    }
    try {
      Path file = Path.of(Workdir.resolve(name));
      return Optional.of(new DuckDbFile(file, path.substring(name.length())));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /**
   * Creates a missing database under another name, and links it into place. DuckDB itself creates
   * an empty file before it locks it. A second process that opens the file then would fail, and a
   * kill would leave a file that never opens.
   */
  void createIfMissing() {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Path draft = file.resolveSibling(".signalbox-" + UUID.randomUUID() + ".duckdb");
    try {
      try {
        DuckDbEngine.connect(draft + options, draft).close();
        Files.createLink(file, draft);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (SQLException | IOException e) {
      // Another process was first, or the file system has no hard links. Opening the file reports
      // any other cause with the right name.
    }
  }

  /**
   * Tests the lock that DuckDB takes on its file. A failed attempt to open the database takes so
   * much CPU time that several waiters would slow the holder down.
   */
  boolean isLocked() {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      return channel.tryLock() == null;
    } catch (IOException | OverlappingFileLockException e) {
      return true;
    }
  }
}
