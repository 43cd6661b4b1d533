package dev.signalbox.server.ops.metrics;

import dev.signalbox.server.platform.metrics.Scrape;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the data directory's size and its disk's free space. The directory can have millions of
 * files, so its size is measured in the background at intervals, and a scrape reports the latest
 * result.
 */
public final class DiskMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMetrics.class);
  private static final List<String> DIRECTORIES =
      List.of("raft", "history", "output", "output-copies", "blobs", "worker", "duckdb", "audit");
  private static final String OTHER = "other";
  private static final long PAUSE_NS_MIN = TimeUnit.MINUTES.toNanos(1);

  /** Limits measuring to 1% of the time. */
  private static final int PAUSE_FACTOR = 100;

  private static final long FIRST_WAIT_MS = 2_000;

  private final Path dataDir;
  private final CompletableFuture<Boolean> first = new CompletableFuture<>();
  private volatile Map<String, Long> sizes = Map.of();
  private volatile long dueNs = System.nanoTime();
  private volatile boolean measuring;

  public DiskMetrics(Path dataDir) {
    this.dataDir = dataDir;
  }

  /** Must not be called concurrently. */
  public void collect(Scrape scrape) {
    try {
      FileStore disk = Files.getFileStore(dataDir);
      long freeBytes = disk.getUsableSpace();
      long sizeBytes = disk.getTotalSpace();
      scrape.gauge("signalbox_disk_free_bytes", "Usable space on the data disk.", freeBytes);
      scrape.gauge("signalbox_disk_size_bytes", "Size of the data disk.", sizeBytes);
    } catch (IOException e) {
      LOG.warn("event=disk-not-measured reason=\"{}\"", e.toString());
    }
    if (!measuring && System.nanoTime() - dueNs >= 0) {
      measuring = true;
      Thread.ofPlatform().name("signalbox-data-size").daemon().start(this::measure);
      first.completeOnTimeout(false, FIRST_WAIT_MS, TimeUnit.MILLISECONDS).join();
    }
    var family = scrape.gauges("signalbox_data_bytes", "Size of the files in the data directory.");
    sizes.forEach((directory, bytes) -> family.add(bytes, "directory", directory));
  }

  private void measure() {
    long startNs = System.nanoTime();
    try {
      sizes = walk(dataDir.toRealPath());
    } catch (IOException e) {
      LOG.warn("event=data-not-measured reason=\"{}\"", e.toString());
    } finally {
      long endNs = System.nanoTime();
      dueNs = endNs + Math.max(PAUSE_NS_MIN, PAUSE_FACTOR * (endNs - startNs));
      measuring = false;
      first.complete(true);
    }
  }

  private static Map<String, Long> walk(Path root) throws IOException {
    Map<String, Long> found = new TreeMap<>();
    DIRECTORIES.forEach(name -> found.put(name, 0L));
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String top = file.getName(root.getNameCount()).toString();
            found.merge(DIRECTORIES.contains(top) ? top : OTHER, attributes.size(), Long::sum);
            return FileVisitResult.CONTINUE;
          }

          // Skips files that were deleted during the walk, or that a task made unreadable.
          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure) {
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) {
            return FileVisitResult.CONTINUE;
          }
        });
    return found;
  }
}
