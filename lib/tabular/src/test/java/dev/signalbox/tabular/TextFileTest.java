package dev.signalbox.tabular;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  private static String read(byte[] bytes, int length, int piece) throws IOException {
    InputStream pieces =
        new ByteArrayInputStream(bytes, 0, length) {
          @Override
          public synchronized int read(byte[] to, int at, int count) {
            return super.read(to, at, Math.min(count, piece));
          }

          @Override
          public synchronized int available() {
            return 0;
          }
        };
    try (InputStream in = TextFile.uncompressed(pieces)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 7, 11, 1_000})
  void gzipMayEndOnlyAfterAMemberOrInPadding(int piece) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    Map<Integer, String> ends = new HashMap<>();
    String text = "";
    for (String member : List.of("id,v\n1,a\n", "", "2,b\n")) {
      try (OutputStream out = new GZIPOutputStream(packed)) {
        out.write(member.getBytes(UTF_8));
      }
      text += member;
      ends.put(packed.size(), text);
    }
    for (int padding : List.of(10, 0, 0, 0)) {
      packed.write(padding);
      ends.put(packed.size(), text);
    }
    byte[] bytes = packed.toByteArray();
    for (int length = 2; length <= bytes.length; length++) {
      int cut = length;
      if (ends.containsKey(cut)) {
        assertThat(read(bytes, cut, piece)).isEqualTo(ends.get(cut));
      } else {
        assertThatIOException().as("%d bytes", cut).isThrownBy(() -> read(bytes, cut, piece));
      }
    }
  }
}
