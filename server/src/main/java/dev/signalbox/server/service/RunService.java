package dev.signalbox.server.service;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.WhyResponse;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.fetch.RunLookup;
import dev.signalbox.server.fetch.RunMessages;
import dev.signalbox.server.fetch.Sizing;
import dev.signalbox.server.operation.Handler;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.replica.RunQuery;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Reads runs, live or from history. */
public record RunService(RunFinder runs, SubmissionRules rules) {
  void register(OperationTable table) {
    table.nonBlocking(SignalboxGrpc.getStatusMethod(), fromMemory(this::statusNow, this::status));
    table.nonBlocking(SignalboxGrpc.getGetMethod(), fromMemory(this::getNow, this::get));
    table.blocking(SignalboxGrpc.getWhyMethod(), this::why);
    table.nonBlocking(
        SignalboxGrpc.getListMethod(),
        (call, request) -> call.offload(() -> list(call.caller(), request, call.sizing())));
  }

  /** Responds on the event loop if the run is in memory. */
  private static <B> Handler.Unary<GetRequest, B> fromMemory(
      BiFunction<Caller, GetRequest, Optional<B>> now, BiFunction<Caller, GetRequest, B> later) {
    return (call, request) -> {
      Optional<B> found = now.apply(call.caller(), request);
      return found.isPresent()
          ? CompletableFuture.completedFuture(found.get())
          : call.offload(() -> later.apply(call.caller(), request));
    };
  }

  /** The status of a live run, from memory: never blocks. Empty if the run is not live. */
  public Optional<JobStatus> statusNow(Caller caller, GetRequest request) {
    return runs.replica().current() && !RunReference.isJob(request.getRun())
        ? runs.live(caller, runs.reference(caller, request.getRun())).map(RunMessages::status)
        : Optional.empty();
  }

  /** May read a disk or wait. */
  public JobStatus status(Caller caller, GetRequest request) {
    RunReference reference = runs.reference(caller, request.getRun());
    Optional<Run> run = runs.find(caller, reference);
    if (run.isEmpty() && !Roles.seesAll(caller)) {
      throw RunFinder.noSuchRun(caller, reference.run());
    }
    if (run.isEmpty() && !reference.byToken()) {
      throw Refusals.noSuchRun(request.getRun());
    }
    return run.map(RunMessages::status).orElseGet(RunMessages::gone);
  }

  /** What a run waits for. May read a disk or wait. */
  public WhyResponse why(Caller caller, GetRequest request) {
    return new Explanations(runs, rules.suspensions()).why(caller, request);
  }

  /** A live run, from memory: never blocks. Empty if the run is not live, or is large. */
  public Optional<dev.signalbox.api.v1.Run> getNow(Caller caller, GetRequest request) {
    return runs.replica().current() && !RunReference.isJob(request.getRun())
        ? runs.live(caller, runs.reference(caller, request.getRun()))
            .filter(RunMessages::isSmall)
            .map(RunMessages::full)
        : Optional.empty();
  }

  /** May read a disk or wait. */
  public dev.signalbox.api.v1.Run get(Caller caller, GetRequest request) {
    return RunMessages.full(runs.found(caller, Role.VIEWER, request.getRun()));
  }

  /** May read a disk. */
  public ListResponse list(Caller caller, ListRequest request, Sizing sizing) {
    RunQuery query = ListQueries.query(request);
    runs.replica().catchUp(RunLookup.CATCH_UP_MAX);
    List<RunId> ids = visible(caller, query);
    ListResponse.Builder response = ListResponse.newBuilder();
    int bytes = 0;
    for (RunId id : ids) {
      Optional<Run> found = runs.replica().find(id);
      if (found.isEmpty() || !(request.getSessions() || isJob(found.get()))) {
        continue;
      }
      dev.signalbox.api.v1.Run brief = RunMessages.brief(found.get());
      bytes += sizing.bytes(brief);
      if (bytes > rules.limits().pageBytesMax() && response.getRunsCount() > 0) {
        return response
            .setNextPageToken(response.getRuns(response.getRunsCount() - 1).getId())
            .build();
      }
      response.addRuns(brief);
    }
    if (ids.size() == query.limit()) {
      response.setNextPageToken(ids.getLast().toString());
    }
    return response.build();
  }

  /** Queries each of the caller's namespaces, so that other runs are never loaded. */
  private List<RunId> visible(Caller caller, RunQuery query) {
    if (!query.name().isEmpty()) {
      Roles.require(caller, Role.VIEWER, query.name());
    }
    if (!query.name().isEmpty() || Roles.seesAll(caller)) {
      return runs.replica().list(query);
    }
    return caller.grants().roles().keySet().stream()
        .flatMap(namespace -> runs.replica().list(query.in(namespace)).stream())
        .sorted(Comparator.reverseOrder())
        .limit(query.limit())
        .toList();
  }

  private static boolean isJob(Run run) {
    return run.submission().cause() != Cause.SESSION;
  }
}
