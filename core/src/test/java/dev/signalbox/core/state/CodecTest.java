package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CodecTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private interface Decoder {
    void read(byte[] bytes) throws IOException;
  }

  private static List<Run> runs() {
    List<Run> runs = new ArrayList<>();
    for (long seed = SEED; seed < SEED + 10; seed++) {
      runs.addAll(new RandomHistory(seed).go(100).state.runs().values());
    }
    return runs;
  }

  @Test
  void entriesRoundTrip() {
    for (long seed = SEED; seed < SEED + 20; seed++) {
      for (Entry entry : new RandomHistory(seed).go(50).entries) {
        assertThat(Entry.decode(entry.encode())).isEqualTo(entry);
        assertThat(Entry.timeMs(entry.encode())).isEqualTo(entry.timeMs());
      }
    }
  }

  @Test
  void runsRoundTrip() {
    assertThat(runs()).hasSizeGreaterThan(100);
    for (Run run : runs()) {
      assertThat(RunCodec.decode(RunCodec.encode(run))).isEqualTo(run);
    }
  }

  @Test
  void bodyHashExcludesTheRequestId() {
    var submission = new RandomHistory(3).submission().withOrigin(Origin.NONE);
    long hash = RunCodec.bodyHash(submission);
    assertThat(RunCodec.bodyHash(submission.withRequestId("other"))).isEqualTo(hash);
    int other = submission.priority() == 0 ? 1 : 0;
    assertThat(RunCodec.bodyHash(submission.withPriority(other))).isNotEqualTo(hash);
  }

  @Test
  void rejectsTruncatedEntriesAndTrailingBytes() {
    byte[] bytes = new RandomHistory(1).go(1).entries.getFirst().encode();
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> Entry.decode(cut)).isInstanceOf(MalformedException.class);
    }
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
    assertThatThrownBy(() -> Entry.decode(longer)).isInstanceOf(MalformedException.class);
  }

  @Test
  void malformedEntriesAreRejectedAsSuch() {
    RandomHistory history = new RandomHistory(11).go(100);
    List<byte[]> all = history.entries.stream().map(Entry::encode).toList();
    corrupt(all, Entry::decode);
  }

  @Test
  void malformedRunsAreRejectedAsSuch() {
    List<byte[]> all = runs().stream().map(RunCodec::encode).limit(100).toList();
    corrupt(all, RunCodec::decode);
  }

  @Test
  void malformedStatesAreRejectedAsSuch() {
    List<byte[]> all = new ArrayList<>();
    for (long seed = SEED; seed < SEED + 20; seed++) {
      all.add(StateBytes.of(new RandomHistory(seed).go(30).state));
    }
    corrupt(all, bytes -> StateCodec.read(new ByteArrayInputStream(bytes)));
  }

  /** Corrupts bytes at random, and checks that decoding either succeeds or fails cleanly. */
  private static void corrupt(List<byte[]> all, Decoder decoder) {
    Random random = new Random(Long.getLong("signalbox.seed", 42));
    int rejected = 0;
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = all.get(random.nextInt(all.size())).clone();
      for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      }
      if (random.nextInt(4) == 0) {
        bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 8));
      }
      rejected += rejected(bytes, decoder) ? 1 : 0;
    }
    assertThat(rejected).isGreaterThan(5_000);
  }

  private static boolean rejected(byte[] bytes, Decoder decoder) {
    try {
      decoder.read(bytes);
      return false;
    } catch (MalformedException | EOFException e) {
      return true;
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("bytes " + Arrays.toString(bytes), e);
    }
  }

  @Test
  void corruptCountsDoNotExhaustMemory() {
    byte[] entry = new ByteWriter(16).u8(1).varint(1).varint(1_000_000).toByteArray();
    assertThatThrownBy(() -> Entry.decode(entry)).isInstanceOf(MalformedException.class);
    byte[] negative = new ByteWriter(16).u8(1).varint(1).varint(-1).toByteArray();
    assertThatThrownBy(() -> Entry.decode(negative))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("-1");
  }

  @Test
  void runWithMaximumRetriesRoundTrips() {
    Story story = Story.withSlots(1);
    var id =
        story.submit(
            Story.task("a")
                .withRetry(new dev.signalbox.core.job.RetryPolicy(Bounds.RETRIES_MAX, 0, 1, 0, 0)));
    for (int i = 0; i <= Bounds.RETRIES_MAX; i++) {
      story.attempt(id, 0, dev.signalbox.core.run.AttemptState.FAILED);
    }
    Run run = story.run(id);
    assertThat(run.task(0).attempts()).hasSize(Bounds.RETRIES_MAX + 1);
    assertThat(RunCodec.decode(RunCodec.encode(run))).isEqualTo(run);
  }

  @Test
  void truncatesMessagesAfterManyAttempts() {
    Story story = Story.withSlots(1);
    RetryPolicy retry = new RetryPolicy(Bounds.RETRIES_MAX, 0, 1, 0, 0);
    TaskSpec[] tasks = new TaskSpec[10];
    for (int i = 0; i < tasks.length; i++) {
      tasks[i] = Story.task("t" + i).withRetry(retry);
    }
    RunId id = story.submit(tasks);
    String message = "€".repeat(Bounds.MESSAGE_CHARS_MAX);
    for (int task = 0; task < tasks.length; task++) {
      for (int i = 0; i <= Bounds.RETRIES_MAX; i++) {
        story.assign(id, task);
        story.accept(
            new AttemptCommand.ReportEnded(story.key(id, task), Outcome.failed(message), 0, 0));
      }
    }
    Run run = story.run(id);
    assertThat(run.task(0).attempts().getLast().message()).isEqualTo(message);
    assertThat(run.task(9).attempts().getLast().message()).hasSize(Bounds.BRIEF_CHARS_MAX);
    assertThat(run.task(9).message()).startsWith(message);
    int wholeBytes = 3 * Bounds.MESSAGE_CHARS_MAX * (Bounds.WHOLE_MESSAGES_MAX + tasks.length + 2);
    assertThat(RunCodec.encode(run)).hasSizeLessThan(wholeBytes + run.attemptsTotal() * 400);
  }
}
