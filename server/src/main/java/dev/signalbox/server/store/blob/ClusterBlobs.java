package dev.signalbox.server.store.blob;

import dev.signalbox.api.members.v1.MemberBlobsGrpc;
import dev.signalbox.api.members.v1.MemberBlobsGrpc.MemberBlobsBlockingStub;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.Download;
import dev.signalbox.files.FileProblem;
import dev.signalbox.files.Upload;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.archive.ObjectKeys;
import dev.signalbox.wire.RemoteBlobs;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The blobs of all servers. One server collects an upload, whichever servers its chunks arrive at,
 * and copies it to a second one before it counts as stored. Reads go to any server that has it, or
 * else to the bucket.
 */
public final class ClusterBlobs implements BlobPort {

  /** A call waits this long for the end of an upload: less than any proxy's idle timeout. */
  private static final long FINISH_WAIT_MS = 3_000;

  private static final long CALL_MS_MAX = 10_000;
  private static final long READ_MS_MAX = 5_000;
  private static final int BLOCK_BYTES = 256 * 1024;

  private final OtherServers others;
  private final BlobStore store;
  private final ArchivedObjects archive;
  private final Map<Finish, FutureTask<Void>> finishing = new ConcurrentHashMap<>();

  private record Finish(Blob blob, boolean withCopy) {}

  public ClusterBlobs(OtherServers others, BlobStore store, ArchivedObjects archive) {
    this.archive = archive;
    this.others = others;
    this.store = store;
  }

  private MemberBlobsBlockingStub stub(Member member, long msMax) {
    return MemberBlobsGrpc.newBlockingStub(others.channels().awake(member.address()))
        .withDeadlineAfter(msMax, TimeUnit.MILLISECONDS);
  }

  private BlobPort remote(Member member, boolean asCopy) {
    return new RemoteBlobs(
        request ->
            asCopy
                ? stub(member, CALL_MS_MAX).copy(request)
                : stub(member, CALL_MS_MAX).collect(request),
        request -> stub(member, READ_MS_MAX).read(request));
  }

  @Override
  public Progress write(Blob blob, Progress at, byte[] data) throws IOException {
    boolean probe = at.server().isEmpty() && data.length == 0 && !store.has(blob);
    Optional<Member> collector =
        others.all().stream()
            .filter(each -> probe ? holds(each, blob) : each.id().equals(at.server()))
            .findFirst();
    if (collector.isPresent()) {
      try {
        return remote(collector.get(), false).write(blob, at, data);
      } catch (Unavailable e) {
        // Receive the upload here instead. The response's offset makes the client start again.
      }
    }
    return store.hasRoom(blob) ? writeHere(blob, at, data, true) : writeElsewhere(blob, at, data);
  }

  /** Forwards the upload to another server, because this server's disk is full. */
  private Progress writeElsewhere(Blob blob, Progress at, byte[] data) throws IOException {
    Optional<Progress> passedOn =
        others.ask(server -> Optional.of(remote(server, false).write(blob, at, data))).result();
    return passedOn.isPresent() ? passedOn.get() : writeHere(blob, at, data, true);
  }

  /** Does not wait for an unresponsive server: a wrong "no" only costs another upload. */
  private boolean holds(Member member, Blob blob) {
    try {
      return !others.channels().isSilent(member)
          && remote(member, true).read(blob, 0, 1).length > 0;
    } catch (IOException e) {
      return false;
    }
  }

  private Progress writeHere(Blob blob, Progress at, byte[] data, boolean withCopy)
      throws IOException {
    long size = store.append(blob, at.offset(), data);
    return new Progress(
        others.self(), size, size == blob.bytes() && finished(new Finish(blob, withCopy)));
  }

