package dev.signalbox.server.platform.tls;

import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** Writes files that only their owner can read. */
final class PrivateFiles {
  static final FileAttribute<?> DIRECTORY = mode("rwx------");

  private PrivateFiles() {}

  /** Atomically and durably. */
  static void write(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    Disk.sync(Files.writeString(Files.createFile(fresh, mode("rw-------")), text));
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(Objects.requireNonNull(file.getParent()));
  }

  private static FileAttribute<?> mode(String mode) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
  }
}
