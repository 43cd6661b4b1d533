package dev.signalbox.rows.column;

import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.ColumnView;
import dev.signalbox.rows.output.Layout;
import dev.signalbox.rows.output.Value;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one column of a batch, or the elements of a list column. */
public final class Vector {
  private final ColumnType type;
  private final Layout layout;
  private final int width;
  private final Encoder encoder;
  private final @Nullable Vector elements;
  private final Block validity = new Block();
  private final Block offsets = new Block();
  private final Block data = new Block();
  private int length;
  private boolean hasNulls;

  /** Writes a value, or returns false if the column's type cannot represent it. */
  interface Encoder {
    boolean encode(Value value, Block into);
  }

  Vector(ColumnType type) {
    this.type = type;
    this.layout = Layout.of(type);
    this.width = Layout.width(type);
    this.encoder = Encoders.of(type);
    this.elements = layout == Layout.LIST ? new Vector(type.element()) : null;
    offsets.i32(0);
  }

  public Layout layout() {
    return layout;
  }

  /** Returns false if the type cannot hold the value. The caller must then discard the row. */
  public boolean append(Value value) {
    boolean isNull = value instanceof Value.Null;
    boolean fits = true;
    if (layout == Layout.BITS) {
      fits = isNull || value instanceof Value.Bool;
      data.bit(length, value instanceof Value.Bool bool && bool.value());
    } else if (isNull) {
      data.zeros(width);
    } else if (elements != null) {
      fits =
          value instanceof Value.Array array && array.values().stream().allMatch(elements::append);
    } else {
      fits = encoder.encode(value, data);
    }
    appended(!isNull);
    return fits;
  }

  /** Like {@link #append}, but also false if the value would be read back in another form. */
  public boolean appendExactly(Value value) {
    if (!append(value)) {
      return false;
    }
    if (value instanceof Value.Null) {
      return true;
    }
    return switch (type.id()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT, BLOB -> true;
      case DOUBLE -> value instanceof Value.Real;
      default ->
          layout == Layout.TEXT
              ? (value instanceof Value.Text text && text.kind() == Layout.textKind(type))
              : view().value(length - 1).equals(value);
    };
  }

  /** Appends UTF-8 text or a binary value. */
  public void appendBytes(byte[] from, int offset, int count) {
    data.bytes(from, offset, count);
    appended(true);
  }

  /** Appends a value of 2, 4 or 8 bytes that is already in Arrow's representation. */
  public void appendBits(long bits) {
    switch (width) {
      case 8 -> data.i64(bits);
      case 4 -> data.i32(bits);
      default -> data.i16(bits);
    }
    appended(true);
  }

  private void appended(boolean valid) {
    if (layout.hasOffsets()) {
      offsets.i32(elements == null ? data.size() : elements.length);
    }
    hasNulls |= !valid;
    validity.bit(length++, valid);
  }

  /** Discards all but the first {@code count} values. */
  void truncate(int count) {
    length = count;
    hasNulls &= count > 0;
    validity.truncate(Math.ceilDiv(count, 8));
    if (!layout.hasOffsets()) {
      data.truncate(width == 0 ? validity.size() : count * width);
      return;
    }
    offsets.truncate(Integer.BYTES * (count + 1));
    if (elements == null) {
      data.truncate(offsets.i32At(count));
    } else {
      elements.truncate(offsets.i32At(count));
    }
  }

  /**
   * Estimates the column's size. It adds one byte per value to the buffer sizes, because a boolean
   * takes one bit here but a whole byte if the batch is re-encoded row by row.
   */
  long bytes() {
    return (long) length + offsets.size() + data.size() + (elements == null ? 0 : elements.bytes());
  }

  /** Returns a view of the values, which is valid until this vector changes. */
  ColumnView view() {
    ByteBuffer valid = hasNulls ? validity.buffer() : ColumnView.NO_BYTES;
    return new ColumnView(
        type,
        length,
        List.of(valid, offsets.buffer(), data.buffer()),
        elements == null ? null : elements.view());
  }
}
