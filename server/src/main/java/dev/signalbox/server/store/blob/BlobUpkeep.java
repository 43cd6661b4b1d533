package dev.signalbox.server.store.blob;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Run;
import dev.signalbox.files.Download;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.store.archive.Move;
import dev.signalbox.server.store.archive.ObjectKeys;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which blobs this server has. It fetches those of all registered jobs, so that any one
 * server can recover them. It deletes a blob that no job or live run refers to, once the retention
 * of the last run that used it is over.
 */
public final class BlobUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(BlobUpkeep.class);
  private static final long ROUND_MS = 2_000;
  private static final long RETRY_MS_MAX = 60_000;

  private final Replica replica;
  private final ClusterBlobs blobs;
  private final BlobStore store;

  /** The blobs of runs that have ended since the last round. */
  private final Set<Blob> released = ConcurrentHashMap.newKeySet();

  private JobRegistry fetchedFor = JobRegistry.NONE;
  private final Backoff backoff = new Backoff(2 * ROUND_MS, RETRY_MS_MAX, Math::random);

  public BlobUpkeep(Replica replica, ClusterBlobs blobs, BlobStore store) {
    this.replica = replica;
    this.blobs = blobs;
    this.store = store;
  }

  /** Remembers a finished run's blobs. Runs on the Raft apply thread, so it must do no disk I/O. */
  public void ended(Run run) {
    Artifacts.forEachBlob(run, released::add);
  }

  /** Returns the milliseconds until the next call. */
  @SuppressWarnings(
      "ReferenceEquality") // Identity comparison is enough, because every change creates a new
  // registry.
  public long fetchForJobs() {
    JobRegistry jobs = replica.jobs();
    if (jobs == fetchedFor || replica.alone()) {
      return ROUND_MS;
    }
    Set<Blob> wanted = new HashSet<>();
    jobs.forEachBlob(wanted::add);
    boolean all = true;
    for (Blob blob : wanted) {
      all &= fetch(blob);
    }
    fetchedFor = all ? jobs : JobRegistry.NONE;
    if (all) {
      backoff.reset();
    }
    return all ? ROUND_MS : backoff.nextMs();
  }

  /** Copies the run's blobs to this server. Returns false if the caller should retry later. */
  public boolean fetchFor(Run run) {
    Set<Blob> wanted = new HashSet<>();
    Artifacts.forEachBlob(run, wanted::add);
    return wanted.stream()
        .filter(blob -> !blobs.mayHaveMoved(blob) && !fetch(blob))
        .toList()
        .isEmpty();
  }

  private boolean fetch(Blob blob) {
    try {
      blobs.fetch(blob);
      return true;
    } catch (IOException e) {
      LOG.warn("event=blob-not-fetched sha256={} reason=\"{}\"", blob.sha256(), e.getMessage());
      return e instanceof FileProblem problem && problem.code() == ErrorCode.FILE_LOST;
    }
  }

  /** Deletes what was last used before the time, except the blobs of retained runs. */
  public void expire(long beforeMs, Set<Blob> retained) throws IOException {
    blobs.forgetFinished();
    for (Path file : unused(beforeMs, retained)) {
      store.expire(file, beforeMs);
    }
  }

  /**
   * Plans uploads of the blobs last used before {@code beforeMs}. An object older than {@code
   * freshMs} is uploaded again, because retention may be about to delete it.
   */
  public List<Move> due(long beforeMs, long freshMs) throws IOException {
    List<Move> moves = new ArrayList<>();
    for (Path path : unused(beforeMs, Set.of())) {
      File file = path.toFile();
      long bytes = file.length();
      if (Blob.isValid(file.getName(), bytes) && file.lastModified() < beforeMs) {
        Blob blob = new Blob(file.getName(), bytes);
        String stem = ObjectKeys.stem(blob);
        moves.add(
            new Move(
                stem,
                bytes,
                to -> {
                  // Download verifies the hash, so a corrupt file never reaches the bucket.
                  long uploaded =
                      to.version(stem) >= Math.max(0, freshMs)
                          ? 0
                          : to.put(
                              stem,
                              System.currentTimeMillis(),
                              bytes,
                              out -> new Download(blobs, blob).transferTo(out));
                  store.expire(path, beforeMs);
                  return uploaded;
                }));
      }
    }
    return moves;
  }

  /** Candidates for deletion. Touches those in use, so {@link BlobStore#expire} skips them. */
  private synchronized List<Path> unused(long beforeMs, Set<Blob> retained) throws IOException {
    List<Path> candidates = store.unusedSince(beforeMs);
    // Catch up first, because a stale replica may lack a job that refers to a blob.
    boolean deletes = !candidates.isEmpty() && replica.barrier().await();
    Set<Blob> used = new HashSet<>();
    if (deletes) {
      // For runs with extended retention, refresh the last-use time only of blobs that are about to
      // be deleted. Otherwise they would never become old enough to move to the bucket.
      Set<Path> old = Set.copyOf(candidates);
      retained.stream().filter(blob -> old.contains(store.file(blob))).forEach(used::add);
      replica.copyState().forEachBlob(used::add);
    }
    // Read ended runs' blobs after the live ones, so that a run ending in between is not missed.
    for (Blob blob : List.copyOf(released)) {
      released.remove(blob);
      used.add(blob);
    }
    for (Blob blob : used) {
      store.touch(blob);
    }
    return deletes ? candidates : List.of();
  }
}
