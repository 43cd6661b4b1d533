package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.server.raft.replica.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests which calls first catch up with the leader, and what happens when that fails. */
final class BarrierAdmissionTest {
  private final FakeCalls calls = new FakeCalls();
  private final List<Duration> barriers = new ArrayList<>();
  private Runnable whileWaiting = () -> {};
  private boolean quorum = true;

  BarrierAdmissionTest() {
    calls.dispatcher.readThrough(
        timeout -> {
          barriers.add(timeout);
          whileWaiting.run();
          return CompletableFuture.completedFuture(quorum);
        });
  }

  @Test
  void eachCallCarriesTheResultOfItsOwnBarrier() {
    quorum = false;
    Dispatcher.Call first = calls.admit(SignalboxGrpc.getStatusMethod());
    quorum = true;
    Dispatcher.Call second = calls.admit(SignalboxGrpc.getStatusMethod());

    assertThat(first.stale()).isTrue();
    assertThat(second.stale()).isFalse();
    assertThat(barriers).containsExactly(ReadBarrier.READ_TIMEOUT, ReadBarrier.READ_TIMEOUT);
  }

  @Test
  void changeIsRejectedRatherThanDecidedOnAnOldState() {
    quorum = false;
    assertThatThrownBy(() -> calls.admit(JobServiceGrpc.getPauseMethod()))
        .hasMessageContaining("SB-NODE-503");
    assertThat(barriers).containsExactly(ReadBarrier.WRITE_TIMEOUT);
  }

  @Test
  void backupIsServedWithoutAQuorumUnlessItsTokenMayBeRevoked() {
    quorum = false;
    assertThatThrownBy(() -> calls.admit(MaintenanceGrpc.getBackupMethod()))
        .hasMessageContaining("SB-NODE-503");

    calls.caller = () -> new Caller(Caller.Kind.USER, "owner", Caller.OWNER_TOKEN_ID, Grants.ALL);
    assertThat(calls.admit(MaintenanceGrpc.getBackupMethod()).stale()).isTrue();
  }

  @Test
  void submissionPassesTheBarrierOnlyIfCredentialsAreChecked() {
    calls.admit(SignalboxGrpc.getRunMethod());
    assertThat(barriers).isEmpty();

    calls.secured = true;
    whileWaiting =
        () ->
            calls.caller =
                () -> {
                  throw AuthErrors.unauthenticated("revoked");
                };
    assertThatThrownBy(() -> calls.admit(SignalboxGrpc.getRunMethod()))
        .hasMessageContaining("revoked");
  }

  @Test
  void callsOfServersNeverWaitBecauseTheBarrierNeedsThem() {
    calls.secured = true;
    calls.caller = () -> Caller.SERVER;
    calls.admit(MembersGrpc.getPositionMethod());
    assertThat(barriers).isEmpty();
  }
}
