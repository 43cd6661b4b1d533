package dev.signalbox.files;

import dev.signalbox.core.job.Blob;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** An in-memory fake of a server that stores a single blob. */
final class MemoryBlobs implements BlobPort {
  final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  long written;
  long read;

  /** Simulates losing the server and its data after this many bytes have been received. */
  long lostAt = Long.MAX_VALUE;

  @Override
  public Progress write(Blob blob, Progress at, byte[] data) {
    written += data.length;
    if (bytes.size() >= lostAt) {
      lostAt = Long.MAX_VALUE;
      bytes.reset();
    }
    if (at.offset() == bytes.size()) {
      bytes.writeBytes(data);
    }
    return new Progress("n1", bytes.size(), bytes.size() == blob.bytes());
  }

  @Override
  public byte[] read(Blob blob, long offset, int bytesMax) {
    int end = (int) Math.min(bytes.size(), offset + bytesMax);
    read += end - offset;
    return Arrays.copyOfRange(bytes.toByteArray(), (int) offset, end);
  }
}
