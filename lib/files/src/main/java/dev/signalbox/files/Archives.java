package dev.signalbox.files;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.text.Quoting;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarFile;

/**
 * Reads untrusted tar archives. Accepts only directories and regular files with relative paths, so
 * nothing is written outside the target directory.
 */
public final class Archives {
  private static final String UTF_8 = StandardCharsets.UTF_8.name();

  /** Can reject an extracted file before it is moved into place. */
  @FunctionalInterface
  public interface Check {
    Check NONE = (name, incoming) -> {};

    void accept(String name, Path incoming) throws IOException;
  }

  private Archives() {}

  /** Packs files as read-only and executable for all users. */
  public static byte[] packReadOnly(String prefix, Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = FileSet.tar(bytes)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        TarArchiveEntry header = FileSet.header(prefix + file.getKey(), 0555, 0);
        header.setSize(file.getValue().length);
        tar.putArchiveEntry(header);
        tar.write(file.getValue());
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  /** The first bytes of the first entry; empty if that is not a regular file. */
  public static Optional<byte[]> firstFile(InputStream archive, int bytesMax) throws IOException {
    var tar = new TarArchiveInputStream(archive, UTF_8);
    TarArchiveEntry entry = tar.getNextEntry();
    if (entry == null) {
      throw new EOFException("the archive is empty");
    }
    return entry.getLinkFlag() == TarConstants.LF_NORMAL
        ? Optional.of(tar.readNBytes(bytesMax))
        : Optional.empty();
  }

  /** The sizes of the files, by path. Reads only the headers. */
  public static SortedMap<String, Long> list(BlobPort port, Blob blob) throws IOException {
    SortedMap<String, Long> files = new TreeMap<>();
    try (TarFile tar = open(port, blob)) {
      if (tar.getEntries().size() > Blob.FILES_MAX) {
        throw tooLarge();
      }
      for (TarArchiveEntry entry : tar.getEntries()) {
        String name = name(entry);
        if (!entry.isDirectory() && !name.equals(Changes.ENTRY)) {
          requireRegular(entry, name);
          files.put(name, entry.getRealSize());
        }
      }
    } catch (FileProblem | BlobPort.Unavailable e) {
      throw e;
    } catch (IOException e) {
      throw new FileProblem(
          ErrorCode.FILE_INVALID, "the blob is not a tar archive: " + e.getMessage());
    }
    return files;
  }

  /** Copies one file without reading the others. Returns false if there is none. */
  public static boolean copyFile(BlobPort port, Blob blob, String file, OutputStream to)
      throws IOException {
    try (TarFile tar = open(port, blob)) {
      for (TarArchiveEntry entry : tar.getEntries()) {
        if (name(entry).equals(file) && !entry.isSparse()) {
          tar.getInputStream(entry).transferTo(to);
          return true;
        }
      }
      return false;
    }
  }

  private static TarFile open(BlobPort port, Blob blob) throws IOException {
    return new TarFile(
        new BlobChannel(port, blob),
        TarConstants.DEFAULT_BLKSIZE,
        TarConstants.DEFAULT_RCDSIZE,
        UTF_8,
        false);
  }

  /** Returns, for each wanted path in the archive, whether the directory has an equal file. */
  public static Map<String, Boolean> compare(
      InputStream archive, Path directory, Predicate<String> wanted) throws IOException {
    var tar = new TarArchiveInputStream(archive, UTF_8);
    Map<String, Boolean> same = new TreeMap<>();
    for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
      String name = name(entry);
      if (!entry.isDirectory() && wanted.test(name)) {
        Path file = directory.resolve(name);
        same.put(
            name,
            Files.isRegularFile(file)
                && Files.size(file) == entry.getRealSize()
                && hasContent(file, tar));
      }
    }
    return same;
  }

  private static boolean hasContent(Path file, InputStream content) throws IOException {
    try (InputStream own = Files.newInputStream(file)) {
      for (byte[] chunk = content.readNBytes(1 << 16);
          chunk.length > 0;
          chunk = content.readNBytes(1 << 16)) {
        if (!Arrays.equals(chunk, own.readNBytes(chunk.length))) {
          return false;
        }
      }
      return true;
    }
  }

  /** Copies one file, and then reads the archive to its end. Returns false if there is none. */
  public static boolean copy(InputStream archive, String file, OutputStream to) throws IOException {
    var tar = new TarArchiveInputStream(archive, UTF_8);
    boolean found = skipTo(tar, file);
    if (found) {
      tar.transferTo(to);
    }
    archive.transferTo(OutputStream.nullOutputStream());
    return found;
  }

  /** The first bytes of one file. The rest of the archive is not read, and so not verified. */
  public static byte[] start(InputStream archive, String file, int bytesMax) throws IOException {
    var tar = new TarArchiveInputStream(archive, UTF_8);
    return skipTo(tar, file) ? tar.readNBytes(bytesMax) : new byte[0];
  }

