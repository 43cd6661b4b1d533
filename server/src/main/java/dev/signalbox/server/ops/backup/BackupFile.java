package dev.signalbox.server.ops.backup;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Reads and writes the backup file format: header, parts and checksum (see backup.proto). */
public final class BackupFile {
  private static final String MAGIC = "signalbox-backup ";
  private static final byte[] HEADER = (MAGIC + "1\n").getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 32;
  private static final int BUFFER_BYTES = 1 << 16;

  interface Parts {
    void add(BackupPart part) throws IOException;
  }

  interface Content {
    void writeTo(Parts parts) throws IOException;
  }

  private final String name;
  private final List<RecipientStanzaReader> keys;
  private final List<String> passedOver;

  private BackupFile(String name, List<RecipientStanzaReader> keys, List<String> passedOver) {
    this.passedOver = passedOver;
    this.name = name;
    this.keys = keys;
  }

  /**
   * Writes a backup, encrypted if there are recipients. The checksum is written last, so a backup
   * that fails midway can never be restored.
   */
  static void write(OutputStream file, List<String> recipients, Content content)
      throws IOException {
    OutputStream out = recipients.isEmpty() ? file : Age.encrypting(file, recipients);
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
    if (!recipients.isEmpty()) {
      out.close();
    }
  }

  /**
   * Finds a backup, and reads nothing of it yet.
   *
   * @param location a file, {@code -} for standard input, or an s3:// URL. With a final slash, the
   *     newest complete backup there
   * @param identity a file with age private keys; may be empty
   */
  public static BackupFile at(String location, String identity) throws IOException {
    if (identity.contains("AGE-SECRET-KEY-")) {
      throw rejected("--identity", "takes the name of a file, not the key");
    }
    List<RecipientStanzaReader> keys =
        identity.isEmpty() ? List.of() : Age.identities(Path.of(identity));
    if (!location.endsWith("/")) {
      return new BackupFile(location, keys, List.of());
    }
    BackupStore.Newest newest;
    try (BackupStore store = BackupStore.open(location, BackupFile::s3)) {
      newest = store.newest();
    } catch (IOException | IllegalArgumentException e) {
      throw unreadable(location, e);
    }
    List<String> newer = newest.passedOver().stream().map(each -> location + each).toList();
    String problem =
        "has no complete backup; name a file"
            + (newer.isEmpty() ? "" : ", such as " + newer.getFirst());
    return new BackupFile(
        location + newest.complete().orElseThrow(() -> rejected(location, problem)), keys, newer);
  }

  /** Lists the newer, incomplete backups that {@link #at} skipped, one per line. May be empty. */
  public String passedOver() {
    return passedOver.isEmpty()
        ? ""
        : passedOver.stream()
                .map(each -> "Passed over the newer backup " + each + "\n")
                .collect(Collectors.joining())
            + "To use an incomplete backup instead, name its file.\n";
  }

  private static S3Config s3() throws IOException {
    return S3Config.fromEnvironment(System.getenv());
  }

  public String name() {
    return name.equals("-") ? "standard input" : name;
  }

  /** Verifies the checksum in advance, unless the backup is a stream or in a bucket. */
  public void checkIfLocal() throws IOException {
    if (!name.equals("-") && !BackupStore.isBucket(name) && !isPipe()) {
      read(_ -> {});
    }
  }

