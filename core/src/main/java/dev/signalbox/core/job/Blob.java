package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.text.Quoting;
import java.util.HexFormat;

/** A reference to a tar archive stored outside the log. The hash is in lower-case hex. */
public record Blob(String sha256, long bytes) {
  public static final long BYTES_MAX = 16L << 30;
  public static final int FILES_MAX = 100_000;

  public Blob {
    if (!isValid(sha256, bytes)) {
      throw new IllegalArgumentException("no blob: " + Quoting.quote(sha256) + ", " + bytes);
    }
  }

  public static boolean isValid(String sha256, long bytes) {
    return bytes > 0
        && bytes <= BYTES_MAX
        && sha256.length() == 64
        && sha256.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
  }

  public void write(ByteWriter out) {
    out.bytes(HexFormat.of().parseHex(sha256)).varint(bytes);
  }

  public static Blob read(ByteReader in) {
    return new Blob(HexFormat.of().formatHex(in.bytes()), in.varint());
  }
}
