package dev.signalbox.rows.column;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A growable little-endian buffer of a record batch. It is reused for the next batch. */
final class Block {
  private static final VarHandle I16 = view(short[].class);
  private static final VarHandle I32 = view(int[].class);
  private static final VarHandle I64 = view(long[].class);

  private byte[] bytes = new byte[64];
  private int size;

  private static VarHandle view(Class<?> arrayOf) {
    return MethodHandles.byteArrayViewVarHandle(arrayOf, ByteOrder.LITTLE_ENDIAN);
  }

  int size() {
    return size;
  }

  void truncate(int to) {
    size = to;
  }

  int i32At(int index) {
    return (int) I32.get(bytes, Integer.BYTES * index);
  }

  void i8(long value) {
    int at = reserve(1);
    bytes[at] = (byte) value;
  }

  void i16(long value) {
    int at = reserve(Short.BYTES);
    I16.set(bytes, at, (short) value);
  }

  void i32(long value) {
    int at = reserve(Integer.BYTES);
    I32.set(bytes, at, (int) value);
  }

  void i64(long value) {
    int at = reserve(Long.BYTES);
    I64.set(bytes, at, value);
  }

  void zeros(int count) {
    int at = reserve(count);
    Arrays.fill(bytes, at, at + count, (byte) 0);
  }

  void bytes(byte[] value) {
    bytes(value, 0, value.length);
  }

  void bytes(byte[] from, int offset, int count) {
    int at = reserve(count);
    System.arraycopy(from, offset, bytes, at, count);
  }

  /** Appends a bit to a bitmap. The index must be the number of bits before it. */
  void bit(int index, boolean set) {
    if ((index & 7) == 0) {
      i8(0);
    }
    int mask = 1 << (index & 7);
    bytes[index >> 3] = (byte) ((bytes[index >> 3] & (mask - 1)) | (set ? mask : 0));
  }

  /** Returns a view of the contents, which is valid until this block changes. */
  ByteBuffer buffer() {
    return ByteBuffer.wrap(bytes, 0, size);
  }

  private int reserve(int count) {
    int at = size;
    int needed = Math.addExact(at, count);
    if (needed > bytes.length) {
      long doubled = Math.min(2L * bytes.length, Integer.MAX_VALUE - 8);
      bytes = Arrays.copyOf(bytes, (int) Math.max(doubled, needed));
    }
    size = needed;
    return at;
  }
}
