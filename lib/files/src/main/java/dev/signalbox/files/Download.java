package dev.signalbox.files;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Streams a blob. Reading the last chunk fails if the hash does not match. */
public final class Download extends InputStream {
  private final BlobPort port;
  private final Blob blob;
  private final MessageDigest digest;
  private byte[] chunk = {};
  private int consumed;
  private long fetched;

  public Download(BlobPort port, Blob blob) {
    this.port = port;
    this.blob = blob;
    digest = BlobDigest.of(blob.bytes());
  }

  @Override
  public int read() throws IOException {
    return fill() ? chunk[consumed++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, chunk.length - consumed);
    System.arraycopy(chunk, consumed, into, offset, count);
    consumed += count;
    return count;
  }

  private boolean fill() throws IOException {
    if (consumed == chunk.length && fetched < blob.bytes()) {
      chunk = port.read(blob, fetched, BlobPort.READ_BYTES_MAX);
      consumed = 0;
      fetched += chunk.length;
      digest.update(chunk);
      if (fetched >= blob.bytes()
          && !HexFormat.of().formatHex(digest.digest()).equals(blob.sha256())) {
        throw new FileProblem(
            ErrorCode.FILE_DAMAGED,
            "a stored copy is damaged. Look for "
                + blob.sha256()
                + " under blobs/ on each server, and delete the file whose sha256sum differs");
      }
    }
    return consumed < chunk.length;
  }
}
