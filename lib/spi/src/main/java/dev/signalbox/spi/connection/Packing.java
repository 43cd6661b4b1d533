package dev.signalbox.spi.connection;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.Delivery.Content;
import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.net.CallFailure;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Decrypts and unzips files, within a limit on how much they expand.
 *
 * @param decrypt the connection with the keys; empty for none
 * @param member a pattern for the members of an archive; empty for all
 * @param expandMax a size; empty for the default
 * @param allowsNone whether an archive may have no member that matches
 * @param moves whether the archive is deleted afterwards
 */
public record Packing(
    FileScope scope,
    String decrypt,
    String member,
    String expandMax,
    boolean allowsNone,
    boolean moves) {
  private static final long EXPANSION_MAX = 100;
  private static final long ALWAYS_ALLOWED_BYTES = 1L << 30;

  @FunctionalInterface
  public interface Sink {
    /** The content can be read only during this call. */
    void add(String name, Content content) throws IOException;
  }

  /** The file's name after decryption. */
  public String plainName(String name) {
    return decrypt.isEmpty() ? name : FileKind.withoutPgp(name);
  }

  /** Passes on the file or, with {@code unzip}, its members, named as if unpacked beside it. */
  public void unpack(SelectedFile file, boolean unzip, Sink sink) throws IOException {
    long limit =
        ByteSizes.parse(expandMax)
            .orElse(Math.max(ALWAYS_ALLOWED_BYTES, EXPANSION_MAX * file.item().size()));
    String id = file.item().id();
    Content content =
        decrypt.isEmpty()
            ? new Content(file::read, file.item().size(), id, false)
            : new Content(() -> decrypted(file, limit), -1, id, false);
    if (!unzip) {
      sink.add(plainName(file.name()), content);
      return;
    }
    Path copy = scope.directory().resolve(FileStore.partialName());
    String subject = "cannot unzip " + file.location();
    try {
      save(content, copy);
      try (ZipArchive zip = CallFailure.during(subject, () -> new ZipArchive(copy))) {
        String directory = file.name().substring(0, file.name().lastIndexOf('/') + 1);
        List<Item> chosen = CallFailure.during(subject, () -> members(zip, limit));
        if (chosen.size() < zip.members().size() && (moves || chosen.isEmpty())) {
          warnOfSkipped(file, zip.members(), Set.copyOf(chosen));
        }
        for (Item each : chosen) {
          sink.add(
              directory + each.path(),
              new Content(() -> named(subject, zip.read(each), limit), each.size(), id, false));
        }
      }
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private void warnOfSkipped(SelectedFile file, List<Item> all, Set<Item> chosen) {
    scope
        .log()
        .accept(
            WarningCode.FILE_SKIPPED_MEMBERS.prefix()
                + "%d of the %d members of %s do not match %s, such as %s, and %s."
                    .formatted(
                        all.size() - chosen.size(),
                        all.size(),
                        file.location(),
                        Quoting.quote(member),
                        all.stream()
                            .filter(each -> !chosen.contains(each))
                            .limit(5)
                            .map(Item::path)
                            .toList(),
                        moves
                            ? "the move deletes them without a copy"
                            : "nothing is read from it"));
  }

  private List<Item> members(ZipArchive zip, long limit) throws IOException {
    PathPattern pattern = PathPattern.of(member.contains("/") ? member : "**/" + member);
    List<Item> members =
        zip.members().stream().filter(each -> pattern.matches(each.path())).toList();
    if (members.isEmpty() && !allowsNone && !zip.members().isEmpty()) {
      throw new IOException(
          "no member matches %s; its first is %s"
              .formatted(Quoting.quote(member), Quoting.quote(zip.members().getFirst().path())));
    }
    if (members.stream().mapToDouble(Item::size).sum() > limit) {
      throw tooLarge(limit);
    }
    return members;
  }

  private static IOException tooLarge(long limit) {
    return new IOException(
        "it expands to more than "
            + ByteSizes.exact(limit)
            + "; if that is right, raise \"expand-max\"");
  }

  private InputStream decrypted(SelectedFile file, long limit) throws IOException {
    Connection keys = ConnectionTypes.named(decrypt, scope.connections());
    String subject = "cannot decrypt " + file.location();
    InputStream encrypted = file.read();
    try {
      return named(subject, ConnectionTypes.of(keys).decrypt(keys, encrypted), limit);
    } catch (IOException e) {
      encrypted.close();
      throw CallFailure.of(subject, e);
    }
  }

  /** Limits a stream, and names its file in errors. */
  private static InputStream named(String subject, InputStream source, long limit) {
    return new FilterInputStream(source) {
      private long bytes;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = CallFailure.during(subject, () -> in.read(buffer, offset, length));
        bytes += Math.max(0, count);
        if (bytes > limit) {
          throw CallFailure.of(subject, tooLarge(limit));
        }
        return count;
      }
    };
  }

  /** The content as it is encrypted with the named connection. An empty name leaves it as it is. */
  public static Content encrypted(Content plain, String name, String encrypt, FileScope scope)
      throws IOException {
    if (encrypt.isEmpty()) {
      return plain;
    }
    Connection keys = ConnectionTypes.named(encrypt, scope.connections());
    String inner = FileKind.withoutPgp(name.substring(name.lastIndexOf('/') + 1));
    return new Content(
        () -> ConnectionTypes.of(keys).encrypt(keys, plain.bytes().run(), inner),
        -1,
        plain.id(),
        true);
  }

  public static void save(Content content, Path file) throws IOException {
    try (InputStream in = content.bytes().run();
        OutputStream out = Files.newOutputStream(file)) {
      FileStore.copy(in, out);
    }
  }
}
