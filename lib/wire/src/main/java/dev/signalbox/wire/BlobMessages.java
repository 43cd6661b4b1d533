package dev.signalbox.wire;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.ReadBlobResponse;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.BlobPort.Progress;
import dev.signalbox.files.FileProblem;
import java.io.IOException;

/** Answers the API's blob requests from a {@link BlobPort}. */
public final class BlobMessages {
  private BlobMessages() {}

  public static dev.signalbox.api.v1.Blob of(Blob blob) {
    return dev.signalbox.api.v1.Blob.newBuilder()
        .setSha256(blob.sha256())
        .setSize(blob.bytes())
        .build();
  }

  public static Blob blob(dev.signalbox.api.v1.Blob message) throws FileProblem {
    if (!Blob.isValid(message.getSha256(), message.getSize())) {
      throw new FileProblem(
          ErrorCode.FILE_INVALID,
          "a blob needs a sha256 of 64 lower-case hex digits, and a size from 1 byte"
              + " to 16 GiB");
    }
    return new Blob(message.getSha256(), message.getSize());
  }

  public static WriteBlobResponse write(BlobPort port, WriteBlobRequest request)
      throws IOException {
    Blob blob = blob(request.getBlob());
    int length = request.getData().size();
    long offset = request.getOffset();
    if (offset < 0 || offset > blob.bytes() - length || length > BlobPort.WRITE_BYTES_MAX) {
      throw new FileProblem(
          ErrorCode.FILE_INVALID, "the data is outside the blob, or larger than 512 KiB");
    }
    Progress at = new Progress(request.getServer(), offset, false);
    Progress next = port.write(blob, at, request.getData().toByteArray());
    return WriteBlobResponse.newBuilder()
        .setServer(next.server())
        .setOffset(next.offset())
        .setStored(next.stored())
        .build();
  }

  public static ReadBlobResponse read(BlobPort port, ReadBlobRequest request) throws IOException {
    Blob blob = blob(request.getBlob());
    if (request.getOffset() < 0 || request.getOffset() >= blob.bytes()) {
      throw new FileProblem(ErrorCode.FILE_INVALID, "the offset is outside the blob");
    }
    int asked = request.getBytesMax();
    int bytesMax = asked > 0 ? Math.min(asked, BlobPort.READ_BYTES_MAX) : BlobPort.READ_BYTES_MAX;
    byte[] data = port.read(blob, request.getOffset(), bytesMax);
    return ReadBlobResponse.newBuilder().setData(UnsafeByteOperations.unsafeWrap(data)).build();
  }
}
