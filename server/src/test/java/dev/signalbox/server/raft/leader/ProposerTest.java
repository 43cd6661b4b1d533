package dev.signalbox.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.replica.StateApplierTest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ProposerTest {
  private static final Command SMALL = new ClusterCommand.PassTime();

  private final AtomicLong nowNs = new AtomicLong();
  private final FakeLog log = new FakeLog();
  private final Proposer proposer =
      new Proposer(
          log,
          new LeaderClock(() -> Instant.EPOCH.plusNanos(nowNs.get()), nowNs::get),
          new Proposer.Limits(2, 1 << 26),
          Optional::empty);

  @Test
  void appendThatThrowsDoesNotBlockLaterEntries() {
    log.broken = true;
    for (int i = 0; i < 3; i++) {
      CompletionStage<Decision> outcome = proposer.propose(SMALL, Origin.CLIENT);
      assertThat(outcome.toCompletableFuture()).isCompletedExceptionally();
    }
    log.broken = false;
    proposer.propose(SMALL, Origin.CLIENT);
    assertThat(log.entries).hasSize(1);
  }

  @Test
  void oversizedCommandIsRejectedImmediately() {
    Command large = new QueueCommand.ConfigureQueue("q".repeat(Proposer.ENTRY_BYTES_MAX), 1);
    assertThatThrownBy(() -> proposer.propose(large, Origin.INTERNAL))
        .isInstanceOf(IllegalArgumentException.class);
    proposer.propose(SMALL, Origin.INTERNAL);
    assertThat(log.entries).hasSize(1);
  }

  @Test
  void waitingCommandsAreBatchedWithinTheEntrySizeLimit() {
    Command third = new QueueCommand.ConfigureQueue("q".repeat(Proposer.ENTRY_BYTES_MAX / 3), 1);
    for (int i = 0; i < 9; i++) {
      proposer.propose(third, i % 2 == 0 ? Origin.INTERNAL : Origin.CLIENT);
    }
    while (!log.underWay.isEmpty()) {
      log.underWay.removeFirst().complete(null);
    }
    assertThat(log.entries).hasSizeLessThan(9).allMatch(bytes -> bytes <= Log.ENTRY_BYTES_MAX);
  }

  @Test
  void clusterPipelinesASecondEntryOnlyForManyCommands() {
    log.group = new StateApplierTest.ThreeMembers();
    for (int i = 0; i < 10; i++) {
      proposer.propose(SMALL, Origin.CLIENT);
    }
    assertThat(log.entries).hasSize(1);
    log.underWay.removeFirst().complete(null);
    assertThat(log.entries).hasSize(2);
    var _ = proposer.propose(Collections.nCopies(100, SMALL), Origin.CLIENT);
    assertThat(log.entries).hasSize(3);
  }

  @Test
  void clusterPipelinesEntriesAfterASlowOne() {
    log.group = new StateApplierTest.ThreeMembers();
    proposer.propose(SMALL, Origin.CLIENT);
    nowNs.addAndGet(2_000_000_000);
    log.underWay.removeFirst().complete(null);
    proposer.propose(SMALL, Origin.CLIENT);
    proposer.propose(SMALL, Origin.CLIENT);
    assertThat(log.underWay).hasSize(2);
  }

  /** Accepts entries but never applies them. */
  private static final class FakeLog implements Log {
    private final List<Integer> entries = new ArrayList<>();
    private final List<CompletableFuture<Void>> underWay = new ArrayList<>();
    private boolean broken;
    private Group group = Group.ALONE;

    @Override
    public Group group() {
      return group;
    }

    @Override
    public CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local) {
      if (broken) {
        throw new IllegalStateException("broken");
      }
      entries.add(entry.length);
      underWay.add(new CompletableFuture<>());
      return underWay.getLast();
    }

    @Override
    public boolean leading() {
      return true;
    }

    @Override
    public long appliedIndex() {
      return 0;
    }

    @Override
    public Optional<String> rejection() {
      return Optional.empty();
    }

    @Override
    public void close() {}
  }
}
