package dev.signalbox.server.store;

import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.store.archive.ObjectKeys;
import dev.signalbox.server.store.archive.OwnDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One pass that deletes the bucket objects which every server confirms to be unused. It starts from
 * the bucket's listing, so it also finds leftovers of outages and crashes.
 *
 * <p>A pass stops with {@link References.UnprovenException} if a server cannot determine what it
 * uses. If the bucket rejects a deletion, the pass fails only after it has tried the others.
 */
final class ArchiveRetention {
  private final OwnDirectory directory;
  private final References own;
  private final References others;
  private volatile @Nullable BucketException rejection;

  ArchiveRetention(OwnDirectory directory, References own, References others) {
    this.directory = directory;
    this.own = own;
    this.others = others;
  }

  /** For a single server whose history has no files that could be damaged. */
  ArchiveRetention(OwnDirectory directory, RunHistory history, OwnReferences.LiveBlobs live) {
    this(
        directory,
        new OwnReferences("this server", history, live, () -> true, Optional::empty),
        keys -> keys);
  }

  /** Deletes outputs older than the time, unless a job's longer retention keeps their runs. */
  void expireOutputs(long beforeMs) throws IOException {
    String end = ObjectKeys.outputsFrom(beforeMs);
    List<String> page = directory.page(ObjectKeys.OUTPUTS, "");
    while (!page.isEmpty()) {
      List<String> old = page.stream().filter(key -> key.compareTo(end) < 0).toList();
      delete(old, List.of());
      page =
          old.size() == page.size()
              ? directory.page(ObjectKeys.OUTPUTS, page.getLast())
              : List.of();
    }
    reportRejection();
  }

  /** Deletes unused blobs that were uploaded before the time. */
  void expireBlobs(long beforeMs) throws IOException {
    Map<String, String> latest = new HashMap<>();
    List<String> superseded = new ArrayList<>();
    for (List<String> page = directory.page(ObjectKeys.BLOBS, "");
        !page.isEmpty();
        page = directory.page(ObjectKeys.BLOBS, page.getLast())) {
      for (String key : page) {
        long uploadedMs = ObjectKeys.version(key);
        // Of two old versions of a blob, only the later one is needed.
        String earlier =
            (uploadedMs >= 0 && uploadedMs < beforeMs)
                ? latest.put(ObjectKeys.stemOf(key), key)
                : null;
        if (earlier != null && ObjectKeys.version(earlier) < uploadedMs) {
          superseded.add(earlier);
        }
      }
    }
    delete(List.copyOf(latest.values()), superseded);
    reportRejection();
  }

  /** Throws before deleting anything if a server cannot determine which objects it uses. */
  private void delete(List<String> candidates, List<String> superseded) throws IOException {
    List<String> unused = candidates.isEmpty() ? candidates : own.unused(candidates);
    if (!unused.isEmpty() || !superseded.isEmpty()) {
      Archiver.inParallel(
          Stream.concat(others.unused(unused).stream(), superseded.stream()).toList(),
          this::deleteObject);
    }
  }

  private void deleteObject(String key) throws IOException {
    try {
      directory.delete(key);
    } catch (BucketException e) {
      // This throws if the whole bucket is unreachable, which aborts the remaining deletions.
      directory.requireExists();
      rejection = new BucketException(key + ": " + e.getMessage(), e);
    }
  }

  private void reportRejection() throws BucketException {
    BucketException rejected = rejection;
    if (rejected != null) {
      throw rejected;
    }
  }
}
