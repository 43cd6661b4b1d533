package dev.signalbox.worker.supervisor;

import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * The directory of one supervisor, with its journal, lock and log. Incompatible versions have
 * different directories, so that a new supervisor can start beside the old one.
 */
public final class SupervisorDirectory {
  /** The message for an attempt that was lost in a reboot or a directory copy. */
  public static final String OTHER_INCARNATION =
      ErrorCode.EXEC_REBOOTED.message(
          "the machine was rebooted, or the data directory was copied, while the attempt"
              + " was running");

  public static final String SOCKET = "keeper.sock";

  static final String JOURNAL = "journal";

  private static final String PREFIX = "keeper-";

  /**
   * Supervisor versions from this one on share a directory. Raising it kills running containers in
   * a cluster's upgrade: the old supervisor's lease is not renewed for them, so it removes them.
   */
  private static final int FIRST_COMPATIBLE_VERSION = 4;

  private SupervisorDirectory() {}

  /** Creates a directory that only its owner can access, unless it exists. */
  public static void create(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  /** Returns the directory of this version's supervisor. */
  public static Path own(Path worker) {
    return worker.resolve(PREFIX + FIRST_COMPATIBLE_VERSION);
  }

  /** Returns the directories of other versions' supervisors that still track attempts. */
  public static List<Path> others(Path worker) throws IOException {
    // Also check the worker's directory itself, where version 2 of the supervisor kept its journal.
    List<Path> all = new ArrayList<>(List.of(worker));
    try (DirectoryStream<Path> versions = Files.newDirectoryStream(worker, PREFIX + "*")) {
      versions.forEach(all::add);
    }
    all.remove(own(worker));
    List<Path> found = new ArrayList<>();
    for (Path directory : all) {
      Path journal = directory.resolve(JOURNAL);
      if (Files.exists(journal)) {
        if (Recovery.read(Journal.read(journal).entries()).attempts().isEmpty()) {
          Files.delete(journal);
        } else {
          found.add(directory);
        }
      }
    }
    return found;
  }

  /**
   * Returns an id for this boot and this physical directory. A journal's pids are valid only under
   * the same id, not after a reboot or in a copy of the directory.
   */
  public static String incarnation(Path directory) throws IOException {
    String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    return boot + " " + Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
  }
}
