package dev.signalbox.sql.child;

import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DropIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Decides whether this process is clean enough to be reused for another program. */
final class ReuseCheck {
  /** Above this size, a database has not released its memory, and the process is not reused. */
  private static final long RESIDENT_BYTES_MAX = 400L * 1024 * 1024;

  private static final long PAGE_BYTES = 4096;

  /** An AOT training process must exit to write its cache, so it is never reused. */
  private boolean spoiled = System.getenv("SIGNALBOX_AOT_TRAIN") != null;

  void spoiled() {
    spoiled = true;
  }

  /** Prevents reuse after a third-party driver, which may leave threads and settings behind. */
  void used(Database database) {
    spoiled |= database instanceof DropIn;
  }

  boolean good() {
    return !spoiled && residentBytes() <= RESIDENT_BYTES_MAX;
  }

  /** The resident set size, or {@code Long.MAX_VALUE} if it cannot be read. */
  private static long residentBytes() {
    try {
      String[] pages = Files.readString(Path.of("/proc/self/statm")).split(" ", -1);
      return Long.parseLong(pages[1]) * PAGE_BYTES;
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }
}
