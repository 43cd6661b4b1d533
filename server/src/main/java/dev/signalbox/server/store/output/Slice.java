package dev.signalbox.server.store.output;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.util.Arrays;

/** A range of a byte array. Line feeds are found eight bytes at a time. */
@SuppressWarnings("ArrayRecordComponent") // A view of a buffer; it is never compared.
record Slice(byte[] bytes, int from, int to) {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long LINE_FEEDS = 0x0a0a0a0a0a0a0a0aL;
  private static final long LOWEST_BITS = 0x0101010101010101L;
  private static final long LOW_BITS = 0x7f7f7f7f7f7f7f7fL;

  static Slice of(byte[] bytes) {
    return new Slice(bytes, 0, bytes.length);
  }

  int length() {
    return to - from;
  }

  Slice range(int start, int end) {
    return new Slice(bytes, start, end);
  }

  String text(Charset charset) {
    return new String(bytes, from, length(), charset);
  }

  byte[] copy() {
    return Arrays.copyOfRange(bytes, from, to);
  }

  /** The index of the first line feed from the start on, or {@link #to}. */
  int nextLineFeed(int start) {
    int at = start;
    for (; at + Long.BYTES <= to; at += Long.BYTES) {
      long found = lineFeeds(at);
      if (found != 0) {
        return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
      }
    }
    while (at < to && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  /** The index of the last line feed, or the index before {@link #from}. */
  int lastLineFeed() {
    int at = to - 1;
    while (at >= from && bytes[at] != '\n') {
      at--;
    }
    return at;
  }

  int countLineFeeds() {
    int count = 0;
    int at = from;
    for (; at + Long.BYTES <= to; at += Long.BYTES) {
      // Sums the per-byte match bits. Long.bitCount is slow under C1, which a local server uses.
      count += (int) (((lineFeeds(at) >>> 7) * LOWEST_BITS) >>> 56);
    }
    for (; at < to; at++) {
      count += bytes[at] == '\n' ? 1 : 0;
    }
    return count;
  }

  /** Sets the high bit of each of the eight bytes that is a line feed, and no other bit. */
  private long lineFeeds(int at) {
    long zeros = (long) LONGS.get(bytes, at) ^ LINE_FEEDS;
    return ~(((zeros & LOW_BITS) + LOW_BITS) | zeros | LOW_BITS);
  }
}
