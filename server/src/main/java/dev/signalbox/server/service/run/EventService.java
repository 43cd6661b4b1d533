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
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.job.JobService;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * What happens elsewhere, and the jobs that start by it. Nothing of an event is kept but its runs:
 * their request ids say which event has started which job.
 */
public record EventService(JobService jobs, SubmitService runs, int batchMax) {
  public void register(OperationTable table) {
    table.blocking(JobServiceGrpc.getSendEventMethod(), this::send);
  }

  /** Answers when all runs are durable. May wait for other members. */
  public SendEventResponse send(Caller caller, SendEventRequest request) {
    if (!Bounds.isName(request.getEvent())) {
      throw ApiErrors.badRequest(
          "event " + Quoting.quote(request.getEvent()) + " is not a valid name");
    }
    if (request.getId().length() > Bounds.NAME_CHARS_MAX) {
      throw ApiErrors.badRequest("id has more than " + Bounds.NAME_CHARS_MAX + " characters");
    }
    List<RegisteredJob> starting =
        jobs.replica().jobs().startedBy(request.getEvent(), request.getFieldsMap()).stream()
            .filter(job -> Roles.has(caller, Role.RUNNER, job.name()))
            .toList();
    SendEventResponse.Builder answer = SendEventResponse.newBuilder();
    for (int first = 0; first < starting.size(); first += batchMax) {
      List<RegisteredJob> batch =
          starting.subList(first, Math.min(starting.size(), first + batchMax));
      RunManyRequest.Builder all = RunManyRequest.newBuilder();
      batch.forEach(job -> all.addRequests(run(job, request)));
      RunManyResponse response = runs.runMany(caller, all.build()).toCompletableFuture().join();
      for (int i = 0; i < batch.size(); i++) {
        answer.addStarted(started(batch.get(i), response.getItems(i)));
      }
    }
    return answer.build();
  }

  private static RunRequest run(RegisteredJob job, SendEventRequest event) {
    RunRequest.Builder run =
        RunRequest.newBuilder().setJob(job.name()).putAllParams(params(job, event));
    if (!event.getId().isEmpty()) {
      String both = event.getEvent() + " " + event.getId() + " " + job.name();
      run.setRequestId("event-" + UUID.nameUUIDFromBytes(both.getBytes(UTF_8)));
    }
    return run.build();
  }

  /** Of a job that says which parameters it has, others are only for its conditions. */
  private static Map<String, String> params(RegisteredJob job, SendEventRequest event) {
    Set<String> declared = new TreeSet<>(job.spec().params().keySet());
    job.spec().parameters().forEach(parameter -> declared.add(parameter.name()));
    Map<String, String> params = new TreeMap<>(event.getFieldsMap());
    if (!declared.isEmpty()) {
      params.keySet().retainAll(declared);
    }
    return params;
  }

  private static Started started(RegisteredJob job, RunManyResponse.Item item) {
    return Started.newBuilder()
        .setJob(job.name())
        .setRun(item.getJob().getId())
        .setExisting(item.getJob().getExisting())
        .setError(item.getError().getMessage())
        .build();
  }
}
