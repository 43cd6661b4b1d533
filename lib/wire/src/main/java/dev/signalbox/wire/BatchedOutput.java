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
  private final byte[] digits = new byte[16];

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
    if (count < HELD_BYTES_MAX - bytes.size()) {
      bytes.raw(from, offset, count);
    } else {
      slices(offset, count, (at, length, into) -> into.raw(from, at, length));
    }
  }

  /** Writes what {@link Long#toString} returns. */
  public void number(long value) {
    if (value == (int) value && value != Integer.MIN_VALUE) {
      signed(value < 0, Math.abs((int) value), digits.length, digits.length);
    } else {
      text(Long.toString(value));
    }
  }

  /** Writes what {@link Double#toString} returns, and faster if that has at most three decimals. */
  public void real(double value) {
    double size = Math.abs(value);
    long thousandths = (long) (size * 1000 + 0.5);
    if (thousandths == 0 || size >= 1e7 || thousandths / 1000.0 != size) {
      text(Double.toString(value));
      return;
    }
    int whole = (int) size;
    int point = prepend(1000 + (int) (thousandths - 1000L * whole), digits.length);
    digits[point] = '.';
    int end = digits.length;
    while (end > point + 2 && digits[end - 1] == '0') {
      end--;
    }
    signed(value < 0, whole, point, end);
  }

  private void signed(boolean negative, int whole, int before, int end) {
    int at = prepend(whole, before);
    if (negative) {
      digits[--at] = '-';
    }
    raw(digits, at, end - at);
  }

  /** Writes digits that end before an index, and returns where they start. */
  private int prepend(int number, int before) {
    int at = before;
    int rest = number;
    do {
      // Divides by 10. The quick compiler, which the CLI uses, would not avoid the division.
      int higher = (int) ((rest * 0xCCCCCCCDL) >>> 35);
      digits[--at] = (byte) ('0' + rest - 10 * higher);
      rest = higher;
    } while (rest > 0);
    return at;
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
