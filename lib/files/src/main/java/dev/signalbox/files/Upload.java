package dev.signalbox.files;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobPort.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Sends a blob in chunks. Skips what the cluster has, and starts over if its server is lost. */
public final class Upload {
  private static final int PASSES_MAX = 5;
  private static final byte[] NOTHING = {};

  /** Produces the blob's bytes. Every call must write the same bytes, for retries. */
  @FunctionalInterface
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Thrown when the server lost bytes that were already sent, so the upload must restart. */
  private static final class StartOver extends IOException {
    private static final long serialVersionUID = 1;
  }

  private final BlobPort port;
  private final Blob blob;
  private Progress progress = Progress.START;

  private Upload(BlobPort port, Blob blob) {
    this.port = port;
    this.blob = blob;
  }

  /** Returns when the blob is stored. */
  public static void send(BlobPort port, Blob blob, Content content) throws IOException {
    new Upload(port, blob).send(content);
  }

  private void send(Content content) throws IOException {
    if (blob.bytes() > BlobPort.WRITE_BYTES_MAX) {
      progress = port.write(blob, progress, NOTHING);
    }
    for (int pass = 0; pass < PASSES_MAX && !progress.stored(); pass++) {
      if (progress.offset() < blob.bytes()) {
        sendOnce(content);
      }
      while (!progress.stored() && progress.offset() == blob.bytes()) {
        // Long-poll while the server verifies and replicates the blob.
        progress = port.write(blob, progress, NOTHING);
      }
    }
    if (!progress.stored()) {
      throw new BlobPort.Unavailable(
          ErrorCode.FILE_UNAVAILABLE.message("the upload was interrupted too often"));
    }
  }

  private void sendOnce(Content content) throws IOException {
    Chunks chunks = new Chunks();
    try {
      content.writeTo(chunks);
      chunks.send();
    } catch (StartOver e) {
      return;
    }
    if (chunks.start != blob.bytes()) {
      throw changed();
    }
  }

  private static FileProblem changed() {
    return new FileProblem(ErrorCode.FILE_CHANGED, "a file changed while it was being sent");
  }

  private final class Chunks extends OutputStream {
    private final byte[] buffer = new byte[(int) Math.min(BlobPort.WRITE_BYTES_MAX, blob.bytes())];
    private long start;
    private int filled;

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        int count = Math.min(length - done, buffer.length - filled);
        System.arraycopy(bytes, offset + done, buffer, filled, count);
        filled += count;
        done += count;
        if (filled == buffer.length) {
          send();
        }
      }
    }

    private void send() throws IOException {
      if (start + filled > blob.bytes()) {
        throw changed();
      }
      if (progress.offset() < start) {
        throw new StartOver();
      }
      if (progress.offset() < start + filled) {
        Progress at = new Progress(progress.server(), start, false);
        progress = port.write(blob, at, Arrays.copyOf(buffer, filled));
      }
      start += filled;
      filled = 0;
    }
  }
}
