package dev.signalbox.server.platform.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Durable writes, directory trees, and positional reads and writes. */
public final class Disk {
  private Disk() {}

  /** Calls fsync on a file or directory. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  public static void syncTree(Path root) throws IOException {
    for (Path path : tree(root)) {
      sync(path);
    }
  }

  /** Does nothing if the root does not exist. */
  public static void deleteTree(Path root) throws IOException {
    if (Files.exists(root)) {
      for (Path path : tree(root).reversed()) {
        Files.delete(path);
      }
    }
  }

  /** The root and everything below it, sorted by name. */
  public static List<Path> tree(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The entries of a directory, sorted by name. */
  public static List<Path> list(Path dir) throws IOException {
    try (Stream<Path> paths = Files.list(dir)) {
      return paths.sorted().toList();
    }
  }

  /** Replaces a file atomically and durably. Only its owner can read it. */
  public static void replace(Path file, byte[] bytes) throws IOException {
    replace(file, bytes, true);
    sync(file.resolveSibling("."));
  }

  /** Replaces a file atomically, without syncing its directory. Syncing the content is optional. */
  public static void replace(Path file, byte[] bytes, boolean syncContent) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    Files.write(Files.createFile(fresh, mode("rw-------")), bytes);
    if (syncContent) {
      sync(fresh);
    }
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Takes permissions such as {@code rwx------}. */
  public static FileAttribute<?> mode(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }

  public static int crc32(byte[] bytes, int count) {
    CRC32 crc = new CRC32();
    crc.update(bytes, 0, count);
    return (int) crc.getValue();
  }

  /** Reads all lines, or returns an empty list if the file cannot be read. */
  public static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Reads from the offset until the buffer is full or the file ends. */
  public static void fill(FileChannel channel, long offset, ByteBuffer into) throws IOException {
    long start = offset - into.position();
    while (into.hasRemaining() && channel.read(into, start + into.position()) >= 0) {}
  }

  /** Returns fewer bytes than the count only if the file ends. */
  public static byte[] read(FileChannel channel, long offset, int count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(count);
    fill(channel, offset, buffer);
    return buffer.hasRemaining()
        ? Arrays.copyOf(buffer.array(), buffer.position())
        : buffer.array();
  }

  /** Appends the data from index {@code from} on, and returns the file's new size. */
  public static long append(FileChannel channel, byte[] data, int from) throws IOException {
    long size = channel.size();
    ByteBuffer rest = ByteBuffer.wrap(data).position(from);
    while (rest.hasRemaining()) {
      size += channel.write(rest, size);
    }
    return size;
  }
}
