package dev.signalbox.server.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.BackupPart;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
  private static final int AGE_CHUNK_BYTES = 1 << 16;
  @TempDir Path temp;

  private static KeyPair key() throws Exception {
    return new X25519KeyPairGenerator().generateKeyPair();
  }

  private Path identity(KeyPair... keys) throws IOException {
    return Files.write(
        temp.resolve("identity"),
        Stream.of(keys)
            .map(
                each ->
                    "# a comment\n"
                        + new String(each.getPrivate().getEncoded(), StandardCharsets.US_ASCII))
            .toList());
  }

  private static byte[] noise(int count) {
    byte[] bytes = new byte[count];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  private static BackupPart part(int bytes) {
    return BackupPart.newBuilder().setState(ByteString.copyFrom(noise(bytes))).build();
  }

  private static byte[] write(BackupPart part, List<KeyPair> keys) throws IOException {
    var out = new ByteArrayOutputStream();
    BackupFile.write(
        out,
        keys.stream().map(each -> each.getPublic().toString()).toList(),
        parts -> parts.add(part));
    return out.toByteArray();
  }

  /** Reads in small pieces, as from a pipe. */
  private static List<BackupPart> read(byte[] file, Object identity) throws IOException {
    List<BackupPart> parts = new ArrayList<>();
    var pipe =
        new ByteArrayInputStream(file) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            return super.read(into, offset, Math.min(length, 7));
          }

          @Override
          public synchronized int available() {
            return 0;
          }
        };
    BackupFile.at("-", identity.toString()).read(pipe, parts::add);
    return parts;
  }

  @Test
  void onlyRecipientsCanDecrypt() throws Exception {
    List<KeyPair> keys = new ArrayList<>();
    while (keys.size() < Age.RECIPIENTS_MAX) {
      keys.add(key());
    }
    byte[] file = write(part(200_000), keys);
    assertThat(read(file, identity(keys.getFirst(), key()))).containsExactly(part(200_000));
    assertThat(read(file, identity(key(), keys.getLast()))).containsExactly(part(200_000));
    assertThatThrownBy(() -> read(file, identity(key())))
        .hasMessageContaining("not encrypted to any key");
    assertThatThrownBy(() -> read(file, "")).hasMessageContaining("add --identity");
    assertThatThrownBy(() -> read(file, identity())).hasMessageContaining("no age private key");
  }

  @Test
  void sizesAroundAChunkSurviveEncryption() throws Exception {
    KeyPair key = key();
    var identities = Age.identities(identity(key));
    for (int chunks = 1; chunks <= 2; chunks++) {
      // Try a range of sizes, because the header and authentication tags shift buffer boundaries.
      for (int size = chunks * AGE_CHUNK_BYTES - 220;
          size <= chunks * AGE_CHUNK_BYTES + 20;
          size++) {
        var file = new ByteArrayOutputStream();
        byte[] data = noise(size);
        try (OutputStream out = Age.encrypting(file, List.of(key.getPublic().toString()))) {
          out.write(data);
        }
        assertThat(
                Age.decrypting(new ByteArrayInputStream(file.toByteArray()), identities)
                    .orElseThrow()
                    .readAllBytes())
            .as("%d bytes", size)
            .isEqualTo(data);
      }
    }
  }

  @Test
  void everyChangedByteAndEveryOtherLengthIsRejected() throws Exception {
    KeyPair key = key();
    Path identity = identity(key);
    for (byte[] whole : List.of(write(part(20), List.of()), write(part(20), List.of(key)))) {
      assertThat(read(whole, identity)).containsExactly(part(20));
      for (int at = 0; at < whole.length; at++) {
        byte[] changed = whole.clone();
        changed[at] = (byte) ~changed[at];
        for (byte[] damaged :
            List.of(
                changed, Arrays.copyOf(whole, at), Arrays.copyOf(whole, whole.length + 1 + at))) {
          assertThatThrownBy(() -> read(damaged, identity), "byte %d", at)
              .hasMessageStartingWith("SB-BACKUP-400");
        }
      }
    }
  }

  @Test
  void privateKeyIsRejectedAsARecipient() throws Exception {
    String secret = new String(key().getPrivate().getEncoded(), StandardCharsets.US_ASCII);
    for (String wrong : List.of(secret, "", "age1" + "q".repeat(58))) {
      assertThatThrownBy(() -> Age.check(List.of(wrong)))
          .hasMessageContaining("not an age public key")
          .hasMessageNotContaining("SECRET");
    }
  }
}
