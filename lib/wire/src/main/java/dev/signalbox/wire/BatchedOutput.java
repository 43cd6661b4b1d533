package dev.signalbox.wire;

import dev.signalbox.core.codec.ByteWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Gathers what is written into large pieces. A long value goes through in slices. */
public final class BatchedOutput {
  private static final int HELD_BYTES_MAX = 1024 * 1024;
  private static final int SLICE_BYTES = 3 * 64 * 1024;

  private final OutputStream out;
  private final ByteWriter bytes = new ByteWriter(64 * 1024);

  public BatchedOutput(OutputStream out) {
    this.out = out;
  }

  /** Writes one slice of a value. */
  public interface Slice {
    void write(int offset, int count, ByteWriter into);
  }

  /** Writes a value slice by slice; a slice has a number of bytes that can be divided by three. */
  public void slices(int offset, int count, Slice slice) {
    for (int from = 0; from < count; from += SLICE_BYTES) {
      slice.write(offset + from, Math.min(SLICE_BYTES, count - from), bytes);
      if (bytes.size() > HELD_BYTES_MAX) {
        flush();
      }
    }
  }

  public void raw(byte[] from, int offset, int count) {
    slices(offset, count, (at, length, into) -> into.raw(from, at, length));
  }

  public void put(char c) {
    bytes.u8(c);
  }

  public void text(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    raw(utf8, 0, utf8.length);
  }

  public void flush() {
    try {
      out.write(bytes.array(), 0, bytes.size());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bytes.clear();
  }
}
