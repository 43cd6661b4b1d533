package dev.signalbox.spi.connection;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.ListedFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The files of a connection, for one thread. Paths are relative to its root, and never contain
 * {@code ..}.
 */
public interface FileStore extends Closeable {
  /** How many files a pattern can match. */
  int MATCHES_MAX = 100_000;

  /**
   * A file, or a directory if its path ends with a slash.
   *
   * @param size -1 if unknown
   * @param version changes when the file is written. Watchers store its hash, so a store must never
   *     change its form
   * @param modifiedMs when the file was last written, by the store's clock; 0 if unknown
   * @param target the {@link #address} that a symbolic link leads to; empty for other items
   */
  record Item(String path, long size, String version, long modifiedMs, String target) {
    public static final int ID_CHARS = 11;

    public Item(String path, long size, String version, long modifiedMs) {
      this(path, size, version, modifiedMs, "");
    }

    public Item(String path, long size, String version) {
      this(path, size, version, 0);
    }

    public Item linkedTo(String address) {
      return new Item(path, size, version, modifiedMs, address);
    }

    public static Item directory(String path) {
      return new Item(path + "/", 0, "");
    }

    /** A short hash that differs for each version of each file. */
    public String id() {
      byte[] hash =
          Hashes.sha256()
              .digest((path + "\0" + size + "\0" + version).getBytes(StandardCharsets.UTF_8));
      return Base64.getUrlEncoder().encodeToString(hash).substring(0, ID_CHARS);
    }

    /** The version as tasks pass it on. */
    public String listedVersion() {
      return ListedFile.VERSION_PREFIX + id();
    }

    public boolean isDirectory() {
      return path.endsWith("/");
    }

    public String name() {
      String plain = isDirectory() ? path.substring(0, path.length() - 1) : path;
      return plain.substring(plain.lastIndexOf('/') + 1);
    }
  }

  /** Empty if there is no such file. The item has the same {@link Item#id} as in a listing. */
  Optional<Item> stat(String path) throws IOException;

  /**
   * Passes a directory's items to the sink until that returns false. A missing directory is empty.
   *
   * @param directory empty, or ends with a slash
   * @param prefix names that do not start with it may be left out
   */
  void list(String directory, String prefix, Predicate<Item> sink) throws IOException;

  InputStream read(Item file) throws IOException;

  /**
   * Reads the content to its end, and only then creates the file. A failure leaves an old file in
   * place.
   *
   * @param size -1 if unknown
   * @throws FileAlreadyExistsException if the file exists, and {@code replace} is false. Of several
   *     concurrent writes, only one succeeds, if the service can guarantee that
   */
  void write(String path, InputStream content, long size, boolean replace) throws IOException;

  void delete(String path) throws IOException;

  /** Identifies the file across connections. */
  String address(String path);

  /** How long a file must be unchanged to count as complete; empty if files only appear whole. */
  default OptionalLong settleMs() {
    return OptionalLong.empty();
  }

  /** A warning's line, if {@link #stat} has seen that the content is not the whole file. */
  default Optional<String> warning(Item file) {
    return Optional.empty();
  }

  /** A name for an unfinished file, which no {@link FilePattern} matches. */
  static String partialName() {
    return FilePattern.PARTIAL + UUID.randomUUID();
  }

  /** Copies with a buffer that is large enough for fast disks and networks. */
  static void copy(InputStream from, OutputStream to) throws IOException {
    byte[] buffer = new byte[256 * 1024];
    for (int count; (count = from.readNBytes(buffer, 0, buffer.length)) > 0; ) {
      to.write(buffer, 0, count);
    }
  }
}
