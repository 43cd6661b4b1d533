package dev.signalbox.armada;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.signalbox.api.armada.JobCancelRequest;
import dev.signalbox.api.armada.JobDetails;
import dev.signalbox.api.armada.JobDetailsResponse;
import dev.signalbox.api.armada.JobErrorsResponse;
import dev.signalbox.api.armada.JobPreemptRequest;
import dev.signalbox.api.armada.JobReprioritizeRequest;
import dev.signalbox.api.armada.JobSetCancelRequest;
import dev.signalbox.api.armada.JobSetRequest;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobStatusResponse;
import dev.signalbox.api.armada.JobStatusUsingExternalJobUriRequest;
import dev.signalbox.api.armada.JobSubmitRequest;
import dev.signalbox.api.armada.QueueGetRequest;
import dev.signalbox.api.armada.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The queues and jobs that a request of Armada's API names. */
record CallScope(List<String> queues, List<String> jobs) {
  private static final String DETAILS = "api.Jobs/GetJobDetails";

  /** Parses the request. A method that is not listed here is assumed to affect every queue. */
  static CallScope of(String method, byte[] request) throws InvalidProtocolBufferException {
    if (method.equals(JobsApi.STATUS) || method.equals(JobsApi.ERRORS) || method.equals(DETAILS)) {
      // All three request types have the job ids in field 1.
      return new CallScope(List.of(), JobStatusRequest.parseFrom(request).getJobIdsList());
    }
    return switch (method) {
      case "api.Submit/Health", "api.Event/Health" -> new CallScope(List.of(), List.of());
      case "api.Submit/SubmitJobs" -> queue(JobSubmitRequest.parseFrom(request).getQueue());
      case "api.Submit/CancelJobSet" -> queue(JobSetCancelRequest.parseFrom(request).getQueue());
      case "api.Event/GetJobSetEvents" -> queue(JobSetRequest.parseFrom(request).getQueue());
      case "api.Event/Watch" -> queue(WatchRequest.parseFrom(request).getQueue());
      case "api.Submit/GetQueue", "api.QueueService/GetQueue" ->
          queue(QueueGetRequest.parseFrom(request).getName());
      case "api.Jobs/GetJobStatusUsingExternalJobUri" ->
          queue(JobStatusUsingExternalJobUriRequest.parseFrom(request).getQueue());
      case "api.Submit/CancelJobs" -> {
        JobCancelRequest cancel = JobCancelRequest.parseFrom(request);
        yield new CallScope(
            List.of(cancel.getQueue()),
            Stream.concat(Stream.of(cancel.getJobId()), cancel.getJobIdsList().stream())
                .filter(id -> !id.isEmpty())
                .toList());
      }
      case "api.Submit/ReprioritizeJobs" -> {
        JobReprioritizeRequest change = JobReprioritizeRequest.parseFrom(request);
        yield new CallScope(List.of(change.getQueue()), change.getJobIdsList());
      }
      case "api.Submit/PreemptJobs" -> {
        JobPreemptRequest preempt = JobPreemptRequest.parseFrom(request);
        yield new CallScope(List.of(preempt.getQueue()), preempt.getJobIdsList());
      }
      default -> queue(ArmadaCaller.EVERY_QUEUE);
    };
  }

  private static CallScope queue(String name) {
    return new CallScope(List.of(name), List.of());
  }

  /**
   * Hides from Armada's response all jobs that are not in {@code checked}, the jobs whose queue the
   * caller may read. A job that Armada did not know during the permission check could otherwise
   * appear in the response unchecked.
   */
  byte[] restrict(String method, byte[] response, Set<String> checked)
      throws InvalidProtocolBufferException {
    if (method.equals(JobsApi.STATUS)) {
      JobStatusResponse all = JobStatusResponse.parseFrom(response);
      JobStatusResponse.Builder shown = JobStatusResponse.newBuilder();
      int unknown = JobState.UNKNOWN_VALUE;
      for (String job : jobs) {
        shown.putJobStatesValue(
            job, checked.contains(job) ? all.getJobStatesValueOrDefault(job, unknown) : unknown);
      }
      return shown.build().toByteArray();
    }
    if (method.equals(JobsApi.ERRORS)) {
      Map<String, String> errors =
          new HashMap<>(JobErrorsResponse.parseFrom(response).getJobErrorsMap());
      errors.keySet().retainAll(checked);
      return JobErrorsResponse.newBuilder().putAllJobErrors(errors).build().toByteArray();
    }
    if (method.equals(DETAILS)) {
      Map<String, JobDetails> details =
          new HashMap<>(JobDetailsResponse.parseFrom(response).getJobDetailsMap());
      details.keySet().retainAll(checked);
      return JobDetailsResponse.newBuilder().putAllJobDetails(details).build().toByteArray();
    }
    return response;
  }
}
