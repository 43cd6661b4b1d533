package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.ProposeRequest;
import dev.signalbox.api.members.v1.ProposeResponse;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.DecisionCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.replica.Forwarder;
import dev.signalbox.server.raft.replica.Timers;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Forwards commands to a remote leader whose first response is lost. */
@Timeout(30)
class LeaderCallsTest {
  private static final Submission SUBMISSION =
      Submission.of(JobSpec.of("job", TaskSpec.of("task", new Action.Command(List.of("true")))));
  private static final Decision DECISION = new Decision.Existing(new RunId(7));

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final MemberChannels channels = new MemberChannels(new byte[32], threads);
  private final List<Command> arrived = new CopyOnWriteArrayList<>();
  private final Server other;

  /** The results of successive leader lookups. Once empty, lookups return the other server. */
  private final Queue<Optional<Member>> known = new ArrayDeque<>();

  LeaderCallsTest() throws IOException {
    other =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Leading())
            .build()
            .start();
  }

  @AfterEach
  void close() {
    channels.close();
    other.shutdownNow();
    threads.close();
  }

  private final class Leading extends MembersGrpc.MembersImplBase {
    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeResponse> observer) {
      arrived.addAll(Entry.decode(request.getCommands().toByteArray()).commands());
      if (arrived.size() == 1) {
        observer.onError(Status.UNAVAILABLE.asRuntimeException());
        return;
      }
      var decision = UnsafeByteOperations.unsafeWrap(DecisionCodec.encode(DECISION));
      observer.onNext(
          ProposeResponse.newBuilder()
              .addOutcomes(ProposeResponse.Outcome.newBuilder().setDecision(decision))
              .build());
      observer.onCompleted();
    }
  }

  private Optional<Member> leader() {
    Optional<Member> next = known.poll();
    return next == null ? Optional.of(new Member("n2", "127.0.0.1:" + other.getPort())) : next;
  }

  private CompletableFuture<Decision> submit(String requestId) {
    LeaderCalls calls = new LeaderCalls("n1", this::leader, channels, threads);

    Command command = new RunCommand.SubmitRun(SUBMISSION.withRequestId(requestId));
    var forwarder = new Forwarder(1, () -> FeatureLevel.L3, calls, Timers.on(threads));
    return forwarder.propose(List.of(command), Origin.CLIENT).getFirst();
  }

  @Test
  void commandWithAnIdIsResentUntilAnswered() {
    assertThat(submit("mine").join()).isEqualTo(DECISION);
    assertThat(arrived).hasSize(2);
  }

  @Test
  void commandWithoutAnIdIsSentOnlyOnce() {
    assertThatThrownBy(submit("")::join)
        .cause()
        .isInstanceOfSatisfying(
            LogException.class,
            e -> assertThat(e.kind()).isEqualTo(LogException.Kind.OUTCOME_UNKNOWN));
    assertThat(arrived).hasSize(1);
  }

  @Test
  void submissionWithoutAnIdWaitsForTheNextLeaderIfItWasNeverSent() throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Member dead = new Member("n3", "127.0.0.1:" + notListening.getLocalPort());
      known.addAll(Collections.nCopies(3, Optional.of(dead)));
      arrived.add(
          new ClusterCommand
              .PassTime()); // A dummy first command, as the fake leader drops only its first
      // response.
      assertThat(submit("").join()).isEqualTo(DECISION);
      assertThat(arrived).hasSize(2);
    }
  }

  @Test
  void commandWaitsWhileThereIsNoLeader() {
    known.addAll(List.of(Optional.empty(), Optional.empty()));
    assertThat(submit("mine").join()).isEqualTo(DECISION);
    assertThat(known).isEmpty();
  }
}
