package dev.signalbox.wire;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.Digits;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Buffers output into large writes. Long values are written in slices. */
public final class BatchedOutput {
  private static final int HELD_BYTES_MAX = 1024 * 1024;
  private static final int SLICE_BYTES = 3 * 64 * 1024;

  /** The flush threshold, small enough for the buffer to stay in the CPU cache. */
  private static final int PIECE_BYTES = 64 * 1024;

  private static final int NUMBER_BYTES_MAX = 12;

  private final OutputStream out;
  private final ByteWriter sliced = new ByteWriter(0);
  private byte[] bytes = new byte[2 * PIECE_BYTES];
  private int size;

  public BatchedOutput(OutputStream out) {
    this.out = out;
  }

  public interface Slice {
    void write(int offset, int count, ByteWriter into);
  }

  /** Writes a value in slices. The slice size is a multiple of three bytes, as Base64 requires. */
  public void slices(int offset, int count, Slice slice) {
    for (int from = 0; from < count; from += SLICE_BYTES) {
      sliced.clear();
      slice.write(offset + from, Math.min(SLICE_BYTES, count - from), sliced);
      append(sliced.array(), 0, sliced.size());
    }
  }

  public void raw(byte[] from, int offset, int count) {
    for (int done = 0; done < count; done += SLICE_BYTES) {
      append(from, offset + done, Math.min(SLICE_BYTES, count - done));
    }
  }

  private void append(byte[] from, int offset, int count) {
    reserve(count);
    System.arraycopy(from, offset, bytes, size, count);
    size += count;
    if (size > HELD_BYTES_MAX) {
      flush();
    }
  }

  /** Writes what {@link Long#toString} returns. */
  public void number(long value) {
    if (value == (int) value && value != Integer.MIN_VALUE) {
      signed(value < 0, Math.abs((int) value));
    } else {
      text(Long.toString(value));
    }
  }

  /** Writes what {@link Double#toString} returns, and faster if that has at most three decimals. */
  public void real(double value) {
    double magnitude = Math.abs(value);
    long thousandths = (long) (magnitude * 1000 + 0.5);
    if (thousandths == 0 || magnitude >= 1e7 || thousandths / 1000.0 != magnitude) {
      text(Double.toString(value));
      return;
    }
    int whole = (int) magnitude;
    signed(value < 0, whole);
    bytes[size++] = '.';
    int end = Digits.write((int) (thousandths - 1000L * whole), 3, bytes, size);
    while (end > size + 1 && bytes[end - 1] == '0') {
      end--;
    }
    size = end;
  }

  /** Writes an integer with its sign, and reserves room for the decimals of {@link #real}. */
  private void signed(boolean negative, int whole) {
    reserve(NUMBER_BYTES_MAX);
    if (negative) {
      bytes[size++] = '-';
    }
    size = Digits.write(whole, Digits.count(whole), bytes, size);
  }

  public void put(char c) {
    reserve(1);
    bytes[size++] = (byte) c;
  }

  private void reserve(int count) {
    if (count > bytes.length - size) {
      grow(count);
    }
  }

  private void grow(int count) {
    bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + count));
  }

  public void text(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    raw(utf8, 0, utf8.length);
  }

  /** Flushes if the buffer is full. Call this between rows, so that writes hold whole rows. */
  public void flushIfFull() {
    if (size >= PIECE_BYTES) {
      flush();
    }
  }

  public void flush() {
    try {
      out.write(bytes, 0, size);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    size = 0;
  }
}
