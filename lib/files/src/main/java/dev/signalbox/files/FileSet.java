package dev.signalbox.files;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.text.Quoting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Files to pack. The same names and contents always give the same archive. */
public final class FileSet {
  private static final int BUFFER_BYTES = 64 * 1024;

  /** The maximum tar overhead per entry, allowing for a long name. */
  private static final int ENTRY_BYTES_MAX = 8 * 1024;

  /** A directory has the size -1. */
  private record Entry(Path source, long bytes, boolean executable) {}

  private final SortedMap<String, Entry> entries =
      new TreeMap<>(
          Comparator.comparing((String name) -> !name.equals(Changes.ENTRY))
              .thenComparing(Comparator.naturalOrder()));
  private long bytes;

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  public Set<String> names() {
    return entries.keySet();
  }

  /** The source file of each archive entry, by entry name. */
  public Map<String, Path> sources() {
    Map<String, Path> sources = new TreeMap<>();
    entries.forEach((name, entry) -> sources.put(name, entry.source()));
    return sources;
  }

  public void add(String name, Path file, boolean executable) throws IOException {
    add(name, new Entry(file, Files.size(file), executable));
  }

  private void add(String name, Entry entry) throws FileProblem {
    if (!Assets.isPath(name)) {
      throw new FileProblem(
          ErrorCode.FILE_INVALID,
          "the name " + Quoting.quote(name) + " is too long or has control characters");
    }
    if (!hasTextName(entry.source())) {
      throw Archives.notText(name);
    }
    if (entries.put(name, entry) == null) {
      bytes += Math.max(0, entry.bytes());
    }
    if (entries.size() > Blob.FILES_MAX || bytes > Blob.BYTES_MAX - ENTRY_BYTES_MAX) {
      throw Archives.tooLarge();
    }
  }

  /** False for a path with bytes that are not valid text, which two different files could share. */
  public static boolean hasTextName(Path file) {
    try {
      return file.getFileSystem().getPath(file.toString()).equals(file);
    } catch (InvalidPathException e) {
      return false;
    }
  }

  /** Adds what a pattern selects below a directory, and returns whether it selects anything. */
  public boolean addMatches(Path directory, PathPattern pattern) throws IOException {
    if (!Files.isDirectory(directory) || !PathPattern.isValid("./" + pattern)) {
      return false;
    }
    Path base = directory.toRealPath();
    Path root = base.resolve(pattern.root());
    Matches matches = new Matches(base, pattern);
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      Files.walkFileTree(root, matches);
    }
    return matches.any;
  }

  private final class Matches extends SimpleFileVisitor<Path> {
    private final Path base;
    private final PathPattern pattern;
    private boolean any;

    private Matches(Path base, PathPattern pattern) {
      this.base = base;
      this.pattern = pattern;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
        throws IOException {
      String name = base.relativize(directory).toString();
      if (pattern.matches(name)) {
        any = true;
        if (!name.isEmpty()) {
          add(name, new Entry(directory, -1, true));
        }
      }
      return pattern.mayMatchBelow(name) ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      String name = base.relativize(file).toString();
      if (pattern.matches(name)) {
        if (!attributes.isRegularFile()) {
          throw Archives.notRegular(name);
        }
        any = true;
        add(name, file, Files.isExecutable(file));
      } else if (attributes.isSymbolicLink() && leadsToMatch(file, name)) {
        throw Archives.notRegular(name);
      }
      return FileVisitResult.CONTINUE;
    }

    /**
     * Whether a symlinked directory contains a match. Links are not followed when packing, and a
     * matching file must not be omitted silently.
     */
    private boolean leadsToMatch(Path directory, String name) throws IOException {
      if (!pattern.mayMatchBelow(name)
          || !Files.isDirectory(directory)
          || !Files.isReadable(directory)) {
        return false;
      }
      try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
        for (Path child : children) {
          String below = name + "/" + child.getFileName();
          if (pattern.matches(below)
              || (!Files.isSymbolicLink(child) && leadsToMatch(child, below))) {
            return true;
          }
        }
      }
      return false;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
      if (pattern.mayMatchBelow(base.relativize(file).toString())) {
        throw failure;
      }
      return FileVisitResult.CONTINUE;
    }
  }

  /** Reads all files to compute the archive's hash. */
  public Blob blob() throws IOException {
    MessageDigest digest = BlobDigest.of(bytes);
    long size =
        write(new DigestOutputStream(OutputStream.nullOutputStream(), digest), "", 0, false);
    if (size > Blob.BYTES_MAX) {
      throw Archives.tooLarge();
    }
    return new Blob(HexFormat.of().formatHex(digest.digest()), size);
  }

  /** Uploads the archive. {@code blob} must be the result of {@link #blob}. */
  public void upload(BlobPort port, Blob blob) throws IOException {
    Upload.send(port, blob, this::writeTo);
  }

  /** Writes the archive that {@link #blob} describes. */
  public void writeTo(OutputStream out) throws IOException {
    write(out, "", 0, false);
  }

  /**
   * Writes an archive to unpack in a container.
   *
   * @param directory goes before each name; empty for none
   * @param shared whether every user may change the files, and the directory is an entry too
   */
  public void writeForContainer(OutputStream out, String directory, boolean shared)
      throws IOException {
    write(out, directory.isEmpty() ? "" : directory + "/", System.currentTimeMillis(), shared);
  }

  private long write(OutputStream out, String prefix, long timeMs, boolean shared)
      throws IOException {
    TarArchiveOutputStream tar = tar(out);
    if (shared && !prefix.isEmpty()) {
      tar.putArchiveEntry(header(prefix, 0777, timeMs));
      tar.closeArchiveEntry();
    }
    byte[] buffer = new byte[BUFFER_BYTES];
    for (Map.Entry<String, Entry> each : entries.entrySet()) {
      Entry entry = each.getValue();
      int mode = (entry.executable() ? 0755 : 0644) | (shared ? 0022 : 0);
      String name = prefix + each.getKey() + (entry.bytes() < 0 ? "/" : "");
      TarArchiveEntry header = header(name, mode, timeMs);
      header.setSize(Math.max(0, entry.bytes()));
      tar.putArchiveEntry(header);
      if (entry.bytes() >= 0) {
        copy(each.getKey(), entry, tar, buffer);
      }
      tar.closeArchiveEntry();
    }
    tar.finish();
    return tar.getBytesWritten();
  }

  static TarArchiveEntry header(String name, int mode, long timeMs) {
    TarArchiveEntry header = new TarArchiveEntry(name);
    header.setMode(mode);
    header.setModTime(timeMs / 1_000 * 1_000);
    header.setUserName("");
    return header;
  }

  private static void copy(String name, Entry entry, OutputStream to, byte[] buffer)
      throws IOException {
    long left = entry.bytes();
    try (InputStream in = Files.newInputStream(entry.source())) {
      for (int count; left >= 0 && (count = in.read(buffer)) >= 0; ) {
        left -= count;
        to.write(buffer, 0, left < 0 ? 0 : count);
      }
    }
    if (left != 0) {
      throw new FileProblem(ErrorCode.FILE_CHANGED, name + " changed while it was being sent");
    }
  }

  static TarArchiveOutputStream tar(OutputStream out) {
    var tar = new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name());
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    return tar;
  }
}
