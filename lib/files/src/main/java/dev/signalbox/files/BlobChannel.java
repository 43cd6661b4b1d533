package dev.signalbox.files;

import dev.signalbox.core.job.Blob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;

/** Random access to a blob, so that listing an archive reads only its headers. */
final class BlobChannel implements SeekableByteChannel {
  private static final int BUFFER_BYTES = 128 * 1024;

  private final BlobPort port;
  private final Blob blob;
  private byte[] buffer = {};
  private long bufferStart;
  private long position;

  BlobChannel(BlobPort port, Blob blob) {
    this.port = port;
    this.blob = blob;
  }

  /** Fills the target unless the blob ends: the tar reader takes a short read for the end. */
  @Override
  public int read(ByteBuffer into) throws IOException {
    long first = position;
    while (into.hasRemaining() && position < blob.bytes()) {
      if (position < bufferStart || position >= bufferStart + buffer.length) {
        buffer = port.read(blob, position, BUFFER_BYTES);
        bufferStart = position;
      }
      int at = (int) (position - bufferStart);
      int count = Math.min(into.remaining(), buffer.length - at);
      into.put(buffer, at, count);
      position += count;
    }
    return first >= blob.bytes() ? -1 : (int) (position - first);
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long next) {
    position = next;
    return this;
  }

  @Override
  public long size() {
    return blob.bytes();
  }

  @Override
  public int write(ByteBuffer from) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {}
}
