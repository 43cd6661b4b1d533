package dev.signalbox.armada;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the cache from its file, then saves changes and evicts expired job sets. */
final class CacheStorage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CacheStorage.class);
  private static final long ROUND_MS = 100;
  private static final int GROUP_JOBS = 10_000;

  private final StateFile file;
  private final JobCache cache;
  private final long retentionMs;
  private final Consumer<JobSet> closeStream;
  private final InstantSource clock;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private final Queue<JobSet.Key> forgotten = new ConcurrentLinkedQueue<>();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread;
  private boolean failing;

  /** A job set stays for {@code retentionMs} after its last live job has ended. */
  CacheStorage(
      Path file,
      JobCache cache,
      long retentionMs,
      Consumer<JobSet> closeStream,
      InstantSource clock)
      throws IOException {
    try {
      this.file = StateFile.open(file);
    } catch (SQLException e) {
      throw new IOException("cannot open " + file + ": " + e.getMessage(), e);
    }
    this.cache = cache;
    this.retentionMs = retentionMs;
    this.closeStream = closeStream;
    this.clock = clock;
    this.thread = Thread.ofPlatform().name("signalbox-armada-states").start(this::run);
  }

  CompletionStage<Void> loaded() {
    return loaded;
  }

  /** Evicts a job set from memory now, and from the file later. */
  void forget(JobSet set) {
    closeStream.accept(set);
    cache.forget(set);
    forgotten.add(set.key());
  }

  private void run() {
    try {
      long beganMs = clock.millis();
      load();
      LOG.info("event=armada-states-read jobs={} ms={}", cache.jobs(), clock.millis() - beganMs);
      loaded.complete(null);
      while (!closing.await(ROUND_MS, TimeUnit.MILLISECONDS)) {
        round();
      }
      round();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (SQLException | IOException | RuntimeException e) {
      LOG.error("event=armada-states-failed", e);
      loaded.completeExceptionally(e);
    }
  }

  private void load() throws SQLException, IOException {
    try {
      file.read(cache);
    } catch (SQLException e) {
      // Discard what was loaded so far. A job set's event stream would resume after its saved
      // position, so the jobs that failed to load would never be received again.
      List.copyOf(cache.sets()).forEach(cache::forget);
      file.beginAnew(e);
    }
  }

  private void round() {
    long nowMs = clock.millis();
    cache.sets().stream().filter(set -> set.expired(nowMs, retentionMs)).forEach(this::forget);
    // Delete before writing, because an evicted job set may have been recreated.
    List<JobSet> sets = List.copyOf(cache.sets());
    try {
      for (JobSet.Key key = forgotten.peek(); key != null; key = forgotten.peek()) {
        file.forget(key);
        forgotten.remove();
      }
      write(sets);
      failing = false;
    } catch (SQLException | RuntimeException e) {
      if (!failing) {
        LOG.warn("event=armada-states-not-written action=retry", e);
      }
      failing = true;
    }
  }

  /** Writes in batches, to avoid a second in-memory copy of all changes. */
  private void write(List<JobSet> sets) throws SQLException {
    List<Taken> group = new ArrayList<>();
    int jobs = 0;
    for (JobSet set : sets) {
      Optional<JobSet.Unwritten> unwritten = set.takeUnwritten();
      if (unwritten.isPresent()) {
        group.add(new Taken(set, unwritten.get()));
        jobs += unwritten.get().jobs().size();
      }
      if (jobs >= GROUP_JOBS) {
        writeGroup(group);
        group.clear();
        jobs = 0;
      }
    }
    if (!group.isEmpty()) {
      writeGroup(group);
    }
  }

  private void writeGroup(List<Taken> group) throws SQLException {
    try {
      file.write(group.stream().map(Taken::unwritten).toList());
    } catch (SQLException e) {
      group.forEach(each -> each.set.putBack(each.unwritten));
      throw e;
    }
  }

  private record Taken(JobSet set, JobSet.Unwritten unwritten) {}

  /** Saves pending changes, and closes the file. */
  @Override
  public void close() throws IOException {
    closing.countDown();
    try {
      thread.join();
      file.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }
}
