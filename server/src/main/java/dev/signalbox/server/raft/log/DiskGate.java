package dev.signalbox.server.raft.log;

import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Checks free disk space before every append, so that the disk never fills up during a write. Below
 * the first limit, clients are rejected while running work finishes. Below the second, nothing is
 * appended. Thread-safe.
 */
public final class DiskGate {
  /** How long the free space is cached, to avoid a system call for each entry. */
  private static final long SAMPLE_AGE_MAX_NS = 2_000_000;

  /** Measures disk space. Tests supply a fake. */
  public interface SpaceProbe {
    long usableBytes() throws IOException;

    long totalBytes() throws IOException;

    static SpaceProbe of(Path dir) throws IOException {
      FileStore store = Files.getFileStore(dir);
      return new SpaceProbe() {
        @Override
        public long usableBytes() throws IOException {
          return store.getUsableSpace();
        }

        @Override
        public long totalBytes() throws IOException {
          return store.getTotalSpace();
        }
      };
    }
  }

  /**
   * The two thresholds, in free bytes. On a small disk they shrink to 10 % and 2 % of its size.
   *
   * @param clientFreeMin below this, client entries are rejected
   * @param hardFreeMin below this, nothing is appended
   */
  public record Limits(long clientFreeMin, long hardFreeMin) {
    public static final Limits DEFAULT = new Limits(64L << 20, 8L << 20);

    public Limits {
      if (hardFreeMin < 0 || clientFreeMin < hardFreeMin) {
        throw new IllegalArgumentException("clientFreeMin must be >= hardFreeMin >= 0");
      }
    }
  }

  private final Path dir;
  private final SpaceProbe probe;
  private final LongSupplier nanoClock;
  private final long clientFreeMin;
  private final long hardFreeMin;
  private volatile SpaceSample sample;

  private record SpaceSample(long usable, long atNs) {}

  /** The log may preallocate {@code reserve} bytes in addition to an entry. */
  public DiskGate(Path dir, SpaceProbe probe, Limits limits, long reserve, LongSupplier nanoClock)
      throws IOException {
    this.dir = dir;
    this.probe = probe;
    this.nanoClock = nanoClock;
    long total = probe.totalBytes();
    this.hardFreeMin = Math.min(limits.hardFreeMin(), total / 50) + reserve;
    this.clientFreeMin = Math.max(hardFreeMin, Math.min(limits.clientFreeMin(), total / 10));
    this.sample = new SpaceSample(probe.usableBytes(), nanoClock.getAsLong());
  }

  /** Whether a write leaves {@code hardFreeMin} free. The size includes all writes in flight. */
  public boolean fits(long bytes) {
    return usable() >= hardFreeMin + bytes;
  }

  /** Why clients are rejected now; empty if they are accepted. */
  public Optional<String> rejection() {
    long usable = usable();
    if (usable >= clientFreeMin) {
      return Optional.empty();
    }
    return Optional.of(
        ErrorCode.DISK_FULL.message(
            ("the disk of %s has %s free, and %s are needed to accept work."
                    + " Free some space; running tasks continue")
                .formatted(dir, mebibytes(usable), mebibytes(clientFreeMin))));
  }

  private long usable() {
    SpaceSample last = sample;
    long now = nanoClock.getAsLong();
    if (now - last.atNs < SAMPLE_AGE_MAX_NS) {
      return last.usable;
    }
    long usable;
    try {
      usable = probe.usableBytes();
    } catch (IOException unknown) {
      // Treat a disk that cannot be queried as full.
      usable = 0;
    }
    sample = new SpaceSample(usable, now);
    return usable;
  }

  private static String mebibytes(long bytes) {
    return "%.1f MiB".formatted(bytes / 1048576.0);
  }
}
