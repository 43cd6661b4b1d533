package dev.signalbox.worker.user;

import dev.signalbox.core.run.AttemptKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which attempts have a {@link UserDirectory}, so that a restarted worker knows each
 * attempt's OS user even if the namespace's policy has changed.
 */
public final class UserDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(UserDirectories.class);

  private final Path records;

  public UserDirectories(Path worker, String kind) {
    records = worker.toAbsolutePath().resolve(kind + "-users");
  }

  /** Creates the attempt's directory under an unguessable name. */
  public UserDirectory create(AttemptKey key, OsUser user) throws IOException {
    Path parent = Path.of(System.getenv().getOrDefault("SIGNALBOX_TASK_DIR", "/var/tmp"));
    Path path = parent.toAbsolutePath().normalize().resolve("signalbox-task-" + UUID.randomUUID());
    // Write the record first, so that a crash cannot leave a directory that is never cleaned up.
    Path next = Files.createDirectories(records).resolve(name(key) + ".next");
    Files.write(
        next,
        Stream.of(user.name(), user.uid(), user.gid(), user.groups(), user.home(), path)
            .map(String::valueOf)
            .toList());
    Files.move(next, records.resolve(name(key)), StandardCopyOption.ATOMIC_MOVE);
    var directory = new UserDirectory(user, path);
    directory.create();
    return directory;
  }

  public Optional<UserDirectory> find(AttemptKey key) {
    return read(records.resolve(name(key)));
  }

  private static Optional<UserDirectory> read(Path record) {
    if (!Files.exists(record)) {
      return Optional.empty();
    }
    try {
      List<String> lines = Files.readAllLines(record);
      long uid = Long.parseLong(lines.get(1));
      var user =
          new OsUser(lines.get(0), uid, Long.parseLong(lines.get(2)), lines.get(3), lines.get(4));
      return Optional.of(new UserDirectory(user, Path.of(lines.get(5))));
    } catch (IOException | IndexOutOfBoundsException | NumberFormatException e) {
      // A power failure can leave the record empty.
      LOG.warn("path={} action=read cause=\"{}\"", record, e.toString());
      return Optional.empty();
    }
  }

  /** Removes the attempt's directory, if it has one. Blocks. */
  public void remove(AttemptKey key) {
    remove(records.resolve(name(key)));
  }

  private static void remove(Path record) {
    try {
      Optional<UserDirectory> directory = read(record);
      if (directory.isPresent()) {
        directory.get().remove();
      }
      Files.deleteIfExists(record);
    } catch (IOException e) {
      LOG.warn("path={} action=remove cause=\"{}\"", record, e.toString());
    }
  }

  /** Removes the directories of all other attempts in the background. */
  public void retain(Set<AttemptKey> keys) {
    String[] found = records.toFile().list();
    if (found != null) {
      Set<String> others = new TreeSet<>(List.of(found));
      keys.forEach(key -> others.remove(name(key)));
      Thread.ofVirtual()
          .name("remove-user-directories")
          .start(() -> others.forEach(name -> remove(records.resolve(name))));
    }
  }

  private static String name(AttemptKey key) {
    return key.run() + "-" + key.task() + "-" + key.number() + "-" + key.fence();
  }
}
