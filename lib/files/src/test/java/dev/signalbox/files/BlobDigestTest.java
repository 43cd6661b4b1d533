package dev.signalbox.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.Hashes;
import java.security.MessageDigest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BlobDigestTest {
  @Test
  void matchesTheJdkHashForAnyChunking() {
    Random random = new Random(Long.getLong("signalbox.seed", 1));
    byte[] bytes = new byte[300_000];
    random.nextBytes(bytes);
    MessageDigest ours = BlobDigest.of(Long.MAX_VALUE);
    MessageDigest jdk = Hashes.sha256();
    for (int pieces = 0; pieces < 20; pieces++) {
      for (int i = 0; i < pieces; i++) {
        int offset = random.nextInt(1000);
        int length = random.nextInt(1 << random.nextInt(19));
        for (MessageDigest each : List.of(ours, jdk)) {
          each.update(bytes, offset, length);
          each.update(bytes[offset]);
        }
      }
      assertThat(ours.digest()).isEqualTo(jdk.digest());
    }
  }
}
