package dev.signalbox.server.raft.log.ratis;

import static dev.signalbox.server.raft.log.ratis.LogFixture.append;
import static dev.signalbox.server.raft.log.ratis.LogFixture.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.server.raft.log.Log.Origin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks segment files that Ratis wrote: entries 1..20, each synced and applied before the next.
 */
final class SegmentCheckTest {
  @TempDir Path dir;
  private RatisConfig config;
  private Path segment;
  private byte[] whole;

  /** Where each record begins, and where the last one ends. */
  private List<Integer> bounds;

  @BeforeEach
  void write() throws Exception {
    config = RatisConfig.single(dir.resolve("raft"));
    try (RatisLog log = open(config, SumApplier.withoutSnapshots())) {
      for (int i = 1; i <= 20; i++) {
        append(log, i, i);
      }
    }
    segment = LogFixture.current(config).resolve("log_inprogress_0");
    whole = Files.readAllBytes(segment);
    bounds = bounds(whole);
    // One extra record holds the leader's initial Raft configuration.
    assertThat(bounds).hasSize(22);
    assertThat(bounds.getLast()).isEqualTo(whole.length);
  }

  private static List<Integer> bounds(byte[] file) {
    List<Integer> bounds = new ArrayList<>();
    int at = SegmentRecord.FILE_HEADER_BYTES;
    for (SegmentRecord record; (record = SegmentRecord.at(ByteBuffer.wrap(file), at)) != null; ) {
      bounds.add(at);
      at = record.end();
    }
    bounds.add(at);
    return bounds;
  }

  private long lastIndexOf(byte[] file) throws IOException {
    Files.write(segment, file);
    return SegmentCheck.check(LogFixture.current(config)).last();
  }