  private static boolean skipTo(TarArchiveInputStream tar, String file) throws IOException {
    boolean found = false;
    for (TarArchiveEntry entry; !found && (entry = tar.getNextEntry()) != null; ) {
      found = !entry.isDirectory() && name(entry).equals(file);
    }
    return found;
  }

  /**
   * Extracts the wanted entries. Files are moved into place atomically, and only after the whole
   * archive has been read.
   */
  public static void extract(InputStream archive, Path into, Predicate<String> wanted, Check check)
      throws IOException {
    Path scratch = Files.createTempDirectory(Files.createDirectories(into), ".signalbox-");
    try {
      Map<String, Path> files = unpack(archive, scratch, into, wanted);
      archive.transferTo(OutputStream.nullOutputStream());
      for (Map.Entry<String, Path> file : files.entrySet()) {
        check.accept(file.getKey(), file.getValue());
        Path target = into.resolve(file.getKey());
        Files.createDirectories(Objects.requireNonNull(target.getParent()));
        Files.move(file.getValue(), target, StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      try (Stream<Path> left = Files.list(scratch)) {
        for (Path file : left.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(scratch);
    }
  }

  private static Map<String, Path> unpack(
      InputStream archive, Path scratch, Path into, Predicate<String> wanted) throws IOException {
    var tar = new TarArchiveInputStream(archive, UTF_8);
    Map<String, Path> files = new LinkedHashMap<>();
    long bytes = 0;
    int count = 0;
    for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
      if (!wanted.test(PathPattern.of(entry.getName()).toString())) {
        continue;
      }
      String name = name(entry);
      // Decoding replaces invalid UTF-8 with a placeholder, so two different file names can become
      // equal. Reject that, instead of overwriting one file with the other.
      if (files.containsKey(name) && (name.contains("?") || name.contains("\ufffd"))) {
        throw notText(name);
      }
      Path linked =
          entry.isLink() ? files.get(PathPattern.of(entry.getLinkName()).toString()) : null;
      bytes += linked == null ? entry.getRealSize() : Files.size(linked);
      if (++count > Blob.FILES_MAX || bytes > Blob.BYTES_MAX || bytes < 0) {
        throw tooLarge();
      }
      Path file = scratch.resolve(Integer.toString(count));
      if (entry.isDirectory()) {
        createUnlessFile(into.resolve(name));
      } else if (linked != null) {
        files.put(name, Files.copy(linked, file));
      } else {
        requireRegular(entry, name);
        Files.copy(tar, file);
        files.put(name, (entry.getMode() & 0100) == 0 ? file : makeExecutable(file));
      }
    }
    return files;
  }

  /** Creates the directory, unless a file already occupies its path or that of a parent. */
  private static void createUnlessFile(Path directory) throws IOException {
    Path existing = directory;
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    if (Files.isDirectory(existing)) {
      Files.createDirectories(directory);
    }
  }

  /** Adds execute permission wherever the file has read permission. */
  public static Path makeExecutable(Path file) throws IOException {
    Set<PosixFilePermission> mode = EnumSet.of(PosixFilePermission.OWNER_EXECUTE);
    mode.addAll(Files.getPosixFilePermissions(file));
    if (mode.contains(PosixFilePermission.GROUP_READ)) {
      mode.add(PosixFilePermission.GROUP_EXECUTE);
    }
    if (mode.contains(PosixFilePermission.OTHERS_READ)) {
      mode.add(PosixFilePermission.OTHERS_EXECUTE);
    }
    return Files.setPosixFilePermissions(file, mode);
  }

  private static String name(TarArchiveEntry entry) throws FileProblem {
    String name = PathPattern.of(entry.getName()).toString();
    if (!entry.isCheckSumOK() || !(name.isEmpty() ? entry.isDirectory() : Assets.isPath(name))) {
      throw new FileProblem(
          ErrorCode.FILE_INVALID,
          "an archive entry is damaged or is not a plain relative path: "
              + Quoting.quote(entry.getName()));
    }
    return name;
  }

  private static void requireRegular(TarArchiveEntry entry, String name) throws FileProblem {
    if (entry.isSymbolicLink()
        || entry.isLink()
        || entry.isFIFO()
        || entry.isCharacterDevice()
        || entry.isBlockDevice()) {
      throw notRegular(name);
    }
  }

  static FileProblem notRegular(String name) {
    return new FileProblem(
        ErrorCode.FILE_INVALID,
        name + " is a link or a special file. Pack it with tar, and use the archive instead");
  }

  static FileProblem notText(String name) {
    return new FileProblem(
        ErrorCode.FILE_INVALID,
        "the name "
            + Quoting.quote(name)
            + " is not valid UTF-8. Rename the file, or pack it with tar");
  }

  static FileProblem tooLarge() {
    return new FileProblem(
        ErrorCode.FILE_TOO_LARGE,
        "more than %d files and directories, or more than %d GiB"
            .formatted(Blob.FILES_MAX, Blob.BYTES_MAX >> 30));
  }
}
