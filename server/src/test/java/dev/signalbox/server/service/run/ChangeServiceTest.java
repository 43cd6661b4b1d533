package dev.signalbox.server.service.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Changes;
import dev.signalbox.api.v1.WatchChangesRequest;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.replica.StateChange;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.FakeReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChangeServiceTest {
  private final FakeReplica replica = new FakeReplica();
  private final Presence client = new Presence();

  private void append(long index, RunState state, long... runs) {
    replica
        .changes()
        .append(
            index,
            LongStream.of(runs)
                .<StateChange>mapToObj(
                    run -> new StateChange.OfRun(index, "etl", new RunId(run), state))
                .toList());
  }

  /** Collects a stream's messages. The action runs after each, and must eventually disconnect. */
  private List<Changes> watch(long after, Consumer<Changes> action) throws Exception {
    List<Changes> sent = new ArrayList<>();
    new ChangeService(replica)
        .watch(
            new CallContext(Caller.ANONYMOUS, client, Sizing.PROTOBUF, Runnable::run),
            WatchChangesRequest.newBuilder().setAfter(after).build(),
            new Handler.Sink<>() {
              @Override
              public boolean put(Changes changes) {
                sent.add(changes);
                action.accept(changes);
                return true;
              }

              @Override
              public void awaitReady() {}
            });
    return sent;
  }

  private Changes first(long after) throws Exception {
    return watch(after, _ -> client.leave()).getFirst();
  }

  @Test
  void aRunIsListedOnceWithItsLatestState() throws Exception {
    append(2, RunState.QUEUED, 1, 2);
    append(3, RunState.RUNNING, 1);

    assertThat(first(1).getRunsList())
        .extracting(run -> run.getId() + " " + run.getState())
        .containsExactly("r1 RUNNING", "r2 QUEUED");
    assertThat(replica.changes().hasReaders()).isFalse();
  }

  @Test
  void aMessageSaysWhenItOmitsRuns() throws Exception {
    append(2, RunState.QUEUED, LongStream.rangeClosed(1, ChangeService.RUNS_MAX + 1).toArray());

    Changes changes = first(1);

    assertThat(changes.getRunsCount()).isEqualTo(ChangeService.RUNS_MAX);
    assertThat(changes.getMoreRuns()).isTrue();
  }

  @Test
  void anIndexBeforeTheSnapshotResetsTheClient() throws Exception {
    replica.changes().skipTo(9);

    assertThat(first(3)).returns(true, Changes::getReset).returns(9L, Changes::getIndex);
  }

  @Test
  void anIndexThatTheClusterNeverReachedResetsTheClient() throws Exception {
    append(2, RunState.QUEUED, 1);

    assertThat(first(50)).returns(true, Changes::getReset).returns(2L, Changes::getIndex);
  }

  @Test
  void aServerThatIsBehindSendsOnlyChangesAfterTheClientsIndex() throws Exception {
    append(2, RunState.QUEUED, 1);
    replica.stale = true;

    List<Changes> sent =
        watch(
            5,
            changes -> {
              if (changes.getRunsCount() > 0) {
                client.leave();
              }
              append(5, RunState.RUNNING, 1);
              append(6, RunState.QUEUED, 2);
            });

    assertThat(sent).extracting(Changes::getIndex).containsExactly(5L, 6L);
    assertThat(sent).noneMatch(Changes::getReset).allMatch(Changes::getStale);
    assertThat(sent.getLast().getRunsList())
        .extracting(Changes.RunChange::getId)
        .containsExactly("r2");
  }
}
