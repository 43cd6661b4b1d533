package dev.signalbox.arrow;

import dev.signalbox.rows.output.Layout;
import dev.signalbox.rows.output.RowVisitor;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Appends packed rows to a stream, up to the first value that does not fit. */
final class PackedAppender implements RowVisitor {
  private final ArrowStream stream;
  private int column;
  private @Nullable UnfitValueException unfit;
  private @Nullable IOException broken;

  PackedAppender(ArrowStream stream) {
    this.stream = stream;
  }

  void check() throws IOException, UnfitValueException {
    if (unfit != null) {
      throw unfit;
    }
    if (broken != null) {
      throw broken;
    }
  }

  @Override
  public void row() {
    if (canContinue()) {
      column = 0;
      stream.begin();
    }
  }

  @Override
  public void rowEnd() {
    if (canContinue()) {
      try {
        stream.end(column);
      } catch (IOException e) {
        broken = e;
      }
    }
  }

  @Override
  public void nothing() {
    append(Value.Null.NULL);
  }

  @Override
  public void bool(boolean value) {
    append(new Value.Bool(value));
  }

  @Override
  public void number(long value) {
    append(new Value.Int(value));
  }

  @Override
  public void real(double value) {
    append(new Value.Real(value));
  }

  @Override
  public void bytes(byte[] from, int offset, int count) {
    append(
        Layout.BINARY,
        from,
        offset,
        count,
        () -> new Value.Bytes(Arrays.copyOfRange(from, offset, offset + count)));
  }

  @Override
  public void text(Kind kind, byte[] utf8, int offset, int count) {
    Supplier<Value> value =
        () -> new Value.Text(kind, new String(utf8, offset, count, StandardCharsets.UTF_8));
    if (ArrowStream.isText(kind)) {
      append(Layout.TEXT, utf8, offset, count, value);
    } else {
      append(value.get());
    }
  }

  @Override
  public void array(Value.Array value) {
    append(value);
  }

  private boolean canContinue() {
    return unfit == null && broken == null;
  }

  /** Copies the raw bytes if the column has this layout, and otherwise converts the value. */
  private void append(Layout layout, byte[] from, int offset, int count, Supplier<Value> value) {
    if (canContinue() && stream.vector(column).layout() == layout) {
      stream.vector(column).appendBytes(from, offset, count);
      column++;
    } else {
      append(value.get());
    }
  }

  private void append(Value value) {
    if (!canContinue()) {
      return;
    }
    if (!stream.append(column, value)) {
      unfit = stream.unfit(column, value);
    }
    column++;
  }
}
