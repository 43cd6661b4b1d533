package dev.signalbox.server.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.AdmitRequest;
import dev.signalbox.api.members.v1.AdmitResponse;
import dev.signalbox.api.members.v1.DescribeRequest;
import dev.signalbox.api.members.v1.FindRequest;
import dev.signalbox.api.members.v1.FindResponse;
import dev.signalbox.api.members.v1.Identity;
import dev.signalbox.api.members.v1.InputRequest;
import dev.signalbox.api.members.v1.InputResponse;
import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.JoinResponse;
import dev.signalbox.api.members.v1.KeepOutputRequest;
import dev.signalbox.api.members.v1.KeepOutputResponse;
import dev.signalbox.api.members.v1.ListRequest;
import dev.signalbox.api.members.v1.ListResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.PositionRequest;
import dev.signalbox.api.members.v1.PositionResponse;
import dev.signalbox.api.members.v1.ProposeRequest;
import dev.signalbox.api.members.v1.ProposeResponse;
import dev.signalbox.api.members.v1.RaftMessage;
import dev.signalbox.api.members.v1.RaiseLevelRequest;
import dev.signalbox.api.members.v1.RaiseLevelResponse;
import dev.signalbox.api.members.v1.ReadOutputRequest;
import dev.signalbox.api.members.v1.ReadOutputResponse;
import dev.signalbox.api.members.v1.RemoveRequest;
import dev.signalbox.api.members.v1.RemoveResponse;
import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.members.v1.RenewResponse;
import dev.signalbox.api.members.v1.StateHashesRequest;
import dev.signalbox.api.members.v1.StateHashesResponse;
import dev.signalbox.api.members.v1.TransferLeaderResponse;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.state.DecisionCodec;
import dev.signalbox.core.state.Entry;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.log.LogException;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Answers other members. Every call may wait for a disk, so none runs on an event loop. */
public final class MembersCalls extends MembersGrpc.MembersImplBase {
  private final Cluster cluster;
  private final ClusterOutput outputs;
  private final StateCheck states;
  private final byte[] clusterKey;
  private final Executor blocking;

  public MembersCalls(
      Cluster cluster,
      ClusterOutput outputs,
      StateCheck states,
      byte[] clusterKey,
      Executor blocking) {
    this.cluster = cluster;
    this.outputs = outputs;
    this.states = states;
    this.clusterKey = clusterKey.clone();
    this.blocking = blocking;
  }

  /** With a look at every call whether a member makes it. */
  public ServerServiceDefinition guarded() {
    return guarded(bindService());
  }

  /** The same for another service that is for members only. */
  public ServerServiceDefinition guarded(ServerServiceDefinition service) {
    return ServerInterceptors.intercept(
        service,
        new KeyCheck(
            MembersGrpc.getJoinMethod(), () -> new MemberKey(clusterKey), cluster::deniedTo));
  }

  private <T> void answer(StreamObserver<T> observer, Callable<T> call) {
    blocking.execute(
        () -> {
          try {
            observer.onNext(call.call());
            observer.onCompleted();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            observer.onError(Status.UNAVAILABLE.asRuntimeException());
          } catch (Exception e) {
            observer.onError(
                Status.UNAVAILABLE.withDescription(String.valueOf(e)).asRuntimeException());
          }
        });
  }

