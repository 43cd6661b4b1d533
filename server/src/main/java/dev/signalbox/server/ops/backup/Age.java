package dev.signalbox.server.ops.backup;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ApiErrors;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encryption in the age format (https://age-encryption.org/v1), with X25519 keys. */
final class Age {
  static final String MAGIC = "age-encryption.org/";
  static final int RECIPIENTS_MAX = 20;
  private static final int IDENTITY_BYTES_MAX = 1 << 20;

  private Age() {}

  /** Throws unless all are public keys. The error quotes none, since one may be a private key. */
  static void check(List<String> recipients) {
    if (recipients.size() > RECIPIENTS_MAX) {
      throw ApiErrors.badRequest("a backup can have at most " + RECIPIENTS_MAX + " recipients");
    }
    for (int i = 0; i < recipients.size(); i++) {
      try {
        encrypting(OutputStream.nullOutputStream(), List.of(recipients.get(i))).close();
      } catch (IOException | RuntimeException e) {
        throw ApiErrors.badRequest(
            "recipient %d is not an age public key (age1...); create one with age-keygen"
                .formatted(i + 1));
      }
    }
  }

  /** Closing the result writes the last chunk, and leaves {@code out} open. */
  static OutputStream encrypting(OutputStream out, List<String> recipients) throws IOException {
    var unclosed =
        new FilterOutputStream(out) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            this.out.write(bytes, offset, length);
          }

          @Override
          public void close() {}
        };
    try {
      List<RecipientStanzaWriter> writers = new ArrayList<>();
      for (String each : recipients) {
        writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(each));
      }
      return Channels.newOutputStream(
          new StandardEncryptingChannelFactory()
              .newEncryptingChannel(Channels.newChannel(unclosed), writers));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt: " + e.getMessage(), e);
    }
  }

  /** Reads the private keys from a file that age-keygen wrote. */
  static List<RecipientStanzaReader> identities(Path file) throws IOException {
    List<RecipientStanzaReader> keys = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      for (String line :
          new String(in.readNBytes(IDENTITY_BYTES_MAX), StandardCharsets.US_ASCII)
              .lines()
              .map(String::strip)
              .toList()) {
        if (line.startsWith("AGE-SECRET-KEY-1")) {
          keys.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(line));
        }
      }
    } catch (IOException e) {
      throw new CodedIOException(
          ErrorCode.BACKUP_INVALID, "cannot read the identity file " + file, e);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new CodedIOException(ErrorCode.BACKUP_INVALID, file + " has a damaged private key", e);
    }
    if (keys.isEmpty()) {
      throw new CodedIOException(
          ErrorCode.BACKUP_INVALID, file + " has no age private key (AGE-SECRET-KEY-1...)");
    }
    return keys;
  }

  /** Returns empty if none of the keys can decrypt the stream. */
  static Optional<InputStream> decrypting(InputStream in, List<RecipientStanzaReader> keys)
      throws IOException {
    try {
      return Optional.of(
          Channels.newInputStream(
              new StandardDecryptingChannelFactory()
                  .newDecryptingChannel(new FullReads(in), keys)));
    } catch (UnsupportedRecipientStanzaException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Fills the buffer on each read, as the age library requires. A pipe can return short reads. */
  private record FullReads(InputStream in) implements ReadableByteChannel {
    @Override
    public int read(ByteBuffer into) throws IOException {
      byte[] bytes = in.readNBytes(into.remaining());
      into.put(bytes);
      return (bytes.length == 0 && into.hasRemaining()) ? -1 : bytes.length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
