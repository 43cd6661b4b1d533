package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.wire.doctor.Checks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks a data directory from outside its server, without locking it. */
final class DirectoryChecks {
  private static final String NAME = "data-dir";
  private static final int DEPTH = 3;
  private static final int KEY_BYTES = 32;
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  /** Subdirectories in which tasks and operators may create files as other users. */
  private static final List<String> NOT_THE_SERVERS = List.of("worker", "drivers", "lost+found");

  /**
   * The observed properties of a data directory.
   *
   * @param owner the user whose server has used it; empty if none has
   * @param format the content of raft/VERSION; empty if there is none
   * @param foreign a file that belongs to another user than the owner
   */
  record Facts(
      Path path,
      String owner,
      String mode,
      String format,
      String condemned,
      Optional<Path> foreign) {}

  private DirectoryChecks() {}

  /** The cause of a failure, without the name of its class. */
  static String reason(Exception e) {
    return switch (e) {
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case NoSuchFileException missing -> missing.getFile() + " does not exist";
      case FileSystemException other when other.getReason() != null -> other.getReason();
      default -> Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
    };
  }

  /** The path itself if it exists, or else its nearest existing ancestor. */
  static Path nearest(Path path) {
    Path at = path;
    while (!Files.exists(at) && at.getParent() != null) {
      at = Objects.requireNonNull(at.getParent());
    }
    return at;
  }

  /** The OS user that a server on this directory must run as; empty if there is no directory. */
  static Optional<String> user(Path path) throws IOException {
    Path lock = path.resolve("server.lock");
    if (Files.exists(lock)) {
      return Optional.of(Files.getOwner(lock).getName());
    }
    return Files.isDirectory(path) ? Optional.of(Files.getOwner(path).getName()) : Optional.empty();
  }

  /** Returns the problem that prevents checking the directory, if there is one. */
  static Optional<Check> obstacle(Path path) throws IOException {
    Path nearest = nearest(path);
    if (path.toString().contains("?")) {
      return Optional.of(Checks.failed(NAME, path + " contains a ?", "Choose another data-dir."));
    }
    if (!Files.isDirectory(nearest)) {
      return Optional.of(
          Checks.failed(NAME, nearest + " is not a directory", "Choose another data-dir."));
    }
    String self = Processes.ownUser();
    String owner = Files.getOwner(nearest).getName();
    // A server sets the mode of its directory, which only the owner and root can do.
    boolean usable =
        nearest.equals(path)
            ? owner.equals(self) || self.equals("root")
            : Files.isExecutable(nearest) && Files.isWritable(nearest);
    if (usable) {
      return Optional.empty();
    }
    return Optional.of(
        Checks.failed(
            NAME,
            "%s cannot use %s, which belongs to %s".formatted(self, nearest, owner),
            "Run the server and this command as its user (sudo -u USER), or make this user the owner of "
                + path
                + "."));
  }

  static List<Check> check(Path path) throws IOException {
    if (!Files.exists(path)) {
      return List.of(Checks.ok(NAME, path + " does not exist yet; the first start creates it"));
    }
    boolean used = Files.exists(path.resolve("server.lock"));
    String owner = used ? user(path).orElse("") : "";
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    if (!used && mode.charAt(7) == 'w' && !isEmpty(path)) {
      return List.of(
          Checks.failed(NAME, path + " is a shared directory", "Use a directory below it."));
    }
    List<Check> checks =
        new ArrayList<>(
            judge(
                new Facts(
                    path,
                    owner,
                    mode,
                    String.join(" ", Disk.lines(path.resolve("raft/VERSION"))).strip(),
                    String.join(" ", Disk.lines(path.resolve("condemned"))),
                    used ? foreign(path, owner) : Optional.empty())));
    Path started = path.resolve(ConfigLoader.LAST_ADDRESSES);
    if (Files.exists(started)) {
      clock(Files.getLastModifiedTime(started).toInstant(), Instant.now()).ifPresent(checks::add);
    }
    Path key = path.resolve("server.key");
    if (Files.exists(key) && Files.size(key) != KEY_BYTES) {
      checks.add(
          Checks.failed(
              NAME, key + " is damaged", "Copy it from another server, or restore a backup."));
    }
    return checks;
  }

