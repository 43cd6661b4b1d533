package dev.signalbox.rows.output;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the values of one column to a visitor, without creating a {@link Value} for the common
 * types. It reads from primitive arrays, because the C1 JIT compiler, which the CLI uses, does not
 * inline the accessors of {@link ByteBuffer}.
 */
final class ColumnReader {
  private final ColumnView column;
  private final TypeId id;
  private final Value.Kind kind;
  private final boolean nullable;
  private final TemporalText temporal = new TemporalText();

  /** The buffer layout, or null for types whose values need a conversion. */
  private final @Nullable Layout layout;

  private long[] numbers = {};
  private int[] offsets = {};
  private byte[] text = {};
  private int textAt;

  /** The column's buffers must be backed by arrays. */
  ColumnReader(ColumnView column) {
    this.column = column;
    this.id = column.type().id();
    this.kind = Layout.textKind(column.type());
    this.nullable = column.buffers().getFirst().limit() > 0;
    this.layout = (id == TypeId.UBIGINT || id == TypeId.FLOAT) ? null : Layout.of(column.type());
    if (layout == Layout.TEXT) {
      ByteBuffer data = column.buffers().getLast();
      offsets = column.offsets();
      text = data.array();
      textAt = data.arrayOffset();
    } else if (layout == Layout.INTEGER || layout == Layout.FLOATING || layout == Layout.TEMPORAL) {
      numbers = column.numbers();
    }
  }

  void visit(int row, RowVisitor visitor) {
    if (nullable && column.isNull(row)) {
      visitor.nothing();
    } else if (layout == Layout.INTEGER) {
      visitor.number(numbers[row]);
    } else if (layout == Layout.FLOATING) {
      visitor.real(Double.longBitsToDouble(numbers[row]));
    } else if (layout == Layout.TEXT) {
      visitor.text(kind, text, textAt + offsets[row], offsets[row + 1] - offsets[row]);
    } else if (layout == Layout.TEMPORAL) {
      visitor.temporal(kind, temporal.bytes, temporal.format(id, numbers[row]));
    } else {
      visitor.value(column.value(row));
    }
  }
}
