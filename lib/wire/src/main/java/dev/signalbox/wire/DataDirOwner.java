package dev.signalbox.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Detects a data directory of another user. Root could write to it, and would leave files there
 * that the owner cannot use.
 */
public final class DataDirOwner {
  private static final Path SELF = Path.of("/proc/self");
  private static final Path ACCOUNTS = Path.of("/etc/passwd");
  private static final int HOME_FIELD = 5;

  private DataDirOwner() {}

  /**
   * Returns an error if the directory belongs to another OS user: that user's server has run there,
   * or it is that user's home directory (as for a service account before its first start).
   */
  public static Optional<String> conflict(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || !Files.exists(SELF)) {
      return Optional.empty();
    }
    Path lock = directory.resolve("server.lock");
    boolean used = Files.exists(lock);
    String owner = Files.getOwner(used ? lock : directory).getName();
    String self = Files.getOwner(SELF).getName();
    if (owner.equals(self) || !(used || isHome(directory, owner))) {
      return Optional.empty();
    }
    return Optional.of(
        "it belongs to the user %s, and you are %s. Run the command as that user: sudo -u %s signalbox …"
            .formatted(owner, self, owner));
  }

  private static boolean isHome(Path directory, String user) throws IOException {
    if (!Files.isReadable(ACCOUNTS)) {
      return false;
    }
    for (String line : Files.readAllLines(ACCOUNTS, StandardCharsets.ISO_8859_1)) {
      String[] fields = line.split(":", -1);
      if (fields.length > HOME_FIELD && fields[0].equals(user)) {
        Path home = Path.of(fields[HOME_FIELD]);
        return Files.exists(home) && Files.isSameFile(home, directory);
      }
    }
    return false;
  }
}
