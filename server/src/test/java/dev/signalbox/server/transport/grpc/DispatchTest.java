package dev.signalbox.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.PositionRequest;
import dev.signalbox.api.members.v1.PositionResponse;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.AuthStatus;
import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.EnforceAuthRequest;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsResponse;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.server.cluster.MemberKey;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.Services;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that every gRPC call passes the dispatcher, which enforces its declared permission. */
final class DispatchTest extends GrpcFixture {
  private final SignalboxGrpc.SignalboxBlockingStub runs = SignalboxGrpc.newBlockingStub(channel);
  private final CountDownLatch handling = new CountDownLatch(1);

  @Override
  protected void registerMore(OperationTable table, Services service) {
    table.blocking(
        MembersGrpc.getPositionMethod(),
        (caller, request) -> PositionResponse.getDefaultInstance());
    table.blocking(
        ArmadaGrpc.getListJobSetsMethod(),
        (caller, request) -> ListArmadaJobSetsResponse.getDefaultInstance());
    table.nonBlocking(
        AuthGrpc.getEnforceMethod(),
        (call, request) ->
            call.offload(
                () -> {
                  handling.countDown();
                  while (!call.client().left()) {
                    Thread.sleep(1);
                  }
                  return AuthStatus.getDefaultInstance();
                }));
    table.raw(
        new JobsGrpc.JobsImplBase() {}.bindService(),
        method -> Operation.of(method.getFullMethodName(), Permission.PERMISSION_UNSPECIFIED));
  }

  private static RunRequest.Builder request(String job) {
    var task = TaskSpec.newBuilder().setName("t").setCommand(Command.newBuilder().addArgv("true"));
    return RunRequest.newBuilder().setSpec(JobSpec.newBuilder().setName(job).addTasks(task));
  }

  @Test
  void aChangeWhoseClientHasLeftEndsWithItsRealOutcome() throws Exception {
    gate.open();
    var response = AuthGrpc.newFutureStub(channel).enforce(EnforceAuthRequest.getDefaultInstance());
    handling.await();
    response.cancel(true);
    assertThat(calls.next()).isEqualTo("signalbox.v1.Auth/Enforce grpc anonymous cluster[] OK");
  }

  @Test
  void aCallHasItsCallerResourceAndOutcome() throws Exception {
    gate.open();
    String token = runs.run(request("etl/load").build()).getToken();
    assertThat(calls.next())
        .isEqualTo("signalbox.v1.Signalbox/Run grpc anonymous job[etl/load] OK");

    var _ =
        runs.runMany(
            RunManyRequest.newBuilder()
                .addRequests(request("a").setName("b"))
                .addRequests(request("c"))
                .build());
    assertThat(calls.next())
        .isEqualTo("signalbox.v1.Signalbox/RunMany grpc anonymous job[b, c] OK");

    var _ = runs.status(GetRequest.newBuilder().setRun(token).build());
    assertThat(calls.next()).isEqualTo("signalbox.v1.Signalbox/Status grpc anonymous run[r1] OK");

    assertThatThrownBy(() -> runs.get(GetRequest.newBuilder().setRun("r9").build()))
        .hasMessageContaining("SB-RUN-404");
    assertThat(calls.next())
        .isEqualTo("signalbox.v1.Signalbox/Get grpc anonymous run[r9] NOT_FOUND");

    assertThatThrownBy(() -> call(SignalboxGrpc.getGetMethod(), new byte[] {-1}))
        .hasMessageContaining("INVALID_ARGUMENT");
    assertThat(calls.next())
        .isEqualTo("signalbox.v1.Signalbox/Get grpc anonymous run[] INVALID_ARGUMENT");
  }

  @Test
  void aStreamThatItsClientLeavesIsCancelled() throws Exception {
    gate.open();
    String token = runs.run(request("j").build()).getToken();
    calls.next();
    engine.begin(FIRST);
    try (var context = Context.current().withCancellation()) {
      var _ =
          context.call(() -> runs.watch(FetchRequest.newBuilder().setToken(token).build()).next());
    }
    assertThat(calls.next())
        .isEqualTo("signalbox.v1.Signalbox/Watch grpc anonymous run[r1] CANCELLED");
  }

  @Test
  void healthChecksAreSeen() throws Exception {
    health(channel, "");
    assertThat(calls.next()).isEqualTo("grpc.health.v1.Health/Check grpc anonymous cluster[] OK");
  }

  @Test
  void serverCallsNeedTheKeyAndPassDuringStartup() throws Exception {
    var members = MembersGrpc.newBlockingStub(channel);
    assertThatThrownBy(() -> members.position(PositionRequest.getDefaultInstance()))
        .hasMessageContaining("SB-CLUSTER-403");
    assertThat(calls.next())
        .endsWith("Members/Position grpc anonymous cluster[] PERMISSION_DENIED");

    Metadata key = new Metadata();
    key.put(MemberKey.HEADER, "right");
    var _ =
        members
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(key))
            .position(PositionRequest.getDefaultInstance());
    assertThat(calls.next()).endsWith("Members/Position grpc server cluster[] OK");
  }

  @Test
  void aMethodWithoutAPermissionIsRejected() {
    gate.open();
    assertThatThrownBy(() -> call(JobsGrpc.getGetJobStatusMethod(), new byte[0]))
        .hasMessageContaining("SB-INTERNAL-500");
  }

  @Test
  void anArmadaCallWaitsForTheServersStartInsteadOfBeingRejected() throws Exception {
    var held =
        ArmadaGrpc.newFutureStub(channel)
            .listJobSets(ListArmadaJobSetsRequest.getDefaultInstance());
    // This call uses the same connection, so its rejection shows that the earlier Armada call has
    // reached the server too.
    assertThatThrownBy(() -> runs.run(request("j").build())).hasMessageContaining("SB-NODE-503");
    assertThat(calls.next()).endsWith("Signalbox/Run grpc anonymous job[] UNAVAILABLE");
    assertThat(held.isDone()).isFalse();

    gate.open();

    assertThat(held.get(20, TimeUnit.SECONDS))
        .isEqualTo(ListArmadaJobSetsResponse.getDefaultInstance());
    assertThat(calls.next())
        .isEqualTo("signalbox.v1.Armada/ListJobSets grpc anonymous cluster[] OK");
  }
}
