package dev.signalbox.spi.connection;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.spi.connection.FileStore.Item;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;

/**
 * Reads and writes zip archives, for one thread. Messages do not name the archive, because it is
 * usually a temporary copy. No exception has a cause, which would pass for a network failure.
 */
public final class ZipArchive implements Closeable {
  /** Opens the content of a member, as {@link FileStore#read} does. */
  @FunctionalInterface
  public interface Opener {
    InputStream open(Item member) throws IOException;
  }

  private static final Charset WINDOWS = Charset.forName("IBM437");
  private static final Set<Integer> STORED_DEFLATE_DEFLATE64_BZIP2 = Set.of(0, 8, 9, 12);
  private static final int END_BYTES = 22;
  private static final int ZIP64_END_BYTES = 76;

  /** The first time that the format can store without an extension. */
  private static final int EARLIEST_SECONDS = 315_532_802;

  private final ZipFile zip;
  private final Map<String, ZipArchiveEntry> entries = new LinkedHashMap<>();

  public ZipArchive(Path file) throws IOException {
    long declared = declaredEntries(file);
    requireFew(declared);
    try {
      zip = ZipFile.builder().setPath(file).setCharset(WINDOWS).get();
    } catch (IOException | RuntimeException e) {
      throw damaged();
    }
    try {
      List<ZipArchiveEntry> all = Collections.list(zip.getEntries());
      requireFew(all.size());
      // The library stops silently at a damaged entry. In a file that is cut off, it can also find
      // the end of an inner archive, such as a workbook. Old programs let the count overflow.
      if ((char) all.size() != (char) declared || zip.getFirstLocalFileHeaderOffset() != 0) {
        throw damaged();
      }
      for (ZipArchiveEntry entry : all) {
        add(entry);
      }
    } catch (IOException e) {
      zip.close();
      throw e;
    }
  }

