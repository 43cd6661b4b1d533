package dev.signalbox.cli.session;

import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.Download;
import dev.signalbox.wire.BlobMessages;
import dev.signalbox.wire.RemoteBlobs;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Transfers blobs to and from the cluster. If a server fails, another continues. */
public final class SessionBlobs implements BlobPort {
  private final Session session;

  /** The server-issued tokens that authorize access to blobs, by blob hash. */
  private final Map<String, String> permits = new HashMap<>();

  public SessionBlobs(Session session) {
    this.session = session;
  }

  /** Saves the access token of a blob that the server returned, so that the blob can be read. */
  public Blob accept(dev.signalbox.api.v1.Blob archive) throws IOException {
    permits.put(archive.getSha256(), archive.getPermit());
    return BlobMessages.blob(archive);
  }

  /** Attaches the saved access token of a blob that was received or uploaded. */
  public dev.signalbox.api.v1.Blob withPermit(dev.signalbox.api.v1.Blob archive) {
    return archive.toBuilder().setPermit(permits.getOrDefault(archive.getSha256(), "")).build();
  }

  public InputStream open(dev.signalbox.api.v1.Blob archive) throws IOException {
    return new Download(this, accept(archive));
  }

  @Override
  public Progress write(Blob blob, Progress at, byte[] data) throws IOException {
    return remote().write(blob, at, data);
  }

  @Override
  public byte[] read(Blob blob, long offset, int bytesMax) throws IOException {
    return remote().read(blob, offset, bytesMax);
  }

  private RemoteBlobs remote() {
    return new RemoteBlobs(
        request -> {
          var response = call(stub -> stub.writeBlob(request));
          permits.put(request.getBlob().getSha256(), response.getPermit());
          return response;
        },
        request ->
            call(
                stub ->
                    stub.readBlob(
                        request.toBuilder().setBlob(withPermit(request.getBlob())).build())));
  }

  private <T> T call(Function<FileServiceGrpc.FileServiceBlockingStub, T> call) {
    return session
        .link()
        .call(
            RetryPeriod.FOLLOW,
            stub ->
                call.apply(
                    FileServiceGrpc.newBlockingStub(stub.getChannel())
                        .withDeadline(stub.getCallOptions().getDeadline())));
  }
}
