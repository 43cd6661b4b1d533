package dev.signalbox.server.store.history;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.raft.replica.Archive;
import dev.signalbox.server.raft.search.RunSet;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps finished runs in the history's files. */
public final class HistoryArchive implements Archive, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryArchive.class);
  private static final Duration FLUSH_MAX = Duration.ofMinutes(10);

  /**
   * How long past the cluster's retention a server keeps trying to copy missing runs from other
   * servers, if any job keeps runs longer. Such a job's runs may be kept indefinitely, so their age
   * gives no limit.
   */
  private static final Duration RETAINED_GAP = Duration.ofDays(30);

  private static final int COPIED_AT_ONCE = 50;

  private final History history;
  private final RetainedRuns retained;

  /** Keeps {@link #restore} from adding a run after an expiry pass has chosen which to keep. */
  private final Object expiring = new Object();

  private volatile RetainedSet selected = RetainedSet.NONE;
  private final RunAssets assets;

  /** A marker file that exists while unexpired runs may be missing from this server. */
  private final Path gap;

  private volatile boolean lacksRuns;
  private int gaps;
  private volatile Consumer<Run> onEnded = _ -> {};

  public HistoryArchive(Path dir, HistoryConfig config) throws IOException {
    this.history = History.open(dir, config);
    this.assets = new RunAssets(dir.resolveSibling("history-assets"));
    this.gap = dir.resolveSibling(DataDir.HISTORY_GAP);
    this.retained = new RetainedRuns(dir.resolve("retained.db"), history);
    if (!retained.load() || history.hasLostSegment()) {
      Files.writeString(gap, "");
    }
    // The marker is the only evidence that a lost retained.db existed. Update it only after writing
    // the gap file, so that a crash in between cannot hide that runs are missing.
    retained.updateMarker();
    this.lacksRuns = Files.exists(gap);
  }

  /** The listener is called while the log is applied, and must not wait. */
  public void onEnded(Consumer<Run> listener) {
    onEnded = listener;
  }

  @Override
  public void append(long index, List<Run> ended) {
    ended.forEach(onEnded);
    ended.forEach(assets::add);
    history.append(index, ended.stream().map(HistoryArchive::row).toList());
  }

  @Override
  public long durableIndex() {
    return history.durableIndex();
  }

  @Override
  public Optional<Run> find(RunId run) {
    return history
        .find(run.value())
        .or(() -> retained.find(run.value()))
        .map(row -> RunCodec.decode(row.body()));
  }

  @Override
  public Assets findAssets(Assets reference) {
    return assets.find(reference);
  }

  @Override
  public List<RunId> ids(long beforeId, int limit) {
    return Stream.concat(
            history.ids(beforeId, limit).stream(),
            retained.ids().headSet(beforeId, false).descendingSet().stream().limit(limit))
        .distinct()
        .sorted(Comparator.reverseOrder())
        .limit(limit)
        .map(RunId::new)
        .toList();
  }

  @Override
  public RunSet snapshot() {
    return retained.snapshot();
  }

  public boolean indexNext() throws IOException {
    return history.indexNext();
  }

  @Override
  public long count() {
    return history.count() + retained.count();
  }

  @Override
  public void flush() throws IOException {
    assets.flush();
    try {
      if (!history.flush(FLUSH_MAX)) {
        throw new IOException(
            "history could not be written in time: " + history.problem().orElse("slow"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the writing of the history was interrupted");
    }
  }

  @Override
  public synchronized void logBegins(long index) {
    if (history.durableIndex() < index) {
      LOG.warn(
          "event=history_lacks_runs after_entry={} to_entry={} cause=\"expected after"
              + " joining a cluster; otherwise history files were lost\"",
          history.durableIndex(),
          index);
      lacksRuns = true;
      gaps++;
      try {
        Files.writeString(gap, "");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public boolean lacksRuns() {
    return lacksRuns;
  }

  /** Names a file whose runs cannot be read. Some damage is detected only by a read. */
  public Optional<String> damage() {
    return history.damage();
  }

  /** How many times this server has detected that it lacks runs. */
  public synchronized int gaps() {
    return gaps;
  }

  public void restore(List<Run> ended) throws IOException {
    try {
      synchronized (expiring) {
        ended.forEach(assets::add);
        assets.flush();
        // The main history would hide runs that ended before its expiry cutoff.
        long beforeMs = history.hiddenBeforeMs();
        List<FinishedRun> rows = ended.stream().map(HistoryArchive::row).toList();
        retained.add(rows.stream().filter(row -> row.endedMs() < beforeMs).toList());
        history.restore(rows.stream().filter(row -> row.endedMs() >= beforeMs).toList());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the writing of the history was interrupted");
    }
  }

  /** Marks the history as complete, unless more runs went missing during the restore. */
  public synchronized void restored(int gapsBefore) throws IOException {
    if (gaps == gapsBefore) {
      Files.deleteIfExists(gap);
      lacksRuns = false;
    }
  }

  /** Deletes and reports runs that ended before the time. Returns true if more remain. */
  public boolean expire(long endedBeforeMs, History.ExpiryListener dropping)
      throws IOException, InterruptedException {
    return expire(endedBeforeMs, List.of(), endedBeforeMs, dropping);
  }

  /** Deletes expired runs, except those that their jobs keep. */
  public boolean expire(
      long endedBeforeMs, List<KeptRuns> jobs, long nowMs, History.ExpiryListener dropping)
      throws IOException, InterruptedException {
    dropGap(endedBeforeMs - (jobs.isEmpty() ? 0 : RETAINED_GAP.toMillis()));
    synchronized (expiring) {
      selected = selected.next(this, jobs, endedBeforeMs, nowMs);
      updateRetained(endedBeforeMs, dropping);
      boolean more =
          history.expire(
              endedBeforeMs,
              ids ->
                  dropping.expired(
                      Arrays.stream(ids).filter(id -> !selected.contains(id)).toArray()));
      // Assets come last: that step writes pending ones, and may need the space just freed.
      if (!more) {
        assets.expire(endedBeforeMs, selected.assets());
      }
      return more;
    }
  }

  private void updateRetained(long endedBeforeMs, History.ExpiryListener dropping)
      throws IOException {
    long[] released =
        retained.endedBefore(endedBeforeMs).filter(id -> !selected.contains(id)).toArray();
    if (released.length > 0) {
      dropping.expired(released);
      retained.delete(released);
    }
    Stream<Long> due =
        selected.endedBefore(endedBeforeMs).filter(id -> !retained.ids().contains(id));
    for (List<Long> batch : due.gather(Gatherers.windowFixed(COPIED_AT_ONCE)).toList()) {
      retained.add(batch.stream().map(history::find).flatMap(Optional::stream).toList());
    }
  }

  /** The blobs of the runs that were retained in the last expiry pass. */
  public Set<Blob> retainedBlobs() {
    return selected.blobs();
  }

  private synchronized void dropGap(long endedBeforeMs) throws IOException {
    if (lacksRuns && Files.getLastModifiedTime(gap).toMillis() < endedBeforeMs) {
      restored(gaps);
    }
  }

  private static FinishedRun row(Run run) {
    return new FinishedRun(
        run.id().value(),
        run.spec().name(),
        run.spec().queue(),
        run.state().ordinal(),
        run.createdMs(),
        run.endedMs(),
        RunSummaries.encode(run),
        RunCodec.encode(run.brief()));
  }

  @Override
  public void close() {
    retained.close();
    history.close();
  }
}