  /** Warns if the clock is behind the last start. Other clock errors cannot be seen locally. */
  static Optional<Check> clock(Instant lastStart, Instant now) {
    return now.plus(CLOCK_TOLERANCE).isBefore(lastStart)
        ? Optional.of(
            Checks.warning(
                "clock",
                "the clock is "
                    + Checks.span(Duration.between(now, lastStart).toMillis())
                    + " before the server's last start",
                "Synchronize it with NTP (see timedatectl status) before you start the server."))
        : Optional.empty();
  }

  private static boolean isEmpty(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.findAny().isEmpty();
    }
  }

  private static Optional<Path> foreign(Path root, String owner) throws IOException {
    List<Path> level = List.of(root);
    for (int depth = 0; depth < DEPTH; depth++) {
      List<Path> next = new ArrayList<>();
      for (Path directory : level) {
        try (Stream<Path> files = Files.list(directory)) {
          files
              .filter(file -> !NOT_THE_SERVERS.contains(root.relativize(file).toString()))
              .limit(1_000)
              .forEach(next::add);
        } catch (NoSuchFileException | UncheckedIOException e) {
          // A running server deleted the directory meanwhile.
        }
      }
      Optional<Path> found = next.stream().filter(file -> isForeign(file, owner)).findFirst();
      if (found.isPresent()) {
        return found;
      }
      level = next.stream().filter(f -> Files.isDirectory(f, LinkOption.NOFOLLOW_LINKS)).toList();
    }
    return Optional.empty();
  }

  private static boolean isForeign(Path file, String owner) {
    try {
      return !Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals(owner);
    } catch (IOException deleted) {
      return false;
    }
  }

  static List<Check> judge(Facts facts) {
    List<Check> checks = new ArrayList<>();
    Path path = facts.path();
    if (!facts.condemned().isEmpty()) {
      checks.add(
          Checks.failed(
              NAME, "no server may start from " + path + ": it is condemned", facts.condemned()));
    }
    String format = facts.format();
    int newest = FeatureLevel.CURRENT.number();
    if (!format.isEmpty()
        && !(format.matches("[1-9][0-9]?") && Integer.parseInt(format) <= newest)) {
      checks.add(
          Checks.failed(
              NAME,
              "raft/VERSION is damaged or from a newer release; this one supports feature level "
                  + newest,
              "Start the version of Signalbox that wrote it, or a newer one."));
    }
    facts
        .foreign()
        .ifPresent(
            file ->
                checks.add(
                    Checks.warning(
                        NAME,
                        file + " does not belong to the server's user " + facts.owner(),
                        "Run: chown -R " + facts.owner() + ": " + path)));
    if (!facts.owner().isEmpty() && !facts.mode().equals("rwx------")) {
      checks.add(
          Checks.warning(
              NAME,
              path + " holds keys, but has the mode " + facts.mode(),
              "Run: chmod 700 " + path));
    }
    if (checks.isEmpty()) {
      checks.add(
          Checks.ok(
              NAME,
              facts.owner().isEmpty()
                  ? path + " has not been used yet"
                  : path + " belongs to " + facts.owner() + ", and this release can open it"));
    }
    return checks;
  }

  /**
   * The pid of the process that has locked the directory: empty if unlocked, 0 if unknown. Never
   * call this in that process: closing the file would release its lock.
   */
  static Optional<Long> holder(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path.resolve("server.lock"))) {
      if (file.tryLock(0, Long.MAX_VALUE, true) != null) {
        return Optional.empty();
      }
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    String pid = String.join("", Disk.lines(path.resolve("server.pid"))).strip();
    return Optional.of(pid.matches("[0-9]{1,9}") ? Long.parseLong(pid) : 0);
  }

  static Check lock(Optional<Long> holder, boolean stopped) {
    if (holder.isEmpty()) {
      return Checks.ok("lock", "no process uses the data directory");
    }
    String summary = "pid " + holder.get() + " uses the data directory";
    return stopped
        ? Checks.failed("lock", summary + ", and is suspended", "Run: kill -CONT " + holder.get())
        : Checks.ok("lock", summary + ", so no other process can start on it");
  }
}
