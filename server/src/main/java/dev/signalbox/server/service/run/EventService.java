package dev.signalbox.server.service.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunManyResponse;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SendEventRequest;
import dev.signalbox.api.v1.SendEventResponse;
import dev.signalbox.api.v1.SendEventResponse.Started;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.OnEvent;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.Values;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.job.JobService;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Starts jobs for external events. Events are not stored: the runs' request ids record which event
 * started which job.
 */
public record EventService(JobService jobs, SubmitService runs, int batchMax) {
  /**
   * Limits the size of one batch of run submissions. A batch exists in memory in several copies,
   * and the limits on unfinished runs are checked only between batches.
   */
  private static final long BATCH_BYTES_MAX = 1 << 20;

  public void register(OperationTable table) {
    table.blocking(JobServiceGrpc.getSendEventMethod(), this::send);
  }

  /** Returns when all started runs are durable. May block on other servers. */
  public SendEventResponse send(Caller caller, SendEventRequest request) {
    if (!Bounds.isName(request.getEvent())) {
      throw ApiErrors.badRequest(
          "event " + Quoting.quote(request.getEvent()) + " is not a valid name");
    }
    if (request.getId().length() > Bounds.NAME_CHARS_MAX) {
      throw ApiErrors.badRequest("id has more than " + Bounds.NAME_CHARS_MAX + " characters");
    }
    String only = request.getNamespace();
    if (!only.isEmpty()) {
      Roles.require(caller, Role.RUNNER, ListQueries.namespace(only));
    }
    SendEventResponse.Builder answer = SendEventResponse.newBuilder();
    List<RunRequest> batch = new ArrayList<>();
    long bytes = 0;
    for (RegisteredJob job : jobs.replica().jobs().listeningTo(request.getEvent())) {
      if (!(only.isEmpty() || only.equals(FullName.namespace(job.name())))
          || !Roles.sees(caller, job.name())
          || !starts(caller, job, request, answer)) {
        continue;
      }
      RunRequest run = run(job, request);
      batch.add(run);
      bytes += run.getSerializedSize() + job.bytes();
      if (batch.size() == batchMax || bytes >= BATCH_BYTES_MAX) {
        submit(caller, batch, answer);
        bytes = 0;
      }
    }
    submit(caller, batch, answer);
    return answer.build();
  }

  /** Whether the event is to start the job. If it is not, the response gets the reason. */
  private boolean starts(
      Caller caller, RegisteredJob job, SendEventRequest event, SendEventResponse.Builder answer) {
    OnEvent on = job.schedule().on();
    if (!Roles.has(caller, Role.RUNNER, job.name())) {
      answer
          .addIgnoredBuilder()
          .setJob(job.name())
          .setReason("you are not a runner in its namespace");
      return false;
    }
    try {
      if (on.condition().isEmpty()
          || on.holdsFor(
              job.spec(), Values.of(event.getFieldsMap()), jobs.replica().values()::variable)) {
        return true;
      }
      answer
          .addIgnoredBuilder()
          .setJob(job.name())
          .setReason(
              "its condition is false: " + Bounds.cut(on.condition(), Bounds.BRIEF_CHARS_MAX));
    } catch (ExpressionException e) {
      answer
          .addStartedBuilder()
          .setJob(job.name())
          .setError("its condition cannot be evaluated: " + e.getMessage());
    }
    return false;
  }

  /** Submits the batch and clears it. */
  private void submit(Caller caller, List<RunRequest> batch, SendEventResponse.Builder answer) {
    if (!batch.isEmpty()) {
      RunManyRequest all = RunManyRequest.newBuilder().addAllRequests(batch).build();
      RunManyResponse response = runs.runForEvent(caller, all).toCompletableFuture().join();
      for (int i = 0; i < batch.size(); i++) {
        answer.addStarted(started(batch.get(i).getJob(), response.getItems(i)));
      }
      batch.clear();
    }
  }

  private static RunRequest run(RegisteredJob job, SendEventRequest event) {
    RunRequest.Builder run =
        RunRequest.newBuilder()
            .setJob(job.name())
            .putAllParams(OnEvent.paramsFor(job.spec(), event.getFieldsMap()));
    if (!event.getId().isEmpty()) {
      String both = event.getEvent() + " " + event.getId() + " " + job.name();
      run.setRequestId("event-" + UUID.nameUUIDFromBytes(both.getBytes(UTF_8)));
    }
    return run.build();
  }

  private static Started started(String job, RunManyResponse.Item item) {
    return Started.newBuilder()
        .setJob(job)
        .setRun(item.getJob().getId())
        .setExisting(item.getJob().getExisting())
        .setError(item.getError().getMessage())
        .build();
  }
}
