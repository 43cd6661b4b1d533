package dev.signalbox.server.service.file;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.wire.BlobMessages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Controls access to blobs (file archives stored by hash). Blobs have no namespace, so a caller
 * needs a permit: a signature over the blob and the caller, which any server can verify. A permit
 * comes with a run or job that has the blob, or from uploading it.
 *
 * <p>An upload skips data that the cluster already has, so it does not prove possession. The server
 * therefore requests sample chunks through the upload protocol, and compares them with the stored
 * blob. The progress of this check is signed, and sent in the {@code server} field.
 */
public record BlobPermits(BlobPort blobs, TokenCodec keys) {
  /** Prefixes the {@code server} field during a proof. No server id contains a colon. */
  private static final String PROOF = "proof:";

  private static final int CHUNK_BYTES = BlobPort.WRITE_BYTES_MAX;

  /** How many chunks of an upload are compared with the stored blob; all, if it has fewer. */
  private static final int SAMPLES = 32;

  private static boolean needsNone(Caller caller) {
    return Roles.seesAll(caller) || caller.kind() == Caller.Kind.WORKER;
  }

  public dev.signalbox.api.v1.Blob issue(Caller caller, Blob blob) {
    return BlobMessages.of(blob).toBuilder().setPermit(permit(caller, blob)).build();
  }

  private String permit(Caller caller, Blob blob) {
    return needsNone(caller) ? "" : sign("permit", caller, blob);
  }

  /** Returns the blob if the caller may read it. The error does not reveal whether it exists. */
  public Blob check(Caller caller, dev.signalbox.api.v1.Blob message) throws IOException {
    Blob blob = BlobMessages.blob(message);
    if (!needsNone(caller) && !equal(permit(caller, blob), message.getPermit())) {
      throw AuthErrors.forbidden(
          "the blob has no valid permit for this caller; use the blob as its run or job returns it,"
              + " or upload it with WriteBlob");
    }
    return blob;
  }

  WriteBlobResponse write(Caller caller, WriteBlobRequest request) throws IOException {
    if (needsNone(caller)) {
      return BlobMessages.write(blobs, request);
    }
    Blob blob = BlobMessages.blob(request.getBlob());
    if (request.getServer().startsWith(PROOF)) {
      String expected = PROOF + sign("proof " + request.getOffset(), caller, blob);
      return equal(expected, request.getServer())
          ? compare(caller, blob, request)
          : ask(caller, blob, 0);
    }
    WriteBlobResponse response = BlobMessages.write(blobs, request);
    if (!response.getStored()) {
      return response;
    }
    return request.getOffset() == 0 ? compare(caller, blob, request) : ask(caller, blob, 0);
  }

  private WriteBlobResponse compare(Caller caller, Blob blob, WriteBlobRequest request)
      throws IOException {
    ByteString data = request.getData();
    long offset = request.getOffset();
    // Only whole chunks count: otherwise a caller could guess the content byte by byte.
    if (data.size() != Math.min(CHUNK_BYTES, blob.bytes() - offset)) {
      if (data.isEmpty() || !request.getServer().startsWith(PROOF)) {
        return ask(caller, blob, offset);
      }
      throw new FileProblem(
          ErrorCode.FILE_INVALID, "send 512 KiB from the offset, or the rest of the blob");
    }
    if (!MessageDigest.isEqual(blobs.read(blob, offset, data.size()), data.toByteArray())) {
      throw new FileProblem(
          ErrorCode.FILE_CHANGED,
          "the upload does not match its hash; a file may have changed during the transfer");
    }
    long next = nextSample(caller, blob, offset);
    return next < blob.bytes()
        ? ask(caller, blob, next)
        : WriteBlobResponse.newBuilder()
            .setOffset(blob.bytes())
            .setStored(true)
            .setPermit(permit(caller, blob))
            .build();
  }

  private long nextSample(Caller caller, Blob blob, long offset) {
    long gapMax = Math.max(1, 2 * (blob.bytes() / CHUNK_BYTES / SAMPLES));
    long gap = 1 + Math.floorMod(sign("sample " + offset, caller, blob).hashCode(), gapMax);
    return offset + gap * CHUNK_BYTES;
  }

  private WriteBlobResponse ask(Caller caller, Blob blob, long offset) {
    return WriteBlobResponse.newBuilder()
        .setServer(PROOF + sign("proof " + offset, caller, blob))
        .setOffset(offset)
        .build();
  }

  /** The signature includes the caller's roles, so that it becomes invalid when they change. */
  private String sign(String purpose, Caller caller, Blob blob) {
    return keys.sign(
        String.join(
            "\n",
            purpose,
            caller.tokenId(),
            caller.grants().text(),
            blob.sha256(),
            Long.toString(blob.bytes())));
  }

  private static boolean equal(String expected, String given) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }
}