  private boolean isPipe() {
    Path file = Path.of(name);
    return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  /**
   * Reads all parts. The checksum is verified last, so trust them only after this returns.
   *
   * @throws IOException with SB-BACKUP-400 if the file is missing, damaged, or not a backup
   */
  void read(Parts parts) throws IOException {
    if (name.equals("-")) {
      read(System.in, parts);
    } else if (BackupStore.isBucket(name)) {
      readObject(parts);
    } else if (Files.isDirectory(Path.of(name)) || !Files.isReadable(Path.of(name))) {
      throw rejected(name, "is not a readable file");
    } else {
      try (InputStream in = new FileInputStream(name)) {
        read(in, parts);
      }
    }
  }

  private void readObject(Parts parts) throws IOException {
    BucketUrl url;
    Bucket bucket;
    try {
      url = BucketUrl.parse(name);
      bucket = Bucket.connect(s3(), url.parent());
    } catch (IOException | IllegalArgumentException e) {
      throw unreadable(name, e);
    }
    try (bucket;
        InputStream in = decoding(() -> bucket.open(url.name()))) {
      read(in, parts);
    }
  }

  void read(InputStream file, Parts parts) throws IOException {
    Body body = decoding(() -> body(file));
    InputStream unzipped =
        decoding(() -> new BufferedInputStream(new GZIPInputStream(body, BUFFER_BYTES)));
    try {
      for (BackupPart part;
          (part =
                  decoding(() -> Optional.ofNullable(BackupPart.parseDelimitedFrom(unzipped)))
                      .orElse(null))
              != null; ) {
        parts.add(part);
      }
    } catch (IOException | RuntimeException e) {
      if (!ErrorCode.BACKUP_INVALID.isCodeOf(String.valueOf(e.getMessage()))) {
        // Corruption may be the real cause, so a checksum error takes precedence.
        requireChecksum(body);
      }
      throw e;
    }
    requireChecksum(body);
  }

  private void requireChecksum(Body body) throws IOException {
    if (!decoding(body::isIntact)) {
      throw rejected(name(), "is damaged or incomplete: its checksum is wrong");
    }
  }

  private Body body(InputStream file) throws IOException {
    InputStream in = new BufferedInputStream(file, BUFFER_BYTES);
    in.mark(BUFFER_BYTES);
    String start = new String(in.readNBytes(Age.MAGIC.length()), StandardCharsets.US_ASCII);
    in.reset();
    if (start.equals(Age.MAGIC)) {
      if (keys.isEmpty()) {
        throw rejected(name(), "is encrypted; add --identity with the file of a private key");
      }
      in =
          Age.decrypting(in, keys)
              .orElseThrow(
                  () -> rejected(name(), "is not encrypted to any key in the identity file"));
    }
    byte[] header = in.readNBytes(HEADER.length);
    if (!Arrays.equals(header, HEADER)) {
      boolean newer = new String(header, StandardCharsets.US_ASCII).startsWith(MAGIC);
      throw rejected(name(), newer ? "needs a newer release" : "is not a Signalbox backup");
    }
    return new Body(in);
  }

  private interface Decoding<T> {
    T get() throws IOException;
  }

  private <T> T decoding(Decoding<T> step) throws IOException {
    try {
      return step.get();
    } catch (CodedIOException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // Protobuf wraps the exceptions that its input stream throws.
      Exception cause = e.getCause() instanceof BucketException bucket ? bucket : e;
      throw (cause instanceof BucketException || cause instanceof NoSuchFileException)
          ? unreadable(name, cause)
          : rejected(name(), "is damaged or incomplete");
    }
  }

  private static IOException unreadable(String name, Exception cause) {
    return rejected(
        name,
        switch (cause) {
          case NoSuchFileException _ -> "does not exist";
          case IllegalArgumentException _ -> String.valueOf(cause.getMessage());
          default -> "cannot be read: " + cause.getMessage();
        });
  }

  static IOException rejected(String name, String problem) {
    return new CodedIOException(
        ErrorCode.BACKUP_INVALID, name + " " + problem + ". Nothing was changed");
  }

  /** The bytes between the header and the checksum. Reads ahead, because the size is unknown. */
  private static final class Body extends InputStream {
    private final InputStream in;
    private final MessageDigest digest = Hashes.sha256();
    private final byte[] ahead = new byte[CHECKSUM_BYTES + BUFFER_BYTES];

    Body(InputStream in) throws IOException {
      this.in = in;
      digest.update(HEADER);
      new DataInputStream(in).readFully(ahead, 0, CHECKSUM_BYTES);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = in.readNBytes(ahead, CHECKSUM_BYTES, Math.min(length, BUFFER_BYTES));
      digest.update(ahead, 0, count);
      System.arraycopy(ahead, 0, into, offset, count);
      System.arraycopy(ahead, count, ahead, 0, CHECKSUM_BYTES);
      return (count == 0 && length > 0) ? -1 : count;
    }

    boolean isIntact() throws IOException {
      transferTo(OutputStream.nullOutputStream());
      return Arrays.equals(digest.digest(), Arrays.copyOf(ahead, CHECKSUM_BYTES));
    }
  }
}
