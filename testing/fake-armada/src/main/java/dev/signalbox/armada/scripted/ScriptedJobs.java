package dev.signalbox.armada.scripted;

import dev.signalbox.api.armada.CancellationResult;
import dev.signalbox.api.armada.JobCancelRequest;
import dev.signalbox.api.armada.JobDetails;
import dev.signalbox.api.armada.JobDetailsRequest;
import dev.signalbox.api.armada.JobDetailsResponse;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobStatusResponse;
import dev.signalbox.api.armada.JobSubmitRequest;
import dev.signalbox.api.armada.JobSubmitRequestItem;
import dev.signalbox.api.armada.JobSubmitResponse;
import dev.signalbox.api.armada.JobSubmitResponseItem;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.armada.SubmitGrpc;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The fake Armada's jobs. A submitted job waits for the test to change its state. */
public final class ScriptedJobs {
  /** The job id prefix, which includes the time so that ids differ between instances. */
  private final String firstIds = "01hqz3v5%014d".formatted(System.currentTimeMillis());

  private final ScriptedArmada armada;
  private final Map<String, JobDetails> jobs = new ConcurrentHashMap<>();
  private final AtomicInteger questions = new AtomicInteger();
  private final AtomicInteger next = new AtomicInteger();
  private volatile Consumer<Submitted> onSubmit = job -> {};

  public record Submitted(String queue, String set, String id, String namespace) {}

  ScriptedJobs(ScriptedArmada armada) {
    this.armada = armada;
  }

  List<BindableService> services() {
    return List.of(new Submit(), new Jobs());
  }

  /** The number of job state queries received. */
  public int questions() {
    return questions.get();
  }

  /** Sets the callback for submitted jobs, which make no progress by themselves. */
  public void onSubmit(Consumer<Submitted> then) {
    onSubmit = then;
  }

  /** Returns a new job id in Armada's format. */
  public String newId() {
    return firstIds + "%04d".formatted(next.incrementAndGet());
  }

  /** Sets the state that Armada's query API returns. Returns false if the job was cancelled. */
  public boolean set(String queue, String set, String job, JobState state) {
    JobDetails details =
        JobDetails.newBuilder()
            .setJobId(job)
            .setQueue(queue)
            .setJobset(set)
            .setState(state)
            .build();
    return details.equals(
        jobs.merge(
            job, details, (old, fresh) -> old.getState() == JobState.CANCELLED ? old : fresh));
  }

  private final class Submit extends SubmitGrpc.SubmitImplBase {
    @Override
    public void submitJobs(JobSubmitRequest request, StreamObserver<JobSubmitResponse> observer) {
      if (request.getQueue().isEmpty()) {
        observer.onError(
            Status.INVALID_ARGUMENT.withDescription("no queue is given").asRuntimeException());
        return;
      }
      JobSubmitResponse.Builder response = JobSubmitResponse.newBuilder();
      for (JobSubmitRequestItem item : request.getJobRequestItemsList()) {
        String id = newId();
        set(request.getQueue(), request.getJobSetId(), id, JobState.QUEUED);
        String key =
            item.getExternalJobUri().isEmpty() ? item.getClientId() : item.getExternalJobUri();
        armada.say(request.getQueue(), request.getJobSetId(), Events.submitted(id, key));
        onSubmit.accept(
            new Submitted(request.getQueue(), request.getJobSetId(), id, item.getNamespace()));
        response.addJobResponseItems(JobSubmitResponseItem.newBuilder().setJobId(id));
      }
      observer.onNext(response.build());
      observer.onCompleted();
    }

    @Override
    public void cancelJobs(JobCancelRequest request, StreamObserver<CancellationResult> observer) {
      String id = request.getJobId();
      set(request.getQueue(), request.getJobSetId(), id, JobState.CANCELLED);
      armada.say(
          request.getQueue(), request.getJobSetId(), Events.cancelled(id, request.getReason()));
      observer.onNext(CancellationResult.newBuilder().addCancelledIds(id).build());
      observer.onCompleted();
    }
  }

  private final class Jobs extends JobsGrpc.JobsImplBase {
    @Override
    public void getJobStatus(JobStatusRequest request, StreamObserver<JobStatusResponse> observer) {
      questions.incrementAndGet();
      JobStatusResponse.Builder response = JobStatusResponse.newBuilder();
      for (String id : request.getJobIdsList()) {
        JobDetails job = jobs.get(id);
        response.putJobStates(id, job == null ? JobState.UNKNOWN : job.getState());
      }
      observer.onNext(response.build());
      observer.onCompleted();
    }

    @Override
    public void getJobDetails(
        JobDetailsRequest request, StreamObserver<JobDetailsResponse> observer) {
      JobDetailsResponse.Builder response = JobDetailsResponse.newBuilder();
      for (String id : request.getJobIdsList()) {
        JobDetails job = jobs.get(id);
        if (job != null) {
          response.putJobDetails(id, job);
        }
      }
      observer.onNext(response.build());
      observer.onCompleted();
    }
  }
}
