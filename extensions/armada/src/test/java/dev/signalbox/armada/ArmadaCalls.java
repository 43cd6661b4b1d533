package dev.signalbox.armada;

import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ArmadaJobsResponse;
import dev.signalbox.api.v1.ForgetArmadaJobSetRequest;
import dev.signalbox.api.v1.ForgetArmadaJobSetResponse;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Callable;

/** Serves the bulk job queries over gRPC, as the real server does. */
final class ArmadaCalls extends ArmadaGrpc.ArmadaImplBase {
  private final ArmadaJobs jobs;

  ArmadaCalls(ArmadaJobs jobs) {
    this.jobs = jobs;
  }

  @Override
  public void getJobs(ArmadaJobsRequest request, StreamObserver<ArmadaJobsResponse> observer) {
    answer(observer, () -> jobs.getJobs(request));
  }

  @Override
  public void listJobSets(
      ListArmadaJobSetsRequest request, StreamObserver<ListArmadaJobSetsResponse> observer) {
    int size = request.getPageSize() == 0 ? Integer.MAX_VALUE : request.getPageSize();
    answer(observer, () -> jobs.listJobSets(_ -> true, request.getPageToken(), size));
  }

  @Override
  public void forgetJobSet(
      ForgetArmadaJobSetRequest request, StreamObserver<ForgetArmadaJobSetResponse> observer) {
    answer(observer, () -> jobs.forgetJobSet(request));
  }

  private static <T> void answer(StreamObserver<T> observer, Callable<T> call) {
    Thread.startVirtualThread(
        () -> {
          try {
            observer.onNext(call.call());
            observer.onCompleted();
          } catch (IllegalArgumentException e) {
            observer.onError(
                Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
          } catch (Exception e) {
            observer.onError(Status.fromThrowable(e).asRuntimeException());
          }
        });
  }
}
