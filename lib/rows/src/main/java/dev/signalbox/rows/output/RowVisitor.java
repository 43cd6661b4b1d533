package dev.signalbox.rows.output;

import dev.signalbox.rows.output.Value.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Receives encoded rows value by value, without an object for each value. A visitor may retain the
 * arrays that it receives, so callers must not reuse them, except with {@link #temporal}.
 */
public interface RowVisitor {
  void row();

  void rowEnd();

  void nothing();

  void bool(boolean value);

  void number(long value);

  void real(double value);

  /** Receives a binary value. The visitor must not modify the array. */
  void bytes(byte[] from, int offset, int count);

  /** Receives UTF-8 text. The visitor must not modify the array. */
  void text(Kind kind, byte[] utf8, int offset, int count);

  /** Receives a date or time in ISO 8601, or an infinity. The caller reuses the array. */
  default void temporal(Kind kind, byte[] ascii, int count) {
    text(kind, Arrays.copyOf(ascii, count), 0, count);
  }

  void array(Value.Array value);

  default void value(Value value) {
    switch (value) {
      case Value.Null _ -> nothing();
      case Value.Bool bool -> bool(bool.value());
      case Value.Int number -> number(number.value());
      case Value.Real real -> real(real.value());
      case Value.Bytes bytes -> bytes(bytes.value(), 0, bytes.value().length);
      case Value.Array array -> array(array);
      case Value.Text text -> {
        byte[] utf8 = text.value().getBytes(StandardCharsets.UTF_8);
        text(text.kind(), utf8, 0, utf8.length);
      }
    }
  }
}
