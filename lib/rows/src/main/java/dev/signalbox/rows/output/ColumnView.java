package dev.signalbox.rows.output;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One column of a {@link ColumnBatch}. It does not own its buffers and is not thread-safe. */
public final class ColumnView {
  public static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  private final ColumnType type;
  private final Layout layout;
  private final int width;
  private final boolean unsigned;
  private final Value.Kind kind;
  private final int length;
  private final ByteBuffer validity;
  private final ByteBuffer offsets;
  private final ByteBuffer data;
  private final @Nullable ColumnView elements;
  private final TemporalText temporal = new TemporalText();

  /**
   * The buffers are in Arrow's order, and the validity bitmap may be empty if no value is NULL.
   * Only a list column has {@code elements}.
   */
  public ColumnView(
      ColumnType type, int length, List<ByteBuffer> buffers, @Nullable ColumnView elements) {
    this.type = type;
    this.layout = Layout.of(type);
    this.width = Layout.width(type);
    this.unsigned = Layout.isUnsigned(type);
    this.kind = Layout.textKind(type);
    this.length = length;
    this.validity = buffers.getFirst().slice();
    this.offsets = layout.hasOffsets() ? littleEndian(buffers.get(1)) : NO_BYTES;
    this.data = elements == null ? littleEndian(buffers.getLast()) : NO_BYTES;
    this.elements = elements;
  }

