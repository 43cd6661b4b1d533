package dev.signalbox.server.raft.log.ratis;

import static dev.signalbox.server.raft.log.ratis.LogFixture.append;
import static dev.signalbox.server.raft.log.ratis.LogFixture.await;
import static dev.signalbox.server.raft.log.ratis.LogFixture.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotTest {
  private static final long NEVER = Long.MAX_VALUE;

  @TempDir Path dir;

  private RatisConfig everyEntries(long entries) {
    return LogFixture.config(dir.resolve("raft"), new RatisConfig.Snapshots(entries, NEVER, 1000));
  }

  /** Appends in rounds and waits for the snapshot which each round makes due. */
  private static void appendWithSnapshots(RatisLog log, int rounds, int each, int bytes)
      throws Exception {
    for (int round = 0; round < rounds; round++) {
      long before = log.snapshotIndex();
      append(log, (long) round * each + 1, (long) (round + 1) * each, bytes);
      await(() -> log.snapshotIndex() > before);
    }
  }

  @Test
  void snapshotAndTailEqualFullReplay() throws Exception {
    RatisConfig config = everyEntries(100);
    SumApplier first = new SumApplier();
    try (RatisLog log = open(config, first)) {
      appendWithSnapshots(log, 3, 100, 200);
      first.failSnapshots();
      append(log, 301, 350);
    }
    SumApplier applier = new SumApplier();
    try (RatisLog log = open(config, applier)) {
      assertThat(applier.count()).isEqualTo(350);
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(350));
      assertThat(applier.events().getFirst()).isEqualTo("restore " + log.snapshotIndex());
      assertThat(log.snapshotIndex()).isBetween(300L, 349L);
    }
  }

  @Test
  void onlyTheLastTwoSnapshotsAndTheLogFromTheOlderOnAreKept() throws Exception {
    RatisConfig config = everyEntries(10);
    try (RatisLog log = open(config, new SumApplier())) {
      // Entries have 2 MiB each, so a segment holds 7.
      appendWithSnapshots(log, 6, 10, 2 << 20);
      await(() -> firstSegment(config) > 20);
    }
    List<Long> kept = snapshotIndexes(config);
    assertThat(kept).hasSize(2);
    assertThat(firstSegment(config)).isLessThanOrEqualTo(kept.getFirst() + 1);
    assertThat(LogFixture.snapshots(config)).allMatch(name -> name.startsWith("snapshot."));
  }

  @Test
  void aShortSnapshotIntervalPurgesASmallLog() throws Exception {
    var config = LogFixture.config(dir.resolve("raft"), RatisConfig.Snapshots.every(64 << 10));
    try (RatisLog log = open(config, new SumApplier())) {
      // Each entry exceeds a segment, and each round the interval.
      appendWithSnapshots(log, 6, 4, 20 << 10);
      await(() -> firstSegment(config) > 8);
    }
    SumApplier applier = new SumApplier();
    open(config, applier).close();
    assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(24));
  }

  @Test
  void damagedNewestSnapshotFallsBackToTheOlderOne() throws Exception {
    RatisConfig config = everyEntries(10);
    try (RatisLog log = open(config, new SumApplier())) {
      appendWithSnapshots(log, 6, 10, 2 << 20);
      await(() -> firstSegment(config) > 20);
    }
    List<Long> kept = snapshotIndexes(config);
    damage(newest(config));

    SumApplier applier = new SumApplier();
    try (RatisLog log = open(config, applier)) {
      assertThat(applier.events().getFirst()).isEqualTo("restore " + kept.getFirst());
      assertThat(applier.count()).isEqualTo(60);
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(60));
      // The next snapshot replaces the damaged one.
      for (long next = 61; log.snapshotIndex() <= kept.getLast(); next++) {
        append(log, next, next);
      }
    }
    assertThat(snapshotDirs(config)).hasSize(2);
    for (Path snapshot : snapshotDirs(config)) {
      assertThat(Manifest.verify(snapshot)).hasSize(2);
    }
  }

  @Test
  void withoutAnyUsableSnapshotAShortenedLogIsRejected() throws Exception {
    RatisConfig config = everyEntries(10);
    try (RatisLog log = open(config, new SumApplier())) {
      appendWithSnapshots(log, 6, 10, 2 << 20);
      await(() -> firstSegment(config) > 20);
    }
    for (Path snapshot : snapshotDirs(config)) {
      damage(snapshot);
    }
    List<String> before = LogFixture.segments(config);
    assertThatThrownBy(() -> LogFixture.start(config, new SumApplier()))
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining("SB-LOG-500");
    assertThat(LogFixture.segments(config)).isEqualTo(before);
  }

  @Test
  void failedSnapshotLeavesTheOldOneAndTheLogGoesOn() throws Exception {
    RatisConfig config = everyEntries(10);
    SumApplier applier = new SumApplier();
    try (RatisLog log = open(config, applier)) {
      appendWithSnapshots(log, 2, 10, 200);
      List<String> before = LogFixture.snapshots(config);
      applier.failSnapshots();
      append(log, 21, 60);
      await(() -> applier.snapshotsFailed() > 0);
      assertThat(applier.count()).isEqualTo(60);
      await(() -> names(config).equals(before));
    }
    SumApplier again = new SumApplier();
    try (RatisLog log = open(config, again)) {
      assertThat(log.snapshotIndex()).isPositive();
      assertThat(again.hash()).isEqualTo(SumApplier.hashOf(60));
    }
  }

  @Test
  void snapshotBoundsTheLogAcrossManyShortRestarts() throws Exception {
    RatisConfig config =
        LogFixture.config(dir.resolve("raft"), new RatisConfig.Snapshots(NEVER, NEVER, 4));
    for (int start = 0; start < 12; start++) {
      try (RatisLog log = open(config, new SumApplier())) {
        append(log, start + 1, start + 1);
      }
      assertThat(LogFixture.segments(config)).hasSizeLessThanOrEqualTo(9);
    }
    SumApplier applier = new SumApplier();
    try (RatisLog log = open(config, applier)) {
      assertThat(log.snapshotIndex()).isPositive();
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(12));
    }
  }

  @Test
  void manySegmentsTriggerASnapshotWithoutAShutdown() throws Exception {
    RatisConfig config =
        LogFixture.config(dir.resolve("raft"), new RatisConfig.Snapshots(NEVER, NEVER, 2));
    open(config, new SumApplier()).close();
    open(config, new SumApplier()).close();
    try (RatisLog log = open(config, new SumApplier())) {
      append(log, 1, 1);
      await(() -> log.snapshotIndex() == log.appliedIndex());
    }
  }

  @Test
  void cleanShutdownTakesASnapshotOnlyIfAnEntryWasApplied() throws Exception {
    RatisConfig config = everyEntries(NEVER);
    try (RatisLog log = open(config, new SumApplier())) {
      append(log, 1, 1);
    }
    assertThat(snapshotIndexes(config)).containsExactly(1L);
    SumApplier applier = new SumApplier();
    open(config, applier).close();
    assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(1));
    assertThat(snapshotIndexes(config)).containsExactly(1L);
  }

  @Test
  void aSnapshotThatBecomesDueDuringAnotherIsWrittenWithoutAFurtherEntry() throws Exception {
    RatisConfig config = everyEntries(10);
    SumApplier applier = new SumApplier();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    applier.holdSnapshots(gate);
    try (RatisLog log = open(config, applier)) {
      append(log, 1, 25);
      gate.complete(true);
      await(() -> log.snapshotIndex() == 25);
    }
  }

  @Test
  void shutdownDuringASnapshotTakesAnotherOfTheFinalState() throws Exception {
    RatisConfig config = everyEntries(10);
    SumApplier applier = new SumApplier();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    applier.holdSnapshots(gate);
    RatisLog log = open(config, applier);
    append(log, 1, 12);
    Thread closing = Thread.ofPlatform().start(log::close);
    await(() -> closing.getState() == Thread.State.TIMED_WAITING);
    gate.complete(true);
    closing.join();
    assertThat(snapshotIndexes(config)).containsExactly(10L, 12L);
  }

  @Test
  void snapshotRequestedDuringReplayIncludesTheEntryAndPurgesTheLog() throws Exception {
    RatisConfig config = everyEntries(NEVER);
    for (int number = 1; number <= 2; number++) {
      try (RatisLog log = open(config, SumApplier.withoutSnapshots())) {
        append(log, number, number);
      }
    }
    SumApplier applier = new SumApplier();
    try (RatisLog log = RatisLog.prepare(config, applier)) {
      applier.onApply(
          number -> {
            if (number == 2) {
              log.requestSnapshot();
            }
          });
      log.start();
      await(() -> applier.count() == 2 && firstSegment(config) > applier.lastIndex());
      assertThat(log.snapshotIndex()).isGreaterThanOrEqualTo(applier.lastIndex());
    }
    SumApplier restored = new SumApplier();
    open(config, restored).close();
    assertThat(restored.hash()).isEqualTo(SumApplier.hashOf(2));
  }

  @Test
  void snapshotRequestedDuringAnotherNeedsNoFurtherEntry() throws Exception {
    SumApplier applier = new SumApplier();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    applier.holdSnapshots(gate);
    try (RatisLog log = open(everyEntries(10), applier)) {
      append(log, 1, 10);
      applier.onApply(number -> log.requestSnapshot());
      append(log, 11, 11);
      gate.complete(true);
      await(() -> log.snapshotIndex() == 11);
    }
  }

  private static List<String> names(RatisConfig config) {
    try {
      return LogFixture.snapshots(config);
    } catch (IOException e) {
      return List.of();
    }
  }

  private static List<Long> snapshotIndexes(RatisConfig config) throws IOException {
    return LogFixture.snapshots(config).stream()
        .map(name -> Long.parseLong(name.substring(name.indexOf('_') + 1)))
        .sorted()
        .toList();
  }

  private static List<Path> snapshotDirs(RatisConfig config) throws IOException {
    return LogFixture.snapshots(config).stream()
        .map(name -> RatisMember.snapshotDir(config).resolve(name))
        .toList();
  }

  private static Path newest(RatisConfig config) throws IOException {
    return snapshotDirs(config).stream()
        .max(
            Comparator.comparingLong(
                path -> Long.parseLong(path.toString().replaceFirst(".*_", ""))))
        .orElseThrow();
  }

  private static void damage(Path snapshot) throws IOException {
    Path file = snapshot.resolve("state/sum");
    byte[] bytes = Files.readAllBytes(file);
    bytes[0] ^= 1;
    Files.write(file, bytes);
  }

  private static long firstSegment(RatisConfig config) {
    try {
      return LogFixture.segments(config).stream()
          .mapToLong(name -> Long.parseLong(name.replaceAll("log_(inprogress_)?(\\d+).*", "$2")))
          .min()
          .orElse(0);
    } catch (IOException e) {
      return 0;
    }
  }
}