  private void assertOpensWith(long entries) throws Exception {
    SumApplier applier = SumApplier.withoutSnapshots();
    try (RatisLog log = open(config, applier)) {
      assertThat(applier.count()).isEqualTo(entries);
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(entries));
      append(log, entries + 1, entries + 1);
      assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(entries + 1));
    }
  }

  @Test
  void lastRecordCutAtAnyByteIsDropped() throws Exception {
    int last = bounds.get(20);
    for (int length = last; length < whole.length; length++) {
      assertThat(lastIndexOf(Arrays.copyOf(whole, length))).as("cut at %d", length).isEqualTo(19);
      assertThat(Files.size(segment)).isEqualTo(last);
    }
    assertThat(lastIndexOf(whole)).isEqualTo(20);
  }

  @Test
  void lastRecordWithAZeroedTailIsDropped() throws Exception {
    int last = bounds.get(20);
    for (int from = last + 1; from < whole.length; from++) {
      // Zero the record's tail, and append zeros as preallocation does. If the tail was all zeros
      // anyway, the record is intact and must be kept.
      byte[] torn = Arrays.copyOf(whole, whole.length + 4096);
      Arrays.fill(torn, from, whole.length, (byte) 0);
      boolean same = Arrays.equals(torn, Arrays.copyOf(whole, torn.length));
      assertThat(lastIndexOf(torn)).as("zero from %d", from).isEqualTo(same ? 20 : 19);
    }
  }

  @Test
  void garbageAfterTheLastRecordIsDropped() throws Exception {
    Random random = new Random(Long.getLong("signalbox.seed", 42));
    for (int round = 0; round < 50; round++) {
      byte[] file = Arrays.copyOf(whole, whole.length + 1 + random.nextInt(5000));
      for (int i = whole.length; i < file.length; i++) {
        file[i] = (byte) random.nextInt();
      }
      assertThat(lastIndexOf(file)).isEqualTo(20);
    }
    assertOpensWith(20);
  }

  @Test
  void ratisOpensATruncatedSegmentAndContinues() throws Exception {
    Files.write(segment, Arrays.copyOf(whole, whole.length - 3));
    assertOpensWith(19);
  }

  @Test
  void corruptEntryIsRejectedIfALaterEntryProvesItWasDurable() throws Exception {
    // Skip entry 20: no later entry proves that it was durable.
    for (int record = 1; record < 20; record++) {
      byte[] file = whole.clone();
      file[bounds.get(record) + record] ^= 0x10;
      Files.write(segment, file);
      assertThatThrownBy(() -> SegmentCheck.check(LogFixture.current(config)))
          .isInstanceOf(LogDamagedException.class)
          .hasMessageContaining("SB-LOG-500")
          .hasMessageContaining("lost entry " + record);
      assertThat(Files.readAllBytes(segment)).isEqualTo(file);
    }
    assertThatThrownBy(() -> LogFixture.start(config, SumApplier.withoutSnapshots()))
        .isInstanceOf(LogDamagedException.class);
  }

  @Test
  void recordWithAHugeLengthIsInvalid() throws Exception {
    byte[] file = Arrays.copyOf(whole, whole.length + 10);
    Arrays.fill(file, whole.length, file.length, (byte) 0xff);
    assertThat(lastIndexOf(file)).isEqualTo(20);
  }

  @Test
  void recordsOfOneSyncMayBeTornInAnyOrder() throws Exception {
    SumApplier applier = SumApplier.withoutSnapshots();
    List<CompletableFuture<Void>> late = new ArrayList<>();
    try (RatisLog log = open(config, applier)) {
      applier.blockAt(21);
      for (int i = 21; i <= 25; i++) {
        late.add(log.append(SumApplier.entry(i), Origin.CLIENT, null).toCompletableFuture());
      }
      applier.release();
      CompletableFuture.allOf(late.toArray(CompletableFuture[]::new)).get(10, TimeUnit.SECONDS);
    }
    Path open = LogFixture.current(config).resolve("log_inprogress_21");
    byte[] file = Files.readAllBytes(open);
    // The file holds a configuration record, then entries 21..25. Corrupt entry 22: no later entry
    // proves that it was synced, so this counts as a torn write and the log ends at 21.
    file[bounds(file).get(2) + 40] ^= 1;
    Files.write(open, file);
    assertOpensWith(21);
  }

  @Test
  void finishedSegmentMustBeWhole() throws Exception {
    open(config, SumApplier.withoutSnapshots()).close();
    Path finished = LogFixture.current(config).resolve("log_0-20");
    assertThat(finished).exists();
    Files.write(finished, Arrays.copyOf(whole, whole.length - 3));
    assertThatThrownBy(() -> LogFixture.start(config, SumApplier.withoutSnapshots()))
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining("has no valid entry 20");
  }

  @Test
  void missingSegmentIsRejected() throws Exception {
    open(config, SumApplier.withoutSnapshots()).close();
    open(config, SumApplier.withoutSnapshots()).close();
    Files.delete(LogFixture.current(config).resolve("log_21-21"));
    assertThatThrownBy(() -> LogFixture.start(config, SumApplier.withoutSnapshots()))
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining("begins at entry 22 instead of 21");
  }

  @Test
  void gapLeftByAnInterruptedPurgeIsNoDamage() throws Exception {
    open(config, SumApplier.withoutSnapshots()).close();
    // This shutdown takes a snapshot, which covers the segment that is deleted next.
    open(config, new SumApplier()).close();
    Files.delete(LogFixture.current(config).resolve("log_21-21"));
    assertOpensWith(20);
    assertThat(LogFixture.segments(config)).doesNotContain("log_0-20");
  }

  @Test
  void segmentThatWasJustBeingCreatedIsNoDamage() throws Exception {
    open(config, SumApplier.withoutSnapshots()).close();
    Path open = LogFixture.current(config).resolve("log_inprogress_21");
    for (int length = 0; length <= SegmentRecord.FILE_HEADER_BYTES; length++) {
      Files.write(open, Arrays.copyOf(Arrays.copyOf(whole, length), length % 2 * 4096 + length));
      assertThat(SegmentCheck.check(LogFixture.current(config)).last()).isEqualTo(20);
    }
    for (int length : new int[] {0, 3, 8}) {
      Files.deleteIfExists(open);
      Path current = LogFixture.current(config).resolve("log_inprogress_21");
      if (!Files.exists(LogFixture.current(config).resolve("log_0-20"))) {
        break;
      }
      Files.write(current, Arrays.copyOf(whole, length));
      SumApplier applier = SumApplier.withoutSnapshots();
      try (RatisLog log = open(config, applier)) {
        assertThat(log.leading()).isTrue();
        assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(20));
      }
    }
  }
}
