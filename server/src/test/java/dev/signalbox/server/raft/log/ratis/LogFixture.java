package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Log.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

final class LogFixture {
  private LogFixture() {}

  static RatisConfig config(Path dir, RatisConfig.Snapshots snapshots) {
    RatisConfig single = RatisConfig.single(dir);
    return new RatisConfig(dir, single.membership(), snapshots, DiskGate.Limits.DEFAULT);
  }

  static RatisLog open(RatisConfig config, SumApplier applier) throws Exception {
    RatisLog log = start(config, applier);
    await(log::leading);
    return log;
  }

  static RatisLog start(RatisConfig config, Applier applier) throws IOException {
    return start(RatisLog.prepare(config, applier));
  }

  static RatisLog start(RatisConfig config, Applier applier, DiskGate.SpaceProbe probe)
      throws IOException {
    return start(RatisLog.prepare(config, applier, probe));
  }

  private static RatisLog start(RatisLog log) throws IOException {
    try {
      log.start();
      return log;
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("waited too long");
      }
      Thread.sleep(1);
    }
  }

  /** Appends entries from..to concurrently, and waits for them. */
  static void append(RatisLog log, long from, long to) throws Exception {
    append(log, from, to, 200);
  }

  static void append(RatisLog log, long from, long to, int bytes) throws Exception {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (long i = from; i <= to; i++) {
      all.add(log.append(SumApplier.entry(i, bytes), Origin.CLIENT, null).toCompletableFuture());
    }
    CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
  }

  static Path current(RatisConfig config) {
    return RatisMember.snapshotDir(config).resolveSibling("current");
  }

  static List<String> segments(RatisConfig config) throws IOException {
    return names(current(config), "log_");
  }

  static List<String> snapshots(RatisConfig config) throws IOException {
    return names(RatisMember.snapshotDir(config), "");
  }

  private static List<String> names(Path dir, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(prefix))
          .sorted()
          .toList();
    }
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
