package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The VERSION file in the log's directory. It holds the format version, and is locked while open to
 * keep out other processes.
 *
 * <p>The version is 1 up to feature level 2, and the feature level from then on. Every release
 * checks it, so none opens a log of a level that it does not support.
 */
final class DiskFormat implements AutoCloseable {
  static final String FILE = "VERSION";
  private static final int VERSION = 1;

  private final FileChannel channel;

  private int version;

  private DiskFormat(FileChannel channel, int version) {
    this.channel = channel;
    this.version = version;
  }

  private static int versionAt(FeatureLevel level) {
    return level.has(Feature.RECORDED_LEVEL) ? level.number() : VERSION;
  }

  /** Raises the format version to what the feature level needs. Returns whether it changed. */
  synchronized boolean require(FeatureLevel level) throws IOException {
    if (versionAt(level) <= version) {
      return false;
    }
    write(channel, versionAt(level));
    version = versionAt(level);
    return true;
  }

  private static void write(FileChannel channel, int version) throws IOException {
    channel.write(ByteBuffer.wrap((version + "\n").getBytes(StandardCharsets.US_ASCII)), 0);
    channel.force(true);
  }

  static DiskFormat open(Path dir) throws IOException {
    Path file = dir.resolve(FILE);
    boolean fresh = isEmpty(dir);
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      lock(channel, dir);
      String version = read(channel);
      if (version.isEmpty() && (fresh || isEmpty(dir))) {
        write(channel, VERSION);
        Disk.sync(dir);
      } else if (Stream.of(FeatureLevel.values())
          .noneMatch(level -> version.equals(String.valueOf(versionAt(level))))) {
        throw new LogDamagedException(
            ErrorCode.LOG_WRONG_VERSION,
            "%s says \"%s\", but this program supports feature levels up to %d. Start the version of Signalbox that wrote it, or a newer one"
                .formatted(file, version, FeatureLevel.CURRENT.number()));
      }
      return new DiskFormat(channel, version.isEmpty() ? VERSION : Integer.parseInt(version));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static void lock(FileChannel channel, Path dir) throws IOException {
    @Nullable FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException inThisProcess) {
      lock = null;
    }
    if (lock == null) {
      throw new CodedIOException(
          ErrorCode.LOG_IN_USE,
          "%s is in use by another process. Stop it, or choose another data directory"
              .formatted(dir));
    }
  }

  private static String read(FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(64);
    channel.read(bytes, 0);
    return new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).strip();
  }

  /** Ignores VERSION, because a crash right after creating it leaves only that empty file. */
  private static boolean isEmpty(Path dir) throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files.allMatch(file -> file.endsWith(FILE));
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
