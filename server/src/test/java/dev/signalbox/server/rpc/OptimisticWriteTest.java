package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.server.service.FakeReplica;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests writes on a follower whose auth settings are stale until it catches up. */
final class OptimisticWriteTest {
  private static final Command SET =
      new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "x", "1", "");

  private final FakeCalls calls = new FakeCalls();
  private final FakeReplica leader = new FakeReplica();
  private final AtomicInteger barriers = new AtomicInteger();
  private final AtomicInteger accepted = new AtomicInteger();
  private volatile Supplier<Caller> current = calls.caller;
  private volatile Runnable afterAccepted = () -> {};
  private volatile boolean quorum = true;

  OptimisticWriteTest() {
    calls.secured = true;
    calls.dispatcher.admitOptimistically(() -> OptionalLong.of(0));
    calls.dispatcher.readThrough(
        _ -> {
          barriers.incrementAndGet();
          calls.caller = quorum ? current : calls.caller;
          return CompletableFuture.completedFuture(quorum);
        });
  }

  private static Supplier<Caller> editorOf(String namespace) {
    return () ->
        new Caller(Caller.Kind.USER, "ann", "0123456789", Grants.of(Role.EDITOR, namespace));
  }

  private void changeSettings(Supplier<Caller> caller) {
    leader.apply(
        new ChangeSettings(List.of(), List.of(new NodeIdentity("n1", true, "key", 1, false))));
    current = caller;
  }

  private CompletionStage<Decision> work(
      CallContext call, String request, OptimisticWrite.Guard guard) {
    call.caller().require(Role.EDITOR, request);
    return guard
        .propose(leader, SET)
        .thenApply(
            decision -> {
              if (decision instanceof Decision.Rejected rejected) {
                throw ApiErrors.rejected(rejected);
              }
              accepted.incrementAndGet();
              afterAccepted.run();
              return decision;
            });
  }

  private void write() {
    OperationTable table = new OperationTable();
    table.optimistic(VariableServiceGrpc.getSetMethod(), (_, _, _) -> new CompletableFuture<>());
    Dispatcher.Call call =
        calls.dispatcher.begin(
            table.entries().getFirst().operation().get(), FakeCalls.arrival(calls.peer, Map.of()));
    call.admit(true);
    call.received(SetValueRequest.getDefaultInstance());
    CallContext context = call.context(new Presence(), Sizing.PROTOBUF, Runnable::run);
    OptimisticWrite.handle(this::work, context, "default").toCompletableFuture().join();
  }

  @Test
  void currentSettingsNeedNoBarrier() {
    write();

    assertThat(accepted).hasValue(1);
    assertThat(barriers).hasValue(0);
  }

  @Test
  void revokedTokenChangesNothing() {
    changeSettings(
        () -> {
          throw AuthErrors.unauthenticated("revoked");
        });

    assertThatThrownBy(this::write).hasMessageContaining("revoked");
    assertThat(leader.state().values().all()).isEmpty();
  }

  @Test
  void withdrawnRoleChangesNothing() {
    changeSettings(editorOf("other"));

    assertThatThrownBy(this::write).hasMessageContaining("SB-AUTH-403");
    assertThat(leader.state().values().all()).isEmpty();
  }

  @Test
  void unrelatedChangeOnlyCostsTheBarrier() {
    changeSettings(calls.caller);

    write();

    assertThat(accepted).hasValue(1);
    assertThat(barriers).hasValue(1);
  }

  @Test
  void newRoleCountsAtOnce() {
    calls.caller = editorOf("other");
    changeSettings(editorOf("default"));

    write();

    assertThat(accepted).hasValue(1);
  }

  @Test
  void newTokenCountsAtOnce() {
    changeSettings(calls.caller);
    calls.caller =
        () -> {
          throw AuthErrors.unauthenticated("unknown");
        };

    write();

    assertThat(accepted).hasValue(1);
  }

  @Test
  void writeThatFailsAfterItsEffectIsNotRepeated() {
    afterAccepted =
        () -> {
          throw ApiErrors.outcomeUnknown();
        };

    assertThatThrownBy(this::write).hasMessageContaining("may have succeeded");
    assertThat(accepted).hasValue(1);
  }

  @Test
  void staleSettingsAreNotTrustedWithoutAQuorum() {
    changeSettings(calls.caller);
    quorum = false;

    assertThatThrownBy(this::write).hasMessageContaining("SB-NODE-503");
    assertThat(accepted).hasValue(0);
  }
}
