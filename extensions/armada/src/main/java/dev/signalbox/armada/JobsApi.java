package dev.signalbox.armada;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.signalbox.api.armada.EventGrpc;
import dev.signalbox.api.armada.JobErrorsRequest;
import dev.signalbox.api.armada.JobErrorsResponse;
import dev.signalbox.api.armada.JobSetRequest;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobStatusResponse;
import dev.signalbox.api.armada.JobSubmitRequest;
import dev.signalbox.api.armada.JobSubmitResponse;
import dev.signalbox.api.armada.JobSubmitResponseItem;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.armada.SubmitGrpc;
import dev.signalbox.api.armada.WatchRequest;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import io.grpc.Metadata;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Answers Armada API calls from the cache where possible, and updates the cache from forwarded
 * calls. Malformed requests are left for Armada to reject.
 */
final class JobsApi {
  static final String STATUS = JobsGrpc.getGetJobStatusMethod().getFullMethodName();
  static final String ERRORS = JobsGrpc.getGetJobErrorsMethod().getFullMethodName();
  private static final String SUBMIT = SubmitGrpc.getSubmitJobsMethod().getFullMethodName();
  private static final String EVENTS = EventGrpc.getGetJobSetEventsMethod().getFullMethodName();
  private static final String WATCH = EventGrpc.getWatchMethod().getFullMethodName();

  private static final Metadata.Key<String> AS_OF =
      Metadata.Key.of("signalbox-as-of", Metadata.ASCII_STRING_MARSHALLER);

  private final JobSets sets;
  private final Consumer<List<String>> finder;

  /** {@code finder} looks up the job sets of unknown job ids. */
  JobsApi(JobSets sets, Consumer<List<String>> finder) {
    this.sets = sets;
    this.finder = finder;
  }

  /** A stale response for when Armada is unreachable, with trailers that say how old it is. */
  record OldAnswer(byte[] answer, Metadata age) {}

  /** The response, if all the required data is cached and fresh. */
  Optional<byte[]> answer(String method, byte[] request) {
    if (!method.equals(STATUS) && !method.equals(ERRORS)) {
      return Optional.empty();
    }
    Optional<byte[]> answer = read(method, request);
    (answer.isPresent() ? sets.answered() : sets.forwarded()).increment();
    return answer;
  }

  private Optional<byte[]> read(String method, byte[] request) {
    try {
      if (method.equals(STATUS)) {
        Statuses statuses = statuses(request);
        finder.accept(statuses.withoutJobSet);
        return statuses.complete && statuses.fresh
            ? Optional.of(statuses.answer.build().toByteArray())
            : Optional.empty();
      }
      return errors(request, Job::isReasonWhole);
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  /** The response, if all the required data is cached, however stale. */
  Optional<OldAnswer> oldAnswer(String method, byte[] request) {
    try {
      if (method.equals(ERRORS)) {
        return errors(request, job -> true).map(answer -> new OldAnswer(answer, new Metadata()));
      }
      Statuses statuses = method.equals(STATUS) ? statuses(request) : new Statuses();
      if (statuses.answer.getJobStatesCount() == 0 || !statuses.complete) {
        return Optional.empty();
      }
      Metadata age = new Metadata();
      if (statuses.asOfMs < Long.MAX_VALUE) {
        age.put(AS_OF, Instant.ofEpochMilli(statuses.asOfMs).toString());
      }
      return Optional.of(new OldAnswer(statuses.answer.build().toByteArray(), age));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  private static final class Statuses {
    private final JobStatusResponse.Builder answer = JobStatusResponse.newBuilder();

    private final List<String> withoutJobSet = new ArrayList<>();

    private boolean complete = true;
    private boolean fresh = true;

    /** When all these states were last known to be current. */
    private long asOfMs = Long.MAX_VALUE;
  }

  private Statuses statuses(byte[] request) throws InvalidProtocolBufferException {
    Statuses statuses = new Statuses();
    for (String text : JobStatusRequest.parseFrom(request).getJobIdsList()) {
      JobId id = JobId.of(text);
      Optional<JobSet> jobSet = sets.jobSetOf(id);
      if (jobSet.isEmpty()) {
        statuses.withoutJobSet.add(text);
      }
      Optional<Job> job = jobSet.flatMap(set -> set.job(id));
      if (job.isEmpty()) {
        statuses.complete = false;
        continue;
      }
      statuses.answer.putJobStates(text, job.get().state());
      if (!job.get().ended()) {
        statuses.fresh &= sets.fresh(jobSet.get());
        jobSet
            .get()
            .subscription()
            .stale()
            .ifPresent(stale -> statuses.asOfMs = Math.min(statuses.asOfMs, stale.asOfMs()));
      }
    }
    return statuses;
  }

  private Optional<byte[]> errors(byte[] request, Predicate<Job> good)
      throws InvalidProtocolBufferException {
    JobErrorsResponse.Builder answer = JobErrorsResponse.newBuilder();
    for (String text : JobErrorsRequest.parseFrom(request).getJobIdsList()) {
      JobId id = JobId.of(text);
      Optional<Job> failed =
          sets.jobSetOf(id)
              .flatMap(set -> set.job(id))
              .filter(job -> job.coarse() == State.FAILED && !job.reason().isEmpty())
              .filter(good);
      if (failed.isEmpty()) {
        return Optional.empty();
      }
      answer.putJobErrors(text, failed.get().reason());
    }
    return Optional.of(answer.build().toByteArray());
  }

  /** Caches the jobs and job sets that appear in a forwarded call. */
  void learn(String method, byte[] request, byte[] answer) {
    try {
      if (method.equals(SUBMIT)) {
        submitted(JobSubmitRequest.parseFrom(request), JobSubmitResponse.parseFrom(answer));
      } else if (method.equals(STATUS)) {
        JobStatusResponse.parseFrom(answer)
            .getJobStatesMap()
            .forEach((id, state) -> sets.answered(JobId.of(id), state));
      } else if (method.equals(EVENTS)) {
        JobSetRequest set = JobSetRequest.parseFrom(request);
        learn(new JobSet.Key(set.getQueue(), set.getId()));
      } else if (method.equals(WATCH)) {
        WatchRequest set = WatchRequest.parseFrom(request);
        learn(new JobSet.Key(set.getQueue(), set.getJobSetId()));
      }
    } catch (InvalidProtocolBufferException e) {
      // The message cannot be parsed here, so nothing is cached from it. The call is still relayed,
      // because the client and Armada may understand it.
    }
  }

  private void learn(JobSet.Key key) {
    sets.loaded().thenRun(() -> sets.ask(key));
  }

  private void submitted(JobSubmitRequest request, JobSubmitResponse response) {
    JobSet.Key key = new JobSet.Key(request.getQueue(), request.getJobSetId());
    sets.loaded().thenRun(() -> sets.ask(key).ifPresent(set -> submitted(set, request, response)));
  }

  private void submitted(JobSet set, JobSubmitRequest request, JobSubmitResponse response) {
    int items = Math.min(request.getJobRequestItemsCount(), response.getJobResponseItemsCount());
    for (int i = 0; i < items; i++) {
      JobSubmitResponseItem taken = response.getJobResponseItems(i);
      if (!taken.getJobId().isEmpty() && taken.getError().isEmpty()) {
        JobId id = JobId.of(taken.getJobId());
        sets.submitted(set, id, JobKey.of(request.getJobRequestItems(i)));
      }
    }
  }
}
