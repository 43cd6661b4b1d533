package dev.signalbox.files;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Forwards each write immediately, in new arrays of a bounded size. */
public final class ChunkedOutput extends OutputStream {
  private static final int CHUNK_BYTES_MAX = 256 * 1024;

  /** Takes one chunk, and may retain it. */
  @FunctionalInterface
  public interface Receiver {
    void accept(byte[] chunk) throws IOException;
  }

  private final Receiver receiver;

  public ChunkedOutput(Receiver receiver) {
    this.receiver = receiver;
  }

  @Override
  public void write(int value) throws IOException {
    receiver.accept(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    int end = offset + count;
    for (int at = offset; at < end; at += CHUNK_BYTES_MAX) {
      receiver.accept(Arrays.copyOfRange(bytes, at, Math.min(end, at + CHUNK_BYTES_MAX)));
    }
  }
}
