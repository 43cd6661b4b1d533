package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReadRoundsTest {
  private static final long TIMEOUT_MS = ReadBarrier.READ_TIMEOUT.toMillis();

  private final StateApplierTest.ThreeMembers group = new StateApplierTest.ThreeMembers();
  private final ManualTimers timers = new ManualTimers();
  private final AppliedIndex applied = new AppliedIndex();
  private final List<CompletableFuture<Long>> requests = new ArrayList<>();
  private boolean onlyServer;
  private final ReadRounds barrier =
      new ReadRounds(
          group,
          () -> onlyServer,
          () -> {
            requests.add(new CompletableFuture<>());
            return requests.getLast();
          },
          applied,
          timers);

  private CompletableFuture<Boolean> read() {
    return barrier.pass(ReadBarrier.READ_TIMEOUT);
  }

  private void answer(int request, long index) {
    requests.get(request).complete(index);
    timers.advance(0);
  }

  @Test
  void readsThatArriveDuringARequestShareTheNextOne() {
    CompletableFuture<Boolean> first = read();
    List<CompletableFuture<Boolean>> later = List.of(read(), read(), read());
    answer(0, 0);
    assertThat(first).isCompletedWithValue(true);
    assertThat(later).noneMatch(CompletableFuture::isDone);
    answer(1, 0);
    assertThat(later).allMatch(passed -> passed.getNow(false));
    assertThat(requests).hasSize(2);
  }

  @Test
  void readWaitsUntilTheIndexIsApplied() {
    CompletableFuture<Boolean> passed = read();
    answer(0, 7);
    applied.advance(6);
    timers.advance(100);
    assertThat(passed).isNotDone();
    applied.advance(7);
    timers.advance(0);
    assertThat(passed).isCompletedWithValue(true);
  }

  @Test
  void newLeaderIsAskedWhileTheOldOneIsSilent() {
    CompletableFuture<Boolean> passed = read();
    timers.advance(500);
    assertThat(requests).hasSize(1);
    group.leader = "n2";
    timers.advance(100);
    answer(1, 0);
    assertThat(passed).isCompletedWithValue(true);
  }

  @Test
  void failedRequestIsRepeated() {
    CompletableFuture<Boolean> passed = read();
    requests.getFirst().completeExceptionally(new IllegalStateException("not the leader"));
    timers.advance(100);
    answer(1, 0);
    assertThat(passed).isCompletedWithValue(true);
  }

  @Test
  void eachReadGetsItsWholeTimeout() {
    CompletableFuture<Boolean> first = read();
    var _ = read();
    timers.advance(TIMEOUT_MS - 100);
    CompletableFuture<Boolean> last = read();
    timers.advance(200);
    assertThat(first).isCompletedWithValue(false);
    assertThat(last).isNotDone();
  }

  @Test
  void serverThatIsCutOffFailsAtOnceUntilItHasALeaderAgain() {
    group.leader = "";
    timers.advance(6_000);
    assertThat(read()).isCompletedWithValue(false);
    assertThat(barrier.cutOff()).isTrue();

    group.leader = "n2";
    CompletableFuture<Boolean> passed = read();
    answer(0, 0);
    assertThat(passed).isCompletedWithValue(true);
    assertThat(barrier.cutOff()).isFalse();
  }

  @Test
  void changeWaitsForAnElectionHoweverLongTheLeaderHasBeenGone() {
    group.leader = "";
    timers.advance(60_000);
    CompletableFuture<Boolean> passed = barrier.pass(ReadBarrier.WRITE_TIMEOUT);
    timers.advance(5_000);
    answer(0, 0);
    assertThat(passed).isCompletedWithValue(true);
  }

  @Test
  void singleServerNeedsNoReadIndexRequest() {
    onlyServer = true;
    assertThat(read()).isCompletedWithValue(true);
    assertThat(requests).isEmpty();
  }
}
