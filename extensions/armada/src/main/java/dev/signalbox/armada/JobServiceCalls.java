package dev.signalbox.armada;

import com.google.protobuf.Empty;
import dev.signalbox.api.jobservice.HealthCheckResponse;
import dev.signalbox.api.jobservice.HealthCheckResponse.ServingStatus;
import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.jobservice.JobServiceRequest;
import dev.signalbox.api.jobservice.JobServiceResponse;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Implements Armada's old Job Service. Its clients fail their task on any RPC error, so every
 * problem except denied access is reported as a job state.
 */
final class JobServiceCalls extends JobServiceGrpc.JobServiceImplBase {
  private final JobSets sets;
  private final ArmadaCaller caller;

  JobServiceCalls(JobSets sets, ArmadaCaller caller) {
    this.caller = caller;
    this.sets = sets;
  }

  @Override
  public void health(Empty request, StreamObserver<HealthCheckResponse> observer) {
    answer(observer, HealthCheckResponse.newBuilder().setStatus(ServingStatus.SERVING).build());
  }

  @Override
  public void getJobStatus(JobServiceRequest request, StreamObserver<JobServiceResponse> observer) {
    if (!caller.allowedIn(request.getQueue())) {
      observer.onError(caller.denied(request.getQueue()).asRuntimeException());
      return;
    }
    JobSet.Key key = new JobSet.Key(request.getQueue(), request.getJobSetId());
    JobId id = JobId.of(request.getJobId());
    sets.answered().increment();
    sets.loaded()
        .thenCompose(
            loaded ->
                sets.ask(key)
                    .map(set -> status(set, id))
                    .orElseGet(
                        () ->
                            CompletableFuture.completedFuture(
                                response(State.CONNECTION_ERR, sets.noRoom()))))
        .exceptionally(failure -> response(State.CONNECTION_ERR, String.valueOf(failure)))
        .thenAccept(response -> answer(observer, response));
  }

  /** Returns a terminal state immediately. Otherwise first waits for past events to be read. */
  private CompletableFuture<JobServiceResponse> status(JobSet set, JobId id) {
    return set.job(id)
        .filter(Job::ended)
        .map(job -> CompletableFuture.completedFuture(response(job.coarse(), job.reason())))
        .orElseGet(() -> sets.read(set).thenApply(read -> known(set, id)));
  }

  /** Answers from the cache. A broken stream is reported as an error only for an unknown job. */
  private static JobServiceResponse known(JobSet set, JobId id) {
    Optional<Subscription.Stale> stale = set.subscription().stale();
    Optional<Job> known = set.job(id);
    if (known.isEmpty()) {
      return stale.isPresent()
          ? response(State.CONNECTION_ERR, stale.get().why())
          : response(State.JOB_ID_NOT_FOUND, "");
    }
    Job job = known.get();
    String age =
        stale
            .map(old -> "as of " + Instant.ofEpochMilli(old.asOfMs()) + ": " + old.why())
            .orElse("");
    return response(job.coarse(), job.ended() ? job.reason() : age);
  }

  private static JobServiceResponse response(State state, String error) {
    return JobServiceResponse.newBuilder().setState(state).setError(error).build();
  }

  private static <T> void answer(StreamObserver<T> observer, T answer) {
    observer.onNext(answer);
    observer.onCompleted();
  }
}
