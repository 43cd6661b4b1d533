package dev.signalbox.server.store.archive;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.signalbox.core.backup.ArchiveOwner;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.raft.replica.ReadBarrier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads the bucket objects of this cluster, and of clusters that it was restored from. A
 * server uploads a file before it deletes it, so a reader that asks the servers first and the
 * bucket last misses nothing. Thread-safe.
 */
public final class ArchivedObjects {
  /** Long enough for one client to page through an object. */
  public static final Duration CACHED_FOR = Duration.ofSeconds(10);

  private static final int CACHED_KEYS_MAX = 10_000;
  private static final int CACHED_BYTES_MAX = 32 << 20;
  private static final int READ_AHEAD_BLOCKS = 16;

  private record Block(String key, long end) {}

  private record Connection(
      Bucket bucket, Cache<String, Bucket.Item> found, Cache<Block, byte[]> blocks) {
    static Connection to(Bucket bucket) {
      return new Connection(
          bucket,
          CacheBuilder.newBuilder()
              .maximumSize(CACHED_KEYS_MAX)
              .expireAfterAccess(CACHED_FOR)
              .build(),
          CacheBuilder.newBuilder()
              .maximumWeight(CACHED_BYTES_MAX)
              .weigher((Block _, byte[] data) -> data.length)
              .expireAfterAccess(CACHED_FOR)
              .build());
    }
  }

  private final @Nullable Connection connection;
  private final Supplier<Settings> state;
  private final ReadBarrier barrier;
  private volatile boolean caughtUp;

  public ArchivedObjects(@Nullable Bucket bucket, Supplier<Settings> state, ReadBarrier barrier) {
    this.connection = bucket == null ? null : Connection.to(bucket);
    this.state = state;
    this.barrier = barrier;
  }

  public static ArchivedObjects none() {
    return new ArchivedObjects(
        null, () -> Settings.NONE, _ -> CompletableFuture.completedFuture(true));
  }

  /** Whether a missing file may have moved to the bucket. */
  public boolean isUsed() {
    return connection != null || state.get().count(ArchiveOwner.KIND) > 0;
  }

  /** Waits until this server has caught up with the leader. Returns false if it cannot. */
  public boolean catchUp() {
    boolean passed = barrier.await();
    if (passed) {
      caughtUp = true;
    }
    return passed;
  }

  /** Whether a restarted server may still be replaying runs whose files it already uploaded. */
  public boolean mayBeReplaying() {
    return connection != null && !caughtUp;
  }

  /** This cluster's directory in the bucket; empty until the leader has created it. */
  public Optional<OwnDirectory> own() throws BucketException {
    Optional<ArchiveOwner> owner = state.get().get(ArchiveOwner.KIND, ArchiveOwner.OWN);
    return owner.isEmpty()
        ? Optional.empty()
        : Optional.of(new OwnDirectory(bucket(), owner.get().id()));
  }

  public Bucket bucket() throws BucketException {
    return connection().bucket();
  }

  private Connection connection() throws BucketException {
    if (connection == null) {
      throw new BucketException(
          "the cluster has an archive, but this server lacks the setting archive.url", null);
    }
    return connection;
  }

  /** Returns a recently read object from the cache, which avoids asking the other servers. */
  public Optional<Bucket.Item> recent(String stem) {
    return connection == null
        ? Optional.empty()
        : Optional.ofNullable(connection.found().getIfPresent(stem));
  }

  /** Empty only if the object certainly does not exist. */
  public Optional<Bucket.Item> find(String stem) throws IOException {
    if (connection == null && own().isEmpty()) {
      return Optional.empty();
    }
    if (own().isEmpty() && !catchUp()) {
      throw new BucketException("this server needs a leader to find the cluster's objects", null);
    }
    for (ArchiveOwner owner : state.get().all(ArchiveOwner.KIND).toList()) {
      Optional<Bucket.Item> found =
          bucket().list(owner.id() + "/" + stem).stream()
              .filter(item -> ObjectKeys.version(item.key()) >= 0)
              .max(Comparator.comparingLong(item -> ObjectKeys.version(item.key())));
      if (found.isPresent()) {
        connection().found().put(stem, found.get());
        return found;
      }
    }
    if (own().isPresent()) {
      own().orElseThrow().requireExists();
    }
    return Optional.empty();
  }

  /** A part of an object. Blocks count from its end, so reading the end takes one request. */
  public ReadableFile open(Bucket.Item item, long start, long end, int blockBytes) {
    return ReadableFile.of(end - start, new Part(item.key(), start, end, blockBytes));
  }

  private final class Part implements ReadableFile.Ranges {
    private final String key;
    private final long start;
    private final long end;
    private final int blockBytes;

    Part(String key, long start, long end, int blockBytes) {
      this.key = key;
      this.start = start;
      this.end = end;
      this.blockBytes = blockBytes;
    }

    @Override
    public ByteBuffer read(long offset, int count) throws IOException {
      long at = start + offset;
      long blockEnd = end - (end - at - 1) / blockBytes * blockBytes;
      byte[] cached = cached(blockEnd);
      byte[] block = cached == null ? fetch(blockEnd) : cached;
      int rest = (int) (blockEnd - at);
      return ByteBuffer.wrap(block, block.length - rest, Math.min(count, rest));
    }

    private byte @Nullable [] cached(long blockEnd) throws BucketException {
      return connection().blocks().getIfPresent(new Block(key, blockEnd));
    }

    /** Fetches a block, and reads ahead if access is sequential. */
    private byte[] fetch(long blockEnd) throws IOException {
      long from = Math.max(start, blockEnd - blockBytes);
      boolean sequential = from > start && cached(from) != null;
      long limit =
          sequential ? Math.min(end, from + (long) READ_AHEAD_BLOCKS * blockBytes) : blockEnd;
      long to = blockEnd;
      while (to < limit && cached(to + blockBytes) == null) {
        to += blockBytes;
      }
      byte[] data = request(from, (int) (to - from));
      byte[] block = data;
      for (int last = data.length; last > 0; last -= blockBytes) {
        block = Arrays.copyOfRange(data, Math.max(0, last - blockBytes), last);
        connection().blocks().put(new Block(key, from + last), block);
      }
      return block;
    }

    private byte[] request(long from, int count) throws IOException {
      try {
        return bucket().read(key, from, count);
      } catch (IOException e) {
        // Forget the lookup, so that a retry searches again and notices a deleted object.
        connection().found().asMap().values().removeIf(item -> item.key().equals(key));
        throw e instanceof BucketException
            ? e
            : new BucketException(e.getMessage() + " has just been deleted", e);
      }
    }
  }
}
