package dev.signalbox.server.transport.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Buffers a response body, so that an error can still replace it. Streams it if too large. */
final class BufferedBody extends OutputStream {
  private static final int HELD_BYTES_MAX = 24 * 1024 * 1024;

  private static final int SLICE_BYTES = 64 * 1024;

  private final ByteArrayOutputStream held = new ByteArrayOutputStream();
  private final Supplier<OutputStream> begin;
  private @Nullable OutputStream out;

  /** {@code begin} sends the response headers and returns the body's stream. */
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
    // Write in slices, because the web server copies each write.
    for (int from = 0; from < count; from += SLICE_BYTES) {
      out.write(bytes, offset + from, Math.min(SLICE_BYTES, count - from));
    }
  }

  /** Returns the buffered body to send. If streaming has begun, ends it and returns null. */
  byte @Nullable [] rest() throws IOException {
    if (out == null) {
      return held.toByteArray();
    }
    out.close();
    return null;
  }
}
