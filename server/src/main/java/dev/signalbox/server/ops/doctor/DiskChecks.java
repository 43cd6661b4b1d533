package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.Probes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;

final class DiskChecks {
  private static final long HEADROOM_BYTES = 1L << 30;
  private static final long INODES_MIN = 100;
  private static final long INODES_LOW = 10_000;
  private static final long SLOW_FSYNC_MS = 500;
  private static final int WRITES = 5;
  private static final int WRITE_BYTES = 4_096;
  private static final String DISK_ADVICE = "Check the disk and its mount (dmesg, df).";

  private DiskChecks() {}

  static void start(Probes probes, Path directory, long freeMinBytes) {
    probes.start(
        "disk",
        DISK_ADVICE,
        () -> {
          FileStore store = Files.getFileStore(directory);
          return List.of(
              space(directory, store.getUsableSpace(), store.getTotalSpace(), freeMinBytes));
        });
    probes.start("inodes", DISK_ADVICE, () -> List.of(inodes(directory)));
    probes.start("fsync", DISK_ADVICE, () -> List.of(write(directory)));
  }

  /** Checks free space. As in DiskGate, the required amount is capped at 10% of the disk. */
  static Check space(Path directory, long freeBytes, long totalBytes, long freeMinBytes) {
    long neededBytes = Math.min(freeMinBytes, totalBytes / 10);
    String summary =
        "%s of %s free in %s"
            .formatted(Checks.bytes(freeBytes), Checks.bytes(totalBytes), directory);
    String limit = "; new work is rejected below " + Checks.bytes(neededBytes) + " (disk.free-min)";
    String advice = "Free some space, enlarge the volume, or lower retention.";
    if (freeBytes < neededBytes) {
      return Checks.failed("disk", summary + limit, advice);
    }
    return freeBytes < neededBytes + Math.min(HEADROOM_BYTES, totalBytes / 10)
        ? Checks.warning("disk", summary + limit, advice)
        : Checks.ok("disk", summary);
  }

  /** Runs stat, because the JDK cannot report free inodes. */
  private static Check inodes(Path directory) throws IOException, InterruptedException {
    Process stat =
        new ProcessBuilder("stat", "-f", "-c", "%d %c", directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var out = stat.inputReader(StandardCharsets.US_ASCII)) {
      stat.waitFor();
      String text = String.valueOf(out.readLine());
      if (!text.matches("[0-9]{1,18} [0-9]{1,18}")) {
        return Checks.unknown("inodes", "stat -f reports no counts", "Run: df -i " + directory);
      }
      String[] counts = text.split(" ", -1);
      return inodes(Long.parseLong(counts[0]), Long.parseLong(counts[1]));
    } finally {
      stat.destroyForcibly();
    }
  }

  static Check inodes(long free, long total) {
    if (total == 0) {
      return Checks.ok("inodes", "the file system has no fixed number");
    }
    String summary = free + " of " + total + " free";
    String advice =
        "Delete files on this disk, or lower retention: each attempt's output is a file.";
    if (free < INODES_MIN) {
      return Checks.failed("inodes", summary, advice);
    }
    return free < Math.min(INODES_LOW, total / 10)
        ? Checks.warning("inodes", summary, advice)
        : Checks.ok("inodes", summary);
  }

  /** Times writes to a file that is unlinked once open, so not even a crash leaves it behind. */
  private static Check write(Path directory) {
    try (FileChannel file =
        FileChannel.open(
            directory.resolve(".doctor-" + UUID.randomUUID()),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      long fastestNs = Long.MAX_VALUE;
      for (int i = 0; i < WRITES && fastestNs / 1_000_000 >= SLOW_FSYNC_MS; i++) {
        long startNs = System.nanoTime();
        file.write(ByteBuffer.allocate(WRITE_BYTES));
        file.force(true);
        fastestNs = Math.min(fastestNs, System.nanoTime() - startNs);
      }
      return fsync(fastestNs / 1_000_000);
    } catch (IOException e) {
      return Checks.failed(
          "fsync",
          "cannot write in " + directory + ": " + DirectoryChecks.reason(e),
          "Check that the disk has space and is mounted read-write, and that the server's user may"
              + " write there.");
    }
  }

  static Check fsync(long fastestMs) {
    String summary = "a write with fsync takes " + Checks.span(fastestMs);
    return fastestMs < SLOW_FSYNC_MS
        ? Checks.ok("fsync", summary)
        : Checks.warning(
            "fsync",
            summary,
            "Move the data directory to a faster or less busy disk. Every change waits for an"
                + " fsync, and slow ones cause elections.");
  }
}
