package dev.signalbox.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EqualPartsTest {
  private final List<ByteString> sent = new ArrayList<>();
  private final EqualParts parts = new EqualParts("s3://bucket/key", 3, sent::add);

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 4, 29_999, 30_000})
  void onlyTheLastPartIsShorter(int size) throws IOException {
    byte[] data = new byte[size];
    new Random(size).nextBytes(data);
    for (int at = 0; at < size; at += 7) {
      parts.write(data, at, Math.min(7, size - at));
    }
    assertThat(sent).allMatch(part -> part.size() == 3);
    assertThat(parts.last().size()).isBetween(1, 3);
    assertThat(ByteString.copyFrom(sent).concat(parts.last()).toByteArray()).isEqualTo(data);
    assertThat(parts.bytes()).isEqualTo(size);
  }

  @Test
  void theByteAfterTheLastPartIsRejected() throws IOException {
    parts.write(new byte[30_000]);
    assertThatThrownBy(() -> parts.write(1))
        .hasMessageContaining("s3://bucket/key is too large: an upload has at most 10000 parts");
  }

  @Test
  void partsAreAsSmallAsTheSizeAllows() {
    assertThat(EqualParts.partBytes(0)).isEqualTo(8 << 20);
    for (long bytes : List.of(64L << 30, (128L << 30) + 1, 625L << 30)) {
      assertThat((long) EqualParts.partBytes(bytes) * EqualParts.PARTS_MAX)
          .isGreaterThanOrEqualTo(bytes);
    }
    assertThat(EqualParts.partBytes(Long.MAX_VALUE)).isEqualTo(64 << 20);
  }
}
