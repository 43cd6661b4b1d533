package dev.signalbox.server.transport.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A body that is held until it is whole, so that it can still be refused. Only when it becomes too
 * large for that does the answer begin before its end.
 */
final class BufferedBody extends OutputStream {
  private static final int HELD_BYTES_MAX = 24 * 1024 * 1024;

  private static final int SLICE_BYTES = 64 * 1024;

  private final ByteArrayOutputStream held = new ByteArrayOutputStream();
  private final Supplier<OutputStream> begin;
  private @Nullable OutputStream out;

  /**
   * @param begin begins the answer
   */
  BufferedBody(Supplier<OutputStream> begin) {
    this.begin = begin;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    if (out == null && (long) held.size() + count <= HELD_BYTES_MAX) {
      held.write(bytes, offset, count);
      return;
    }
    if (out == null) {
      out = begin.get();
      held.writeTo(out);
      held.reset();
    }
    // The web server copies what it is given.
    for (int from = 0; from < count; from += SLICE_BYTES) {
      out.write(bytes, offset + from, Math.min(SLICE_BYTES, count - from));
    }
  }

  /** Ends the answer if it has begun; else its whole body is still to be sent. */
  byte @Nullable [] rest() throws IOException {
    if (out == null) {
      return held.toByteArray();
    }
    out.close();
    return null;
  }
}