  /** Reads the count from the archive's end record, before the entries fill the memory. */
  private static long declaredEntries(Path file) throws IOException {
    ByteBuffer tail;
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - ZIP64_END_BYTES - END_BYTES - 0xffff));
      tail = ByteBuffer.wrap(in.readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
    }
    for (int at = tail.limit() - END_BYTES; at >= 0; at--) {
      if (tail.getInt(at) == 0x06054b50) {
        int zip64 = at - ZIP64_END_BYTES;
        return zip64 >= 0 && tail.getInt(zip64) == 0x06064b50
            ? tail.getLong(zip64 + 32)
            : tail.getChar(at + 10);
      }
    }
    throw damaged();
  }

  private static void requireFew(long members) throws IOException {
    if (members > FileStore.MATCHES_MAX) {
      throw new IOException("the zip archive has more than 100,000 members; split it");
    }
  }

  private static IOException damaged() {
    return new IOException("the file is not a zip archive, or is cut off or damaged");
  }

  private static IOException rejected(String member, String why) {
    return new IOException("the member " + Quoting.quote(member) + " of the zip archive " + why);
  }

  private void add(ZipArchiveEntry entry) throws IOException {
    String name = name(entry);
    if (name.matches("(?s).*/|(.*/)?(__MACOSX/.*|\\.DS_Store|" + FilePattern.OFFICE_LOCK + ")")) {
      return;
    }
    String path = path(name);
    if (entry.isUnixSymlink()) {
      throw rejected(name, "is a symbolic link; ask for an archive with the file itself");
    }
    if (entry.getGeneralPurposeBit().usesEncryption()) {
      throw rejected(name, "has a password, which is not supported; ask for PGP instead");
    }
    if (!STORED_DEFLATE_DEFLATE64_BZIP2.contains(entry.getMethod())) {
      throw rejected(name, "has compression method " + entry.getMethod() + "; ask for Deflate");
    }
    if (entries.put(path, entry) != null) {
      throw rejected(path, "occurs twice");
    }
  }

  /** Windows writes its code page. macOS and Info-ZIP write UTF-8, often without saying so. */
  private static String name(ZipArchiveEntry entry) {
    String name = entry.getName();
    if (entry.getNameSource() == ZipArchiveEntry.NameSource.NAME) {
      try {
        name = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(entry.getRawName())) + "";
      } catch (CharacterCodingException e) {
        name = new String(entry.getRawName(), WINDOWS);
      }
    }
    // macOS separates accents from their letters, so that no typed pattern would match.
    return Normalizer.normalize(name.replace('\\', '/'), Normalizer.Form.NFC);
  }

  private static String path(String name) throws IOException {
    String path = name.replaceAll("(?<=^|/)\\.?/", "");
    if (name.matches("(?s)([A-Za-z]:)?[/\\\\].*|(.*[/\\\\])?\\.{0,2}|(.*[/\\\\])?\\.\\.[/\\\\].*")
        || name.contains("\0")) {
      throw rejected(name, "must have a relative name without ..");
    }
    return path;
  }

  /** The regular files, in the archive's order. Their sizes are declared, and not yet verified. */
  public List<Item> members() {
    return entries.entrySet().stream()
        .map(
            each ->
                new Item(
                    each.getKey(),
                    each.getValue().getSize(),
                    Long.toHexString(each.getValue().getCrc()),
                    Math.max(0, each.getValue().getTime())))
        .toList();
  }

  /** The stream yields at most the member's size, and fails at its end if the content is wrong. */
  public InputStream read(Item member) throws IOException {
    ZipArchiveEntry entry = Objects.requireNonNull(entries.get(member.path()));
    try {
      return new Verified(member.path(), entry, zip.getInputStream(entry));
    } catch (IOException | RuntimeException e) {
      throw rejected(member.path(), Verified.DAMAGED);
    }
  }

  private static final class Verified extends InputStream {
    static final String DAMAGED = "is damaged; ask for the file again";

    private final String path;
    private final ZipArchiveEntry entry;
    private final InputStream in;
    private final CRC32 crc = new CRC32();
    private long remaining;

    Verified(String path, ZipArchiveEntry entry, InputStream in) {
      this.path = path;
      this.entry = entry;
      this.in = in;
      remaining = entry.getSize();
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, to.length);
      int count;
      try {
        count = length == 0 ? 0 : in.read(to, offset, length);
      } catch (IOException | RuntimeException e) {
        throw rejected(path, DAMAGED);
      }
      if (count > 0) {
        crc.update(to, offset, count);
        remaining -= count;
      }
      // The CRC is checked with the last byte, for readers that stop there.
      if (remaining < 0 || (remaining == 0 ? crc.getValue() != entry.getCrc() : count < 0)) {
        throw rejected(path, DAMAGED);
      }
      return count;
    }

    /** GZIPInputStream stops before a further member if this is 0. */
    @Override
    public int available() {
      return Math.clamp(remaining, 0, Integer.MAX_VALUE);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  @Override
  public void close() throws IOException {
    zip.close();
  }

  /** Equal members give equal bytes. After a failure, the caller must delete the archive. */
  public static void write(Path archive, List<Item> members, Opener content) throws IOException {
    requireFew(members.size());
    Set<String> paths = new HashSet<>();
    try (var file = new BufferedOutputStream(Files.newOutputStream(archive), 256 * 1024);
        var out = new ZipOutputStream(file)) {
      for (Item member : members) {
        String path = path(member.path());
        if (!paths.add(path)) {
          throw rejected(path, "occurs twice");
        }
        out.putNextEntry(entry(path, member.modifiedMs() / 1000));
        try (InputStream in = content.open(member)) {
          FileStore.copy(in, out);
        }
      }
    }
  }

  /** The usual setters would store the time in the machine's zone. */
  private static ZipEntry entry(String path, long modifiedSeconds) {
    int seconds = Math.clamp(modifiedSeconds, EARLIEST_SECONDS, Integer.MAX_VALUE);
    ZipEntry entry = new ZipEntry(path);
    entry.setTimeLocal(LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC));
    // Info-ZIP's extended timestamp: its tag, its length, and the flag for a modification time.
    ByteBuffer extra = ByteBuffer.allocate(9).order(ByteOrder.LITTLE_ENDIAN);
    entry.setExtra(extra.put(new byte[] {'U', 'T', 5, 0, 1}).putInt(seconds).array());
    return entry;
  }
}