  private boolean finished(Finish finish) throws IOException {
    FutureTask<Void> work = finishing.computeIfAbsent(finish, this::begin);
    try {
      work.get(FINISH_WAIT_MS, TimeUnit.MILLISECONDS);
      finishing.remove(finish, work);
      return store.has(finish.blob());
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      finishing.remove(finish, work);
      throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private FutureTask<Void> begin(Finish finish) {
    FutureTask<Void> work =
        new FutureTask<>(
            () -> {
              store.complete(finish.blob());
              if (finish.withCopy()) {
                copyToAnother(finish.blob());
              }
              return null;
            });
    Thread.ofPlatform().daemon().name("signalbox-blob").start(work);
    return work;
  }

  private void copyToAnother(Blob blob) throws IOException {
    List<Member> servers = new ArrayList<>(others.all());
    if (blob.bytes() > WRITE_BYTES_MAX) {
      List<Member> holders = servers.stream().filter(each -> holds(each, blob)).toList();
      servers.sort(Comparator.comparing(each -> !holders.contains(each)));
    }
    var replies =
        others.ask(
            servers,
            server -> {
              Upload.send(remote(server, true), blob, out -> Files.copy(store.file(blob), out));
              return Optional.of(server);
            });
    var failures = replies.failures().sequencedValues();
    // A cluster with one voter needs no second copy, because its Raft log has none either.
    if (replies.result().isEmpty()
        && others.group().members().voters().size() > 1
        && !failures.isEmpty()) {
      throw failures.stream().noneMatch(Unavailable.class::isInstance)
              && failures.getFirst() instanceof IOException first
          ? first
          : new Unavailable(
              ErrorCode.FILE_UNAVAILABLE.message(
                  "no other server could store the second copy of the files"));
    }
  }

  /** Discards upload results that no client has collected. */
  public void forgetFinished() {
    finishing.values().removeIf(FutureTask::isDone);
  }

  @Override
  public byte[] read(Blob blob, long offset, int bytesMax) throws IOException {
    Optional<byte[]> here = store.read(blob, offset, bytesMax);
    if (here.isPresent()) {
      return here.get();
    }
    try {
      Optional<Bucket.Item> archived = archive.recent(ObjectKeys.stem(blob));
      if (archived.isEmpty()) {
        try {
          return readFromOthers(blob, offset, bytesMax);
        } catch (FileProblem | Unavailable e) {
          archived = Optional.of(archive.find(ObjectKeys.stem(blob)).orElseThrow(() -> e));
        }
      }
      return archive
          .open(archived.get(), 0, blob.bytes(), BLOCK_BYTES)
          .readAtMost(offset, bytesMax);
    } catch (BucketException e) {
      throw new Unavailable(
          ErrorCode.FILE_UNAVAILABLE.message(
              "the files cannot be read from object storage: " + e.getMessage()));
    }
  }

  /** Whether the blob may have moved to the bucket, because no server has a copy. */
  boolean mayHaveMoved(Blob blob) {
    if (!archive.isUsed() || store.has(blob)) {
      return false;
    }
    try {
      return readFromOthers(blob, 0, 1).length == 0;
    } catch (IOException e) {
      return e instanceof FileProblem;
    }
  }

  private byte[] readFromOthers(Blob blob, long offset, int bytesMax) throws IOException {
    var replies =
        others.ask(
            server ->
                Optional.of(remote(server, true).read(blob, offset, bytesMax))
                    .filter(data -> data.length > 0));
    if (replies.result().isPresent()) {
      return replies.result().get();
    }
    throw replies.failures().isEmpty()
        ? new FileProblem(
            ErrorCode.FILE_LOST,
            "no server has these files. Their retention has ended, they were not in a"
                + " backup, or both of their servers were lost")
        : new Unavailable(
            ErrorCode.FILE_UNAVAILABLE.message("the files are on a server that is not responding"));
  }

  /** Makes sure that this server has a copy. */
  public void fetch(Blob blob) throws IOException {
    if (store.has(blob)) {
      return;
    }
    try (InputStream in = new Download(this, blob)) {
      for (long offset = 0; offset < blob.bytes(); offset += READ_BYTES_MAX) {
        store.append(blob, offset, in.readNBytes(READ_BYTES_MAX));
      }
    }
    store.complete(blob);
  }

  /** The local store as served to other servers. Reading a missing blob returns no data. */
  BlobPort here(boolean withCopy) {
    return new BlobPort() {
      @Override
      public Progress write(Blob blob, Progress at, byte[] data) throws IOException {
        return writeHere(blob, at, data, withCopy);
      }

      @Override
      public byte[] read(Blob blob, long offset, int bytesMax) throws IOException {
        return store.read(blob, offset, bytesMax).orElse(new byte[0]);
      }
    };
  }
}