  private static ByteBuffer littleEndian(ByteBuffer buffer) {
    return buffer.slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  public ColumnType type() {
    return type;
  }

  public int length() {
    return length;
  }

  public @Nullable ColumnView elements() {
    return elements;
  }

  /**
   * Returns the buffers in Arrow's order. The last one holds the values, except in a list column.
   * Callers must not change the buffers' positions.
   */
  public List<ByteBuffer> buffers() {
    return switch (layout) {
      case LIST -> List.of(validity, offsets);
      case BINARY, TEXT -> List.of(validity, offsets, data);
      default -> List.of(validity, data);
    };
  }

  public boolean isNull(int row) {
    return validity.limit() > 0 && !bit(validity, row);
  }

  public int nulls() {
    int nulls = 0;
    for (int at = 0; at < validity.limit(); at++) {
      nulls += Integer.bitCount(~validity.get(at) & ((1 << Math.min(8, length - 8 * at)) - 1));
    }
    return nulls;
  }

  public Value value(int row) {
    if (isNull(row)) {
      return Value.Null.NULL;
    }
    return switch (layout) {
      case BITS -> new Value.Bool(bit(data, row));
      case INTEGER ->
          type.id() == TypeId.UBIGINT
              ? new Value.Text(kind, Long.toUnsignedString(number(row)))
              : new Value.Int(number(row));
      case FLOATING -> new Value.Real(real(row));
      case DECIMAL -> new Value.Text(kind, decimal(row).toPlainString());
      case TEMPORAL ->
          new Value.Text(
              kind,
              new String(
                  temporal.bytes,
                  0,
                  temporal.format(type.id(), number(row)),
                  StandardCharsets.UTF_8));
      case BINARY -> new Value.Bytes(bytes(row));
      case TEXT -> new Value.Text(kind, new String(bytes(row), StandardCharsets.UTF_8));
      case LIST ->
          new Value.Array(
              IntStream.range(offset(row), offset(row + 1))
                  .mapToObj(Objects.requireNonNull(elements)::value)
                  .toList());
    };
  }

  /** All values of a column of at most 64 bits, in one copy. A double is returned as its bits. */
  long[] numbers() {
    long[] numbers = new long[length];
    if (width == Long.BYTES) {
      data.asLongBuffer().get(numbers);
    } else if (width == Integer.BYTES && !unsigned) {
      int[] narrow = new int[length];
      data.asIntBuffer().get(narrow);
      for (int row = 0; row < narrow.length; row++) {
        numbers[row] = narrow[row];
      }
    } else {
      for (int row = 0; row < length; row++) {
        numbers[row] = number(row);
      }
    }
    return numbers;
  }

  int[] offsets() {
    int[] all = new int[length + 1];
    offsets.asIntBuffer().get(all);
    return all;
  }

  /** False if an Arrow reader would misread a value: an infinity, or one with too many digits. */
  boolean fitsArrow() {
    boolean fits = true;
    if (layout == Layout.TEMPORAL) {
      long special = TemporalText.special(type.id());
      long[] numbers = numbers();
      for (int row = 0; fits && row < length; row++) {
        fits = Math.abs(numbers[row]) != special || isNull(row);
      }
    } else if (layout == Layout.DECIMAL) {
      for (int row = 0; fits && row < length; row++) {
        fits = isNull(row) || decimal(row).precision() <= type.precision();
      }
    }
    return fits;
  }

  /** The column must not be a list, and {@code from} must be a multiple of 8. */
  ColumnView slice(int from, int to) {
    int count = to - from;
    List<ByteBuffer> parts = new ArrayList<>();
    parts.add(validity.limit() == 0 ? validity : validity.slice(from / 8, Math.ceilDiv(count, 8)));
    if (layout.hasOffsets()) {
      ByteBuffer rebased = littleEndian(ByteBuffer.allocate(Integer.BYTES * (count + 1)));
      for (int row = from; row <= to; row++) {
        rebased.putInt(offset(row) - offset(from));
      }
      parts.add(rebased.flip());
      parts.add(data.slice(offset(from), offset(to) - offset(from)));
    } else {
      parts.add(
          width == 0
              ? data.slice(from / 8, Math.ceilDiv(count, 8))
              : data.slice(from * width, count * width));
    }
    return new ColumnView(type, count, parts, null);
  }

  /** A lower bound on the size of the column's values if they were encoded row by row. */
  long rowLayoutBytesMin() {
    int each =
        switch (layout) {
          case BITS -> 0;
          case FLOATING -> 8;
          case TEMPORAL ->
              (kind == Value.Kind.TIMESTAMP || kind == Value.Kind.TIMESTAMP_TZ) ? 20 : 9;
          default -> 1;
        };
    return length + (long) each * (length - nulls()) + (layout.hasOffsets() ? data.limit() : 0);
  }

  /** Throws unless every value lies within the buffers. */
  void check() {
    int bitmapBytes = Math.ceilDiv(length, 8);
    boolean valid = validity.limit() == 0 || validity.limit() == bitmapBytes;
    if (layout.hasOffsets()) {
      valid &= offsets.limit() == Integer.BYTES * (length + 1L);
      int[] ends = valid ? offsets() : new int[0];
      int previous = 0;
      for (int end : ends) {
        valid &= previous <= end;
        previous = end;
      }
      valid &= previous == (elements == null ? data.limit() : elements.length);
    } else {
      valid &= data.limit() == (width == 0 ? bitmapBytes : (long) width * length);
    }
    if (!valid) {
      throw new MalformedException("a column whose buffers do not match its length");
    }
  }

  private static boolean bit(ByteBuffer bitmap, int row) {
    return (bitmap.get(row >> 3) & (1 << (row & 7))) != 0;
  }

  private int offset(int row) {
    return offsets.getInt(Integer.BYTES * row);
  }

  private long number(int row) {
    long signed =
        switch (width) {
          case 8 -> data.getLong(8 * row);
          case 4 -> data.getInt(4 * row);
          case 2 -> data.getShort(2 * row);
          default -> data.get(row);
        };
    return unsigned ? signed & (-1L >>> (Long.SIZE - 8 * width)) : signed;
  }

  /** A float is widened through its decimal text, so that 0.1 stays 0.1. */
  private double real(int row) {
    return width == 8
        ? data.getDouble(8 * row)
        : Double.parseDouble(Float.toString(data.getFloat(4 * row)));
  }

  private BigDecimal decimal(int row) {
    long low = data.getLong(16 * row);
    long high = data.getLong(16 * row + 8);
    return high == (low >> 63)
        ? BigDecimal.valueOf(low, type.scale())
        : new BigDecimal(
            new BigInteger(ByteBuffer.allocate(16).putLong(high).putLong(low).array()),
            type.scale());
  }

  private byte[] bytes(int row) {
    byte[] copy = new byte[offset(row + 1) - offset(row)];
    data.get(offset(row), copy);
    return copy;
  }
}
