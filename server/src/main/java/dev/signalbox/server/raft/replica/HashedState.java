package dev.signalbox.server.raft.replica;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.SnapshotWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the applier, and hashes the state at regular log indexes. All servers use the same indexes,
 * so different hashes mean that their states have diverged.
 */
public final class HashedState implements Applier, AutoCloseable {
  private static final int HASHES_MAX = 64;

  private final StateApplier applier;
  private final long entriesPerHash;

  /** Hashing may take seconds, so a separate thread keeps a server with few CPUs responsive. */
  private final ExecutorService hashing =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("signalbox-hashes").daemon().factory());

  private final ConcurrentSkipListMap<Long, Long> hashes = new ConcurrentSkipListMap<>();
  private long last;

  public HashedState(StateApplier applier, long entriesPerHash) {
    this.applier = applier;
    this.entriesPerHash = entriesPerHash;
  }

  /** The latest state hashes, by log index. */
  public NavigableMap<Long, Long> hashes() {
    return hashes;
  }

  @Override
  public void restore(@Nullable Path snapshotDir, long index) throws IOException {
    applier.restore(snapshotDir, index);
    last = index;
  }

  @Override
  public boolean apply(long index, byte[] entry, @Nullable Object local) {
    boolean urgent = applier.apply(index, entry, local);
    if (last / entriesPerHash != index / entriesPerHash) {
      StateCodec.Copy copy = applier.copy();
      hashing.execute(() -> hashed(index, copy));
    }
    last = index;
    return urgent;
  }

  private void hashed(long index, StateCodec.Copy copy) {
    hashes.put(index, hash(copy));
    while (hashes.size() > HASHES_MAX) {
      hashes.pollFirstEntry();
    }
  }

  private static long hash(StateCodec.Copy copy) {
    MessageDigest digest = Hashes.sha256();
    OutputStream hashed = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
    try (OutputStream out = new BufferedOutputStream(hashed, 1 << 16)) {
      copy.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  @Override
  public SnapshotWriter snapshot(long index) {
    return applier.snapshot(index);
  }

  @Override
  public void leading(long term) {
    applier.leading(term);
  }

  @Override
  public void following() {
    applier.following();
  }

  /** Call it after the Raft log has been closed, so that no more hashes are requested. */
  @Override
  public void close() {
    hashing.shutdownNow();
  }
}
