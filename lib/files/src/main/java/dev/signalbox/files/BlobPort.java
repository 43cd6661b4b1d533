package dev.signalbox.files;

import dev.signalbox.core.job.Blob;
import java.io.IOException;

/** Reads and writes a cluster's blobs in chunks. Any call may be retried on any server. */
public interface BlobPort {
  /** Even as base64, an upload chunk fits the default request size limit of an nginx proxy. */
  int WRITE_BYTES_MAX = 512 * 1024;

  int READ_BYTES_MAX = 1024 * 1024;

  /** A port without storage, whose calls fail. */
  BlobPort NONE =
      new BlobPort() {
        @Override
        public Progress write(Blob blob, Progress at, byte[] data) throws IOException {
          throw new IOException("there is no blob store");
        }

        @Override
        public byte[] read(Blob blob, long offset, int bytesMax) throws IOException {
          throw new IOException("there is no blob store");
        }
      };

  /**
   * How far an upload has come.
   *
   * @param server the id of the server that collects it; empty before the first call
   * @param offset how many bytes that server has
   * @param stored whether the blob is verified, and survives the loss of one server
   */
  record Progress(String server, long offset, boolean stored) {
    public static final Progress START = new Progress("", 0, false);
  }

  /** A server that is needed does not answer. The call may succeed later. */
  final class Unavailable extends IOException {
    private static final long serialVersionUID = 1;

    public Unavailable(String message) {
      super(message);
    }
  }

  /** Writes at {@code at.offset()}. Without data, it only asks for the progress. */
  Progress write(Blob blob, Progress at, byte[] data) throws IOException;

  /** Reads at least one byte; the offset must be inside the blob. */
  byte[] read(Blob blob, long offset, int bytesMax) throws IOException;
}
