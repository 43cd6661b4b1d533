package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.queue.WorkerSlots;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StateCodecTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final int SEEDS = 60;

  /** Describes the derived indexes, which a restored state must rebuild from its runs. */
  private static String indexes(State state) {
    StringBuilder text = new StringBuilder();
    text.append(state.readyQueues().ready()).append(state.liveRuns()).append(state.nextDueMs());
    text.append(StateBudgetTest.accounts(state));
    for (RunQueue queue : state.queues()) {
      text.append('\n').append(queue.name()).append(' ').append(queue.concurrency());
      text.append(' ').append(queue.running()).append(queue.waiting());
    }
    for (WorkerSlots worker : state.workers()) {
      text.append('\n').append(worker.id()).append(worker.free()).append(worker.held());
    }
    return text.append('\n').append(state.indexes().timers()).append(Story.due(state)).toString();
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void restoredStateHasTheSameIndexes() {
    compareIndexes(SEEDS);
  }

  @Test
  void restoredStateHasTheSameIndexesInASample() {
    compareIndexes(8);
  }

  private void compareIndexes(int seeds) {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      RandomHistory history = new RandomHistory(seed);
      for (int i = 0; i < 10; i++) {
        history.go(30);
        State restored = StateBytes.read(StateBytes.of(history.state));
        assertThat(indexes(restored)).as("seed " + seed).isEqualTo(indexes(history.state));
      }
    }
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void bytesOfARestoredStateAreTheSame() {
    compareBytes(SEEDS);
  }

  @Test
  void bytesOfARestoredStateAreTheSameInASample() {
    compareBytes(8);
  }

  private void compareBytes(int seeds) {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      byte[] bytes = StateBytes.of(new RandomHistory(seed).go(200).state);
      assertThat(StateBytes.of(StateBytes.read(bytes))).as("seed " + seed).isEqualTo(bytes);
    }
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void aSnapshotAnywhereAndTheTailGiveTheSameAsTheWholeLog() {
    compareReplays(SEEDS);
  }

  @Test
  void aSnapshotAnywhereAndTheTailGiveTheSameAsTheWholeLogInASample() {
    compareReplays(8);
  }

  private void compareReplays(int seeds) {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      RandomHistory history = new RandomHistory(seed);
      history.go(1 + history.random.nextInt(200));
      State tail = StateBytes.read(StateBytes.of(history.state));
      State whole = new State();
      int before = history.entries.size();
      history.go(150);
      replay(whole, history, 0);
      replay(tail, history, before);
      byte[] expected = StateBytes.of(history.state);
      assertThat(StateBytes.of(whole)).as("whole, seed " + seed).isEqualTo(expected);
      assertThat(StateBytes.of(tail)).as("tail, seed " + seed).isEqualTo(expected);
    }
  }

  /** Encodes and decodes each entry before applying it, as replication does. */
  private static void replay(State state, RandomHistory history, int from) {
    for (int i = from; i < history.entries.size(); i++) {
      Entry read = Entry.decode(history.entries.get(i).encode());
      for (Command command : read.commands()) {
        state.apply(history.indexes.get(i), read.timeMs(), command);
      }
    }
  }

  @Test
  void copyIsUnaffectedByLaterChanges() throws Exception {
    RandomHistory history = new RandomHistory(7).go(100);
    byte[] then = StateBytes.of(history.state);
    StateCodec.Copy copy = StateCodec.copy(history.state);
    history.go(100);
    var out = new java.io.ByteArrayOutputStream();
    copy.write(out);
    assertThat(out.toByteArray()).isEqualTo(then);
  }

  @Test
  void removedDefaultQueueIsNotRestored() {
    State state = new State();
    state.apply(1, 1, new QueueCommand.ConfigureQueue(JobSpec.QUEUE_DEFAULT, 0));
    assertThat(StateBytes.read(StateBytes.of(state)).queues()).isEmpty();
  }

  @Test
  void aLaterVersionIsRejected() {
    byte[] bytes = StateBytes.of(new State());
    bytes[3] = 12;
    assertThatThrownBy(() -> StateBytes.read(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("version 12");
  }
}
