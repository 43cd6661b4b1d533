package dev.signalbox.core.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Converts a state to snapshot bytes and back. */
final class StateBytes {
  private StateBytes() {}

  static byte[] of(State state) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(state, out);
    return out.toByteArray();
  }

  static void write(State state, OutputStream out) {
    try {
      StateCodec.copy(state).write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static State read(byte[] bytes) {
    try {
      return StateCodec.read(new ByteArrayInputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
