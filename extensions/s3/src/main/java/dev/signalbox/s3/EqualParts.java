package dev.signalbox.s3;

import com.google.protobuf.ByteString;
import dev.signalbox.server.platform.bucket.BucketException;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Cuts an upload into parts of one size, as Cloudflare R2 requires. Only the last may be shorter.
 * One part is in memory at a time.
 */
final class EqualParts extends OutputStream {
  /** S3's limit on the parts of one upload. */
  static final int PARTS_MAX = 10_000;

  private static final int PART_BYTES_MIN = 8 << 20;
  private static final int PART_BYTES_MAX = 64 << 20;

  /** Takes each part but the last. */
  @FunctionalInterface
  interface Sink {
    void send(ByteString part) throws IOException;
  }

  private final String name;
  private final int partBytes;
  private final Sink sink;
  private ByteString part = ByteString.EMPTY;
  private int sent;

  EqualParts(String name, int partBytes, Sink sink) {
    this.name = name;
    this.partBytes = partBytes;
    this.sink = sink;
  }

  /** The smallest part size that holds an object of this size, within what memory allows. */
  static int partBytes(long bytesMax) {
    return Math.clamp(Math.ceilDiv(bytesMax, PARTS_MAX), PART_BYTES_MIN, PART_BYTES_MAX);
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] data, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (part.size() == partBytes) {
        sendPart();
      }
      int count = Math.min(partBytes - part.size(), length - done);
      // ByteString.concat builds a rope, so the growing part is never copied.
      part = part.concat(ByteString.copyFrom(data, offset + done, count));
      done += count;
    }
  }

  private void sendPart() throws IOException {
    if (sent + 1 == PARTS_MAX) {
      throw new BucketException(
          "%s is too large: an upload has at most %d parts, which hold %d GiB"
              .formatted(name, PARTS_MAX, ((long) PARTS_MAX * partBytes) >> 30),
          null);
    }
    sink.send(part);
    sent++;
    part = ByteString.EMPTY;
  }

  /** The final, unsent part. It is empty only if nothing was written. */
  ByteString last() {
    return part;
  }

  long bytes() {
    return (long) sent * partBytes + part.size();
  }
}
