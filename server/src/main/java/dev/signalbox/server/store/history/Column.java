package dev.signalbox.server.store.history;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A read-only array of numbers in a buffer. Each is stored as its distance from the smallest, in as
 * few bytes as the largest distance needs.
 */
final class Column {
  private final ByteBuffer bytes;
  private final int size;
  private final long min;
  private final long max;
  private final int width;
  private final int start;

  /** Reads the column at the buffer's position, and moves the position past it. */
  Column(ByteBuffer in) {
    bytes = in;
    size = in.getInt();
    min = in.getLong();
    max = in.getLong();
    width = in.get();
    start = in.position();
    in.position(start + size * width);
  }

  static byte[] encode(long[] values) {
    long min = Arrays.stream(values).min().orElse(0);
    long max = Arrays.stream(values).max().orElse(0);
    int bits = 64 - Long.numberOfLeadingZeros(max - min);
    int width = bits <= 8 ? 1 : bits <= 16 ? 2 : bits <= 32 ? 4 : 8;
    ByteBuffer out = ByteBuffer.allocate(21 + values.length * width);
    out.putInt(values.length).putLong(min).putLong(max).put((byte) width);
    for (long value : values) {
      switch (width) {
        case 1 -> out.put((byte) (value - min));
        case 2 -> out.putChar((char) (value - min));
        case 4 -> out.putInt((int) (value - min));
        default -> out.putLong(value - min);
      }
    }
    return out.array();
  }

  int size() {
    return size;
  }

  long min() {
    return min;
  }

  long max() {
    return max;
  }

  long get(int index) {
    return min
        + switch (width) {
          case 1 -> Byte.toUnsignedLong(bytes.get(start + index));
          case 2 -> bytes.getChar(start + index * 2);
          case 4 -> Integer.toUnsignedLong(bytes.getInt(start + index * 4));
          default -> bytes.getLong(start + index * 8);
        };
  }

  int getInt(int index) {
    return (int) get(index);
  }
}
