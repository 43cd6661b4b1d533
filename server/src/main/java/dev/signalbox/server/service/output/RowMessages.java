package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.Value;
import dev.signalbox.rows.output.RowVisitor;
import dev.signalbox.rows.output.Value.Array;
import dev.signalbox.rows.output.Value.Kind;
import org.jspecify.annotations.Nullable;

/** Converts packed rows to API messages. Text and binary values may be large, so are not copied. */
final class RowMessages implements RowVisitor {
  private final RowSink sink;
  private Row.@Nullable Builder row;

  RowMessages(RowSink sink) {
    this.sink = sink;
  }

  interface RowSink {
    /** Whether to build the next row, or skip it. */
    boolean wants();

    void take(Row.Builder row);
  }

  @Override
  public void row() {
    row = sink.wants() ? Row.newBuilder() : null;
  }

  @Override
  public void rowEnd() {
    if (row != null) {
      sink.take(row);
    }
  }

  @Override
  public void nothing() {
    add(Value.newBuilder().setNull(true));
  }

  @Override
  public void bool(boolean value) {
    add(Value.newBuilder().setBool(value));
  }

  @Override
  public void number(long value) {
    add(Value.newBuilder().setInt(value));
  }

  @Override
  public void real(double value) {
    add(Value.newBuilder().setDouble(value));
  }

  @Override
  public void bytes(byte[] from, int offset, int count) {
    add(Value.newBuilder().setBytes(UnsafeByteOperations.unsafeWrap(from, offset, count)));
  }

  @Override
  public void text(Kind kind, byte[] utf8, int offset, int count) {
    if (row != null) {
      ByteString text = UnsafeByteOperations.unsafeWrap(utf8, offset, count);
      Value.Builder value = Value.newBuilder();
      // Text from a damaged file may be invalid UTF-8.
      text(kind, text.isValidUtf8() ? text : ByteString.copyFromUtf8(text.toStringUtf8()), value);
      row.addValues(value);
    }
  }

  @Override
  public void array(Array value) {
    if (row != null) {
      row.addValues(Responses.value(value));
    }
  }

  private void add(Value.Builder value) {
    if (row != null) {
      row.addValues(value);
    }
  }

  static void text(Kind kind, ByteString text, Value.Builder out) {
    switch (kind) {
      case STRING -> out.setStringBytes(text);
      case DECIMAL -> out.setDecimalBytes(text);
      case DATE -> out.setDateBytes(text);
      case TIME -> out.setTimeBytes(text);
      case TIMESTAMP -> out.setTimestampBytes(text);
      case TIMESTAMP_TZ -> out.setTimestampTzBytes(text);
      case INTERVAL -> out.setIntervalBytes(text);
      case UUID -> out.setUuidBytes(text);
      case JSON -> out.setJsonBytes(text);
    }
  }
}
