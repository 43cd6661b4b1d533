package dev.signalbox.server.store.blob;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobDigest;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.platform.disk.Disk;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One file for each blob, named by its hash. A file appears there only when it is verified and
 * durable. Its modification time is the last time at which the blob was known to be in use.
 */
public final class BlobStore {
  private static final String PARTIAL = ".part";
  private static final int LOCKS = 64;

  private final Path directory;
  private final long freeBytesMin;
  private final Object[] locks = IntStream.range(0, LOCKS).mapToObj(_ -> new Object()).toArray();

  /** Leaves {@code freeBytesMin} of the disk free, so that blobs never block the Raft log. */
  public BlobStore(Path directory, long freeBytesMin) {
    this.directory = directory;
    this.freeBytesMin = freeBytesMin;
  }

  public Path file(Blob blob) {
    return directory.resolve(blob.sha256());
  }

  /** The name includes the size, so that an upload with a wrong size cannot spoil a correct one. */
  private Path partial(Blob blob) {
    return directory.resolve(blob.sha256() + "-" + blob.bytes() + PARTIAL);
  }

  private Object lock(String name) {
    return locks[Math.floorMod(name.split("-", 2)[0].hashCode(), LOCKS)];
  }

  public boolean has(Blob blob) {
    return file(blob).toFile().length() == blob.bytes();
  }

  /** Whether the rest of the blob fits on the disk. */
  public boolean hasRoom(Blob blob) {
    File place = Files.exists(directory) ? directory.toFile() : directory.toFile().getParentFile();
    long missing = blob.bytes() - partial(blob).toFile().length();
    return has(blob) || missing <= place.getUsableSpace() - freeBytesMin;
  }

  /** Restarts the blob's retention period, and returns whether this server has it. */
  public boolean touch(Blob blob) throws IOException {
    synchronized (lock(blob.sha256())) {
      boolean here = has(blob);
      if (here) {
        Files.setLastModifiedTime(file(blob), FileTime.fromMillis(System.currentTimeMillis()));
      }
      return here;
    }
  }

  /** Appends data that continues the partial upload. Returns the number of bytes now stored. */
  public long append(Blob blob, long offset, byte[] data) throws IOException {
    synchronized (lock(blob.sha256())) {
      if (has(blob)) {
        return blob.bytes();
      }
      long size = partial(blob).toFile().length();
      if (!hasRoom(blob)) {
        throw new FileProblem(
            ErrorCode.DISK_FULL,
            "a server does not have enough disk space for " + blob.bytes() + " bytes of files");
      }
      if (size < offset || size >= offset + data.length) {
        return size;
      }
      Files.createDirectories(directory);
      try (FileChannel out =
          FileChannel.open(partial(blob), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        return Disk.append(out, data, (int) (size - offset));
      }
    }
  }

  /** Verifies a fully uploaded blob, and makes it durable. */
  public void complete(Blob blob) throws IOException {
    if (touch(blob)) {
      return;
    }
    MessageDigest digest = BlobDigest.of(blob.bytes());
    try (InputStream in = Files.newInputStream(partial(blob));
        FileChannel file = FileChannel.open(partial(blob), StandardOpenOption.WRITE)) {
      in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      file.force(false);
    } catch (NoSuchFileException e) {
      if (!has(blob)) {
        throw e;
      }
    }
    synchronized (lock(blob.sha256())) {
      if (has(blob)) {
        return;
      }
      if (!HexFormat.of().formatHex(digest.digest()).equals(blob.sha256())) {
        Files.deleteIfExists(partial(blob));
        throw new FileProblem(
            ErrorCode.FILE_CHANGED,
            "the upload does not match its hash; a file may have changed during the" + " transfer");
      }
      Files.move(partial(blob), file(blob), StandardCopyOption.ATOMIC_MOVE);
    }
    Disk.sync(directory);
  }

  public Optional<byte[]> read(Blob blob, long offset, int bytesMax) throws IOException {
    try (FileChannel in = FileChannel.open(file(blob))) {
      if (in.size() != blob.bytes()) {
        return Optional.empty();
      }
      int count = (int) Math.min(bytesMax, blob.bytes() - offset);
      return Optional.of(Disk.read(in, offset, count)).filter(data -> data.length == count);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Blobs and abandoned uploads that were last used before the time. */
  public List<Path> unusedSince(long timeMs) throws IOException {
    try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
      return files.filter(file -> file.toFile().lastModified() < timeMs).toList();
    }
  }

  /** Deletes a file from {@link #unusedSince}, unless it has been used meanwhile. */
  public void expire(Path file, long timeMs) throws IOException {
    synchronized (lock(String.valueOf(file.getFileName()))) {
      if (file.toFile().lastModified() < timeMs) {
        Files.deleteIfExists(file);
      }
    }
  }
}
