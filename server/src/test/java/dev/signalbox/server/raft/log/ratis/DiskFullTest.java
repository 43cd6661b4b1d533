package dev.signalbox.server.raft.log.ratis;

import static dev.signalbox.server.raft.log.ratis.LogFixture.append;
import static dev.signalbox.server.raft.log.ratis.LogFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a full disk, both with a fake space probe and on a real file system. */
final class DiskFullTest {
  private static final long GIB = 1L << 30;

  @TempDir Path dir;

  private static final class Disk implements DiskGate.SpaceProbe {
    private volatile long usable = 100 * GIB;

    @Override
    public long usableBytes() {
      return usable;
    }

    @Override
    public long totalBytes() {
      return 200 * GIB;
    }
  }

  private static CompletableFuture<Void> appendOne(RatisLog log, Origin origin, long number) {
    return log.append(SumApplier.entry(number), origin, null).toCompletableFuture();
  }

  @Test
  void clientWritesAreRejectedFirstThenInternalWritesWaitInOrder() throws Exception {
    Disk disk = new Disk();
    SumApplier applier = new SumApplier();
    try (RatisLog log = LogFixture.start(RatisConfig.single(dir.resolve("raft")), applier, disk)) {
      await(log::leading);
      appendOne(log, Origin.CLIENT, 1).get(10, TimeUnit.SECONDS);

      disk.usable = 60L << 20;
      await(() -> log.rejection().isPresent());
      RatisLogTest.assertKind(
          log.append(SumApplier.entry(99), Origin.CLIENT, null), LogException.Kind.DISK_FULL);
      appendOne(log, Origin.INTERNAL, 2).get(10, TimeUnit.SECONDS);

      disk.usable = 1 << 20;
      await(() -> !log.rejection().orElse("").contains("60.0 MiB"));
      List<CompletableFuture<Void>> waiting = new ArrayList<>();
      for (int i = 3; i <= 50; i++) {
        waiting.add(appendOne(log, Origin.INTERNAL, i));
      }
      assertThat(waiting).noneMatch(CompletableFuture::isDone);
      assertThat(applier.count()).isEqualTo(2);

      disk.usable = 100 * GIB;
      waiting.add(appendOne(log, Origin.INTERNAL, 51));
      CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new)).get(10, TimeUnit.SECONDS);
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(51));
      await(() -> log.rejection().isEmpty());
      appendOne(log, Origin.CLIENT, 52).get(10, TimeUnit.SECONDS);
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(52));
    }
  }

  @Test
  void waitingEntriesFailAsNotAppendedWhenTheLogIsClosed() throws Exception {
    Disk disk = new Disk();
    CompletableFuture<Void> waiting;
    try (RatisLog log =
        LogFixture.start(RatisConfig.single(dir.resolve("raft")), new SumApplier(), disk)) {
      await(log::leading);
      disk.usable = 0;
      await(() -> log.rejection().isPresent());
      waiting = appendOne(log, Origin.INTERNAL, 1);
    }
    RatisLogTest.assertKind(waiting, LogException.Kind.CLOSED);
  }

  @Test
  void shutdownOnAFullDiskSkipsTheSnapshotAndLosesNothing() throws Exception {
    Disk disk = new Disk();
    RatisConfig config = RatisConfig.single(dir.resolve("raft"));
    try (RatisLog log = LogFixture.start(config, new SumApplier(), disk)) {
      await(log::leading);
      append(log, 1, 3);
      disk.usable = 0;
      await(() -> log.rejection().isPresent());
    }
    assertThat(LogFixture.snapshots(config)).isEmpty();
    SumApplier applier = new SumApplier();
    LogFixture.open(config, applier).close();
    assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(3));
  }

  @Test
  void tooManyWaitingEntriesAreRejected() throws Exception {
    Disk disk = new Disk();
    try (RatisLog log =
        LogFixture.start(RatisConfig.single(dir.resolve("raft")), new SumApplier(), disk)) {
      await(log::leading);
      disk.usable = 0;
      await(() -> log.rejection().isPresent());
      for (int i = 0; i < 4096; i++) {
        assertThat(appendOne(log, Origin.INTERNAL, i)).isNotDone();
      }
      RatisLogTest.assertKind(appendOne(log, Origin.INTERNAL, 4096), LogException.Kind.OVERLOADED);
    }
  }

  @Test
  @Tag("root")
  void realFullDiskThatTheGateMissedHealsWithoutARestart() throws Exception {
    try (Tmpfs disk = Tmpfs.mount(dir.resolve("disk"), 24)) {
      SumApplier applier = SumApplier.withoutSnapshots();
      RatisConfig config = RatisConfig.single(disk.path.resolve("raft"));
      try (RatisLog log = LogFixture.start(config, applier, new Disk())) {
        await(log::leading);
        append(log, 1, 100);
        disk.fill();
        long acknowledged = appendUntilItFails(log, 101);

        await(() -> applier.events().contains("following"));
        assertThat(log.leading()).isFalse();
        disk.free();
        await(log::leading);
        assertThat(applier.events().getFirst()).isEqualTo("restore 0");
        assertThat(applier.events()).filteredOn("restore 0"::equals).hasSizeGreaterThan(1);
        assertThat(applier.count()).isBetween(acknowledged, acknowledged + 1);
        assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(applier.count()));
        long next = applier.count() + 1;
        append(log, next, next + 50);
        assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(next + 50));
      }
      SumApplier again = new SumApplier();
      try (RatisLog log = LogFixture.start(config, again, new Disk())) {
        await(log::leading);
        assertThat(again.hash()).isEqualTo(applier.hash());
      }
    }
  }

  /** Appends entries sequentially until one fails. Returns the last acknowledged number. */
  private static long appendUntilItFails(RatisLog log, long from) throws Exception {
    for (long number = from; ; number++) {
      try {
        append(log, number, number, 100_000);
      } catch (ExecutionException e) {
        assertThat(e.getCause())
            .isInstanceOfSatisfying(
                LogException.class,
                failure -> assertThat(failure.kind()).isEqualTo(LogException.Kind.OUTCOME_UNKNOWN));
        return number - 1;
      }
    }
  }

  @Test
  @Tag("root")
  void gateKeepsARealSmallDiskFromFillingUp() throws Exception {
    try (Tmpfs disk = Tmpfs.mount(dir.resolve("disk"), 64)) {
      SumApplier applier = new SumApplier();
      RatisConfig config = RatisConfig.single(disk.path.resolve("raft"));
      try (RatisLog log = LogFixture.start(config, applier)) {
        await(log::leading);
        long number = 1;
        while (accepts(log, number)) {
          number++;
        }
        assertThat(number).isBetween(60L, 130L);
        FileStore store = Files.getFileStore(disk.path);
        assertThat(store.getUsableSpace()).isBetween(4L << 20, 7L << 20);
        assertThat(log.leading()).isTrue();
        assertThat(applier.events()).containsExactly("restore 0", "leading 1");
      }
    }
  }

  /** Appends one entry; false if the disk is too full, which may happen after the first check. */
  private static boolean accepts(RatisLog log, long number) throws Exception {
    if (log.rejection().isPresent()) {
      return false;
    }
    try {
      append(log, number, number, 500_000);
      return true;
    } catch (ExecutionException e) {
      assertThat(e.getCause())
          .isInstanceOfSatisfying(
              LogException.class,
              failure -> assertThat(failure.kind()).isEqualTo(LogException.Kind.DISK_FULL));
      return false;
    }
  }

  /** A small file system of its own; tests that need one are skipped where none can be mounted. */
  private static final class Tmpfs implements AutoCloseable {
    private final Path path;

    private Tmpfs(Path path) {
      this.path = path;
    }

    static Tmpfs mount(Path path, int mebibytes) throws IOException {
      Files.createDirectories(path);
      int exit =
          run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", path.toString());
      assumeTrue(exit == 0, "mounting a tmpfs is not permitted here");
      return new Tmpfs(path);
    }

    void fill() throws IOException {
      byte[] chunk = new byte[4096];
      try (OutputStream out = Files.newOutputStream(path.resolve("filler"))) {
        while (true) {
          out.write(chunk);
        }
      } catch (IOException full) {
        assertThat(Files.getFileStore(path).getUsableSpace()).isLessThan(4096);
      }
    }

    void free() throws IOException {
      Files.delete(path.resolve("filler"));
    }

    @Override
    public void close() throws IOException {
      assertThat(run("umount", path.toString())).isZero();
    }

    private static int run(String... command) throws IOException {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .onExit()
          .join()
          .exitValue();
    }
  }
}
