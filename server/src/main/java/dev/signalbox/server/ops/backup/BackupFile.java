package dev.signalbox.server.ops.backup;

import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The frame around the parts of a backup, as backup.proto describes it. */
public final class BackupFile {
  private static final String MAGIC = "signalbox-backup ";
  private static final byte[] HEADER = (MAGIC + "1\n").getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 32;
  private static final int BUFFER_BYTES = 1 << 16;

  /** Takes the parts of a backup in order. */
  interface Parts {
    void add(BackupPart part) throws IOException;
  }

  /** Produces the parts of a backup. */
  interface Content {
    void writeTo(Parts parts) throws IOException;
  }

  private final Path file;

  private BackupFile(Path file) {
    this.file = file;
  }

  /** A backup that fails has no checksum at its end, so it can never be restored. */
  static void write(OutputStream out, Content content) throws IOException {
    MessageDigest digest = Hashes.sha256();
    OutputStream hashed = new DigestOutputStream(out, digest);
    hashed.write(HEADER);
    GZIPOutputStream zipped =
        new GZIPOutputStream(hashed, BUFFER_BYTES) {
          {
            def.setLevel(Deflater.BEST_SPEED);
          }
        };
    content.writeTo(part -> part.writeDelimitedTo(zipped));
    zipped.finish();
    out.write(digest.digest());
  }

  /**
   * Reads the whole file and checks it.
   *
   * @throws IOException with SB-BACKUP-400 if it is missing, damaged, or no backup
   */
  public static BackupFile verify(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw rejected(file, "is not a readable file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] header = in.readNBytes(HEADER.length);
      if (!Arrays.equals(header, HEADER)) {
        boolean newer = new String(header, StandardCharsets.US_ASCII).startsWith(MAGIC);
        throw rejected(file, newer ? "needs a newer release" : "is not a Signalbox backup");
      }
      MessageDigest digest = Hashes.sha256();
      digest.update(header);
      long left = Files.size(file) - HEADER.length - CHECKSUM_BYTES;
      for (; left > 0; left -= BUFFER_BYTES) {
        digest.update(in.readNBytes((int) Math.min(left, BUFFER_BYTES)));
      }
      if (!Arrays.equals(digest.digest(), in.readAllBytes())) {
        throw rejected(file, "is damaged or incomplete: its checksum is wrong");
      }
    }
    return new BackupFile(file);
  }

  void read(Parts parts) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(HEADER.length);
      InputStream unzipped = new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES));
      for (BackupPart part; (part = BackupPart.parseDelimitedFrom(unzipped)) != null; ) {
        parts.add(part);
      }
    }
  }

  private static IOException rejected(Path file, String problem) {
    return new CodedIOException(
        ErrorCode.BACKUP_INVALID, file + " " + problem + ". Nothing was changed");
  }
}
