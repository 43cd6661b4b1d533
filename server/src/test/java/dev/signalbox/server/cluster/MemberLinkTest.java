package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.LinkRequest;
import dev.signalbox.api.members.v1.LinkResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.ProposeRequest;
import dev.signalbox.api.members.v1.ProposeResponse;
import dev.signalbox.api.members.v1.RaftMessage;
import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.members.v1.RenewResponse;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.DecisionCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.replica.Forwarder;
import dev.signalbox.server.raft.replica.Timers;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests both ends of the gRPC stream between two servers, over a real connection. */
@Timeout(60)
final class MemberLinkTest {
  private static final byte[] BY_LINK = {1};
  private static final byte[] BY_CALL = {2};
  private static final long NO_TIMEOUT_MS = 60_000;

  /** The proposals that have arrived on the link, to be answered by the test. */
  private final BlockingQueue<CompletableFuture<LinkResponse.Builder>> held =
      new LinkedBlockingQueue<>();

  private final InboundLinks inbound = new InboundLinks(this::handle);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final MemberChannels channels = new MemberChannels(new byte[32], threads);
  private final Server server;
  private final String address;

  MemberLinkTest() throws IOException {
    var service =
        ServerServiceDefinition.builder(MembersGrpc.SERVICE_NAME)
            .addMethod(MembersGrpc.getLinkMethod(), inbound::start)
            .addMethod(
                MembersGrpc.getRaftMethod(),
                ServerCalls.asyncUnaryCall(
                    (request, out) -> {
                      out.onNext(message(BY_CALL));
                      out.onCompleted();
                    }));
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(service.build())
            .build()
            .start();
    address = "127.0.0.1:" + server.getPort();
  }

  private static RaftMessage message(byte[] data) {
    return RaftMessage.newBuilder().setData(ByteString.copyFrom(data)).build();
  }

  private CompletionStage<LinkResponse.Builder> handle(LinkRequest request) {
    if (request.hasPropose()) {
      var response = new CompletableFuture<LinkResponse.Builder>();
      held.add(response);
      return response;
    }
    if (request.hasRenew()) {
      return request.getRenew().getStopping()
          ? new CompletableFuture<>()
          : CompletableFuture.completedStage(
              LinkResponse.newBuilder().setRenew(RenewResponse.getDefaultInstance()));
    }
    if (request.getRaft().getData().isEmpty()) {
      throw new IllegalArgumentException("an empty message");
    }
    return CompletableFuture.completedStage(LinkResponse.newBuilder().setRaft(message(BY_LINK)));
  }

  @BeforeEach
  void openLinks() throws Exception {
    while (!Arrays.equals(channels.call(address, new byte[1]), BY_LINK)) {
      Thread.sleep(5);
    }
    var renew = LinkRequest.newBuilder().setRenew(RenewRequest.getDefaultInstance());
    while (channels.send(address, renew, NO_TIMEOUT_MS).map(CompletableFuture::join).isEmpty()) {
      Thread.sleep(5);
    }
  }

  @AfterEach
  void close() {
    channels.close();
    server.shutdownNow();
    threads.shutdownNow();
  }

  private CompletableFuture<LinkResponse> propose(long timeoutMs) {
    var call = LinkRequest.newBuilder().setPropose(ProposeRequest.getDefaultInstance());
    return channels.send(address, call, timeoutMs).orElseThrow();
  }

  private static LinkResponse.Builder decided(long run) {
    var decision = ByteString.copyFrom(DecisionCodec.encode(new Decision.Existing(new RunId(run))));
    return LinkResponse.newBuilder()
        .setPropose(
            ProposeResponse.newBuilder()
                .addOutcomes(ProposeResponse.Outcome.newBuilder().setDecision(decision)));
  }

  private CompletableFuture<Decision> submitWithoutId() {
    var calls =
        new LeaderCalls("n1", () -> Optional.of(new Member("n2", address)), channels, threads);

    var job = JobSpec.of("job", TaskSpec.of("task", new Action.Command(List.of("true"))));
    return new Forwarder(1, () -> FeatureLevel.L3, calls, Timers.on(threads))
        .propose(List.of(new RunCommand.SubmitRun(Submission.of(job))), Origin.CLIENT)
        .getFirst();
  }

  @Test
  void responsesReachTheirCallersInAnyOrder() throws Exception {
    var first = propose(NO_TIMEOUT_MS);
    var second = propose(NO_TIMEOUT_MS);
    var firstHeld = held.take();
    held.take().complete(decided(2));
    assertThat(second.get().getPropose()).isEqualTo(decided(2).getPropose());
    assertThat(first).isNotDone();
    firstHeld.complete(decided(1));
    assertThat(first.get().getPropose()).isEqualTo(decided(1).getPropose());
  }

  @Test
  void largeMessageIsAnOrdinaryCall() throws Exception {
    assertThat(channels.call(address, new byte[MemberLink.MESSAGE_BYTES_MAX])).isEqualTo(BY_CALL);
  }

  @Test
  void failedCallLeavesTheLinkOpen() throws Exception {
    assertThatThrownBy(() -> channels.call(address, new byte[0]))
        .hasMessageContaining("an empty message");
    assertThat(channels.call(address, new byte[1])).isEqualTo(BY_LINK);
  }

  @Test
  void unansweredCallsTimeOutAndMarkTheMemberAsSilent() {
    assertThatThrownBy(propose(1)::join).hasMessageContaining("DEADLINE_EXCEEDED");
    assertThat(channels.isSilent(new Member("n2", address))).isTrue();
    var unanswered = RenewRequest.newBuilder().setStopping(true).build();
    assertThatThrownBy(() -> channels.renew(address, unanswered, 1))
        .hasMessageContaining("DEADLINE_EXCEEDED");
  }

  @Test
  void retiredLinkAnswersItsCallsInProgressAndThenEnds() throws Exception {
    var response = propose(NO_TIMEOUT_MS);
    var inProgress = held.take();
    channels.use(Optional.empty());
    inProgress.complete(decided(1));
    assertThat(response.get().hasPropose()).isTrue();
    server.shutdown().awaitTermination();
  }

  @Test
  void closingEndsTheStreamsSoThatTheServerCanStop() throws Exception {
    inbound.close();
    server.shutdown().awaitTermination();
    assertThatThrownBy(() -> channels.call(address, new byte[1])).isInstanceOf(IOException.class);
  }

  @Test
  void submissionWithoutAnIdIsNotRepeatedWhenTheLinkBreaks() throws Exception {
    var outcome = submitWithoutId();
    held.take();
    server.shutdownNow();
    assertThatThrownBy(outcome::join)
        .cause()
        .isInstanceOfSatisfying(
            LogException.class,
            e -> assertThat(e.kind()).isEqualTo(LogException.Kind.OUTCOME_UNKNOWN));
  }

  @Test
  void continuationOfAProposalMayWaitForTheLeader() throws Exception {
    var renewed =
        submitWithoutId()
            .thenApply(_ -> channels.renew(address, RenewRequest.getDefaultInstance(), 20_000));
    held.take().complete(decided(1));
    assertThat(renewed.get()).isEqualTo(RenewResponse.getDefaultInstance());
  }
}
