package dev.signalbox.worker.engine.docker;

import dev.signalbox.core.codec.ByteWriter;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The bytes of a tar archive, as a daemon takes and gives the files of a container. */
final class TarArchive {
  private static final int BLOCK = 512;
  private static final int NAME_BYTES_MAX = 100;

  /** Not in the old format, but known to all programs: the next name, if it is long. */
  private static final byte LONG_NAME = 'L';

  private static final byte FILE = '0';

  /** More about the next entry. */
  private static final byte ATTRIBUTES = 'x';

  private final ByteWriter out = new ByteWriter(4 * BLOCK);

  private TarArchive() {}

  /**
   * Files that everybody may read and run, and nobody change.
   *
   * @param prefix of their names
   */
  static byte[] of(String prefix, Map<String, byte[]> files) {
    TarArchive tar = new TarArchive();
    files.forEach((name, content) -> tar.add(prefix + name, content));
    tar.raw(new byte[2 * BLOCK]);
    return tar.out.toByteArray();
  }

  /** The first bytes of an archive's first entry; empty if that is no plain file. */
  static Optional<byte[]> firstFile(InputStream archive, int bytesMax) throws IOException {
    DataInputStream in = new DataInputStream(archive);
    byte[] header = new byte[BLOCK];
    in.readFully(header);
    String octal = new String(header, 124, 11, StandardCharsets.US_ASCII);
    // Gigabytes are written otherwise.
    long size = octal.matches("[0-7]+") ? Long.parseLong(octal, 8) : bytesMax;
    if (header[156] == ATTRIBUTES) {
      in.skipNBytes(Math.ceilDiv(size, BLOCK) * BLOCK);
      return firstFile(in, bytesMax);
    }
    byte[] content = new byte[(int) Math.min(size, bytesMax)];
    in.readFully(content);
    return header[156] == FILE ? Optional.of(content) : Optional.empty();
  }

  private void add(String name, byte[] content) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > NAME_BYTES_MAX) {
      add(LONG_NAME, "././@LongLink".getBytes(StandardCharsets.US_ASCII), bytes);
    }
    add(FILE, bytes, content);
  }

  private void add(byte kind, byte[] name, byte[] content) {
    byte[] header = new byte[BLOCK];
    System.arraycopy(name, 0, header, 0, Math.min(name.length, NAME_BYTES_MAX));
    put(header, 100, "0000555");
    put(header, 108, "0000000");
    put(header, 116, "0000000");
    put(header, 124, String.format(Locale.ROOT, "%011o", content.length));
    put(header, 136, "00000000000");
    put(header, 148, "        ");
    header[156] = kind;
    put(header, 257, "ustar");
    put(header, 263, "00");
    int sum = 0;
    for (byte b : header) {
      sum += b & 0xff;
    }
    put(header, 148, String.format(Locale.ROOT, "%06o\0", sum));
    raw(header);
    raw(content);
    raw(new byte[Math.floorMod(-content.length, BLOCK)]);
  }

  private void raw(byte[] bytes) {
    out.raw(bytes, 0, bytes.length);
  }

  private static void put(byte[] header, int at, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(bytes, 0, header, at, bytes.length);
  }
}