  @Override
  public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
    if (cluster.upgrades().rejects(request.getBuild(), observer)) {
      return;
    }
    answer(
        observer,
        () ->
            JoinResponse.newBuilder()
                .setKey(ByteString.copyFrom(clusterKey))
                .setFirstFeatureLevel(cluster.firstLevel().number())
                .build());
  }

  @Override
  public void admit(AdmitRequest request, StreamObserver<AdmitResponse> observer) {
    if (cluster.upgrades().rejects(request.getBuild(), observer)) {
      return;
    }
    answer(
        observer,
        () -> {
          cluster.membership().admit(request.getId(), request.getAddress());
          return AdmitResponse.getDefaultInstance();
        });
  }

  @Override
  public void remove(RemoveRequest request, StreamObserver<RemoveResponse> observer) {
    answer(
        observer,
        () ->
            RemoveResponse.newBuilder()
                .setRefusal(cluster.membership().removeHere(request.getId()).orElse(""))
                .build());
  }

  @Override
  public void raiseLevel(RaiseLevelRequest request, StreamObserver<RaiseLevelResponse> observer) {
    answer(
        observer,
        () ->
            RaiseLevelResponse.newBuilder()
                .setRefusal(cluster.upgrades().finalizeHere().orElse(""))
                .build());
  }

  @Override
  public void transferLeader(
      TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> observer) {
    answer(
        observer,
        () ->
            TransferLeaderResponse.newBuilder()
                .setRefusal(cluster.handOver().transfer(request.getId()).orElse(""))
                .build());
  }

  @Override
  public void identify(Identity request, StreamObserver<Identity> observer) {
    answer(observer, () -> cluster.membership().identify(request));
  }

  @Override
  public void raft(RaftMessage request, StreamObserver<RaftMessage> observer) {
    answer(
        observer,
        () -> {
          byte[] answer = cluster.group().receive(request.getData().toByteArray());
          return RaftMessage.newBuilder().setData(UnsafeByteOperations.unsafeWrap(answer)).build();
        });
  }

  @Override
  public void propose(ProposeRequest request, StreamObserver<ProposeResponse> observer) {
    answer(
        observer,
        () -> {
          List<Command> commands = Entry.decode(request.getCommands().toByteArray()).commands();
          Origin origin = request.getInternal() ? Origin.INTERNAL : Origin.CLIENT;
          ProposeResponse.Builder response = ProposeResponse.newBuilder();
          cluster.decide(commands, origin).stream()
              .map(MembersCalls::outcome)
              .forEach(response::addOutcomes);
          return response.build();
        });
  }

  private static ProposeResponse.Outcome outcome(CompletableFuture<Decision> decided) {
    ProposeResponse.Outcome.Builder outcome = ProposeResponse.Outcome.newBuilder();
    try {
      byte[] decision = DecisionCodec.encode(decided.join());
      return outcome.setDecision(UnsafeByteOperations.unsafeWrap(decision)).build();
    } catch (CompletionException e) {
      LogException failure = LogException.of(e);
      return outcome
          .setFailure(
              ProposeResponse.Failure.newBuilder()
                  .setKind(failure.kind().name())
                  .setMessage(String.valueOf(failure.getMessage())))
          .build();
    }
  }

  @Override
  public void position(PositionRequest request, StreamObserver<PositionResponse> observer) {
    answer(observer, () -> PositionResponse.newBuilder().setIndex(cluster.position()).build());
  }

  @Override
  public void stateHashes(
      StateHashesRequest request, StreamObserver<StateHashesResponse> observer) {
    answer(
        observer,
        () -> StateHashesResponse.newBuilder().addAllHashes(states.hashes(request)).build());
  }

  @Override
  public void describe(DescribeRequest request, StreamObserver<ClusterInfo> observer) {
    answer(observer, cluster::described);
  }

  @Override
  public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
    answer(observer, () -> cluster.renew(request));
  }

  @Override
  public void readOutput(ReadOutputRequest request, StreamObserver<ReadOutputResponse> observer) {
    answer(observer, () -> outputs.read(request));
  }

  @Override
  public void keepOutput(KeepOutputRequest request, StreamObserver<KeepOutputResponse> observer) {
    answer(observer, () -> KeepOutputResponse.newBuilder().setMore(!outputs.keep(request)).build());
  }

  @Override
  public void input(InputRequest request, StreamObserver<InputResponse> observer) {
    answer(observer, () -> cluster.input(request));
  }

  @Override
  public void find(FindRequest request, StreamObserver<FindResponse> observer) {
    answer(observer, () -> cluster.histories().answer(request));
  }

  @Override
  public void list(ListRequest request, StreamObserver<ListResponse> observer) {
    answer(observer, () -> cluster.histories().answer(request));
  }
}
