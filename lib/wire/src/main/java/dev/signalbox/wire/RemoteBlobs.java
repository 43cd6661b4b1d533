package dev.signalbox.wire;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.ReadBlobResponse;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.FileProblem;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/** The blobs of another server, through two gRPC calls. */
public record RemoteBlobs(
    Function<WriteBlobRequest, WriteBlobResponse> writer,
    Function<ReadBlobRequest, ReadBlobResponse> reader)
    implements BlobPort {
  @Override
  public Progress write(Blob blob, Progress at, byte[] data) throws IOException {
    try {
      WriteBlobResponse answer =
          writer.apply(
              WriteBlobRequest.newBuilder()
                  .setBlob(BlobMessages.of(blob))
                  .setServer(at.server())
                  .setOffset(at.offset())
                  .setData(UnsafeByteOperations.unsafeWrap(data))
                  .build());
      return new Progress(answer.getServer(), answer.getOffset(), answer.getStored());
    } catch (StatusRuntimeException e) {
      throw failure(e.getStatus());
    }
  }

  @Override
  public byte[] read(Blob blob, long offset, int bytesMax) throws IOException {
    ReadBlobRequest request =
        ReadBlobRequest.newBuilder()
            .setBlob(BlobMessages.of(blob))
            .setOffset(offset)
            .setBytesMax(bytesMax)
            .build();
    try {
      return reader.apply(request).getData().toByteArray();
    } catch (StatusRuntimeException e) {
      throw failure(e.getStatus());
    }
  }

  private static IOException failure(Status status) {
    String text = String.valueOf(status.getDescription());
    Optional<ErrorCode> code =
        ErrorCode.parse(text)
            .filter(each -> each.area().equals("FILE") || each == ErrorCode.DISK_FULL);
    if (code.isEmpty()) {
      return new Unavailable(ErrorCode.FILE_UNAVAILABLE.message("a server is not responding"));
    }
    return status.getCode() == Status.Code.UNAVAILABLE
        ? new Unavailable(text)
        : new FileProblem(code.get(), code.get().textOf(text));
  }
}
