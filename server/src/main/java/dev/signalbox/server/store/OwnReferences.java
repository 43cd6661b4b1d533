package dev.signalbox.server.store;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.store.archive.ObjectKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the bucket objects that this server uses. Needs a current state and a complete history.
 *
 * @param server this server's name in messages
 * @param catchUp waits until this server has caught up with the leader
 * @param damage names a history file that cannot be read
 */
record OwnReferences(
    String server,
    RunHistory history,
    LiveBlobs live,
    BooleanSupplier catchUp,
    Supplier<Optional<String>> damage)
    implements References {
  private static final int RUNS_PER_PAGE = 500;

  /** The blobs of the registered jobs and the live runs. */
  @FunctionalInterface
  interface LiveBlobs {
    /** Passes each blob to the action. Returns false if this server's state may be stale. */
    boolean forEach(Consumer<Blob> action);
  }

  @Override
  public List<String> unused(List<String> keys) throws UnprovenException {
    try {
      requireCurrent(catchUp.getAsBoolean());
      requireWhole();
      Set<String> blobs = unusedBlobs(keys);
      Map<RunId, Boolean> gone = new HashMap<>();
      List<String> unused =
          keys.stream()
              .filter(
                  key ->
                      ObjectKeys.run(key)
                          .map(run -> gone.computeIfAbsent(run, id -> history.find(id).isEmpty()))
                          .orElseGet(() -> blobs.contains(ObjectKeys.stemOf(key))))
              .toList();
      // Check again: damage may be detected only by a read, where it looks like an expired run.
      requireWhole();
      return unused;
    } catch (RuntimeException e) {
      throw new UnprovenException(server + " cannot read its history: " + e.getMessage(), e);
    }
  }

  private void requireCurrent(boolean current) throws UnprovenException {
    if (!current) {
      throw new UnprovenException(server + " may lack the cluster's latest changes");
    }
  }

  private void requireWhole() throws UnprovenException {
    if (!history.isComplete()) {
      throw new UnprovenException(
          server + " lacks earlier runs, because it is new or has lost history files");
    }
    Optional<String> file = damage.get();
    if (file.isPresent()) {
      throw new UnprovenException(server + " has a damaged history: " + file.get());
    }
  }

  /** The key prefixes of unused blobs. Runs share blobs, so this may read the whole history. */
  private Set<String> unusedBlobs(List<String> keys) throws UnprovenException {
    Set<String> stems =
        keys.stream()
            .filter(key -> key.startsWith(ObjectKeys.BLOBS))
            .map(ObjectKeys::stemOf)
            .collect(Collectors.toCollection(HashSet::new));
    if (!stems.isEmpty()) {
      Consumer<Blob> keep = blob -> stems.remove(ObjectKeys.stem(blob));
      long newest = history.ids(Long.MAX_VALUE, 1).stream().mapToLong(RunId::value).sum();
      forEachBlob(0, keep);
      // Scan the runs created during the first scan too: a new retry may reuse the blobs of a run
      // that expired before that scan reached it.
      forEachBlob(newest, keep);
    }
    return stems;
  }

  /** Visits live blobs first, so that a run that ends meanwhile is not missed. */
  private void forEachBlob(long aboveId, Consumer<Blob> action) throws UnprovenException {
    requireCurrent(live.forEach(action));
    List<RunId> page = history.ids(Long.MAX_VALUE, RUNS_PER_PAGE);
    Set<String> seen = new HashSet<>();
    while (!page.isEmpty() && page.getFirst().value() > aboveId) {
      for (RunId id : page) {
        history.find(id).ifPresent(run -> Artifacts.forEachBlob(withNewAssets(run, seen), action));
      }
      page = history.ids(page.getLast().value(), RUNS_PER_PAGE);
    }
  }

  /** Loads the run's assets (job files), unless a run visited earlier had the same ones. */
  private Run withNewAssets(Run run, Set<String> seen) {
    int known = seen.size();
    Assets.forEach(run.spec(), assets -> seen.add(assets.id()));
    return seen.size() > known ? history.withAssets(run) : run;
  }
}
