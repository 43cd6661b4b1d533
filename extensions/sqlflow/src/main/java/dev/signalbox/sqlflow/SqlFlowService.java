package dev.signalbox.sqlflow;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.api.sqlflow.FetchResponse;
import dev.signalbox.api.sqlflow.Job;
import dev.signalbox.api.sqlflow.Request;
import dev.signalbox.api.sqlflow.Response;
import dev.signalbox.api.sqlflow.SQLFlowGrpc;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SqlProgram;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ProgramEnded;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.SqlFlowJobIds;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.output.Reading;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** Implements SQLFlow's two RPCs: Run submits a program, and Fetch returns its output. */
public final class SqlFlowService {
  private static final String JOB = "sqlflow";
  private static final String TASK = "program";

  private final Services service;
  private final SqlFlowLimits limits;
  private final ClientActivity activity;
  private final Semaphore large;
  private final SqlFlowJobIds jobIds;

  public SqlFlowService(
      Services service, SqlFlowLimits limits, SqlFlowJobIds jobIds, Executor blocking) {
    this.jobIds = jobIds;
    this.service = service;
    this.limits = limits;
    this.large = new Semaphore(limits.largeAnswersMax());
    this.activity =
        new ClientActivity(
            limits,
            (caller, run) -> service.fetches().present(caller, run),
            this::cancelAbandoned,
            blocking);
  }

  public void register(OperationTable table) {
    table.nonBlocking(SQLFlowGrpc.getRunMethod(), (call, request) -> run(call.caller(), request));
    table.nonBlocking(
        SQLFlowGrpc.getFetchMethod(),
        (call, request) -> call.offload(() -> fetch(call.caller(), request, call.client())));
  }

  /**
   * Submits a program. Only the session's token, data source and namespace are used. Its other
   * fields, including passwords for other systems, are discarded.
   */
  public CompletionStage<Response> run(Caller caller, Request request) {
    SqlProgram program =
        SqlProgram.newBuilder()
            .setText(request.getSql())
            .setDatasource(request.getSession().getDbConnStr().strip())
            .build();
    RunRequest.Builder run =
        RunRequest.newBuilder().setFetchTimeout(Durations.fromMillis(limits.lease().toMillis()));
    run.setSpec(
        JobSpec.newBuilder()
            .setName(FullName.in(namespace(caller, request.getSession().getWfNamespace()), JOB))
            .addTasks(TaskSpec.newBuilder().setName(TASK).setSql(program)));
    return service
        .submits()
        .run(caller, run.build())
        .thenApply(
            job ->
                Response.newBuilder()
                    .setJob(Job.newBuilder().setId(jobIds.issue(job.getToken(), caller)))
                    .build());
  }

  /** The requested namespace, else the default one, else the only one the caller can run in. */
  private static String namespace(Caller caller, String requested) {
    if (caller.kind() != Caller.Kind.USER) {
      // Ignores the request, because existing SQLFlow clients may send a Kubernetes namespace.
      return FullName.DEFAULT;
    }
    if (!requested.isEmpty()) {
      if (!Bounds.isName(requested)) {
        throw invalid(
            "SQLFLOW_WF_NAMESPACE is "
                + Quoting.quote(requested)
                + ", which is not a valid namespace");
      }
      caller.require(Role.RUNNER, requested);
      return requested;
    }
    Grants grants = caller.grants();
    if (grants.allows(Role.RUNNER, FullName.DEFAULT)) {
      return FullName.DEFAULT;
    }
    List<String> possible =
        grants.roles().keySet().stream().filter(each -> grants.allows(Role.RUNNER, each)).toList();
    if (possible.size() != 1) {
      throw invalid(
          "the token can run programs in several namespaces ("
              + String.join(", ", possible)
              + "); set SQLFLOW_WF_NAMESPACE, or use a token for one namespace");
    }
    return possible.getFirst();
  }

  private static ServiceException invalid(String problem) {
    return new ServiceException(ErrorCode.SQLFLOW_INVALID, problem);
  }

  /**
   * Long-polls for a program's new output. It responds when
   *
   * <ul>
   *   <li>the program has ended,
   *   <li>the response is full, or one result has ended and the next begins,
   *   <li>a log line has waited for {@link SqlFlowLimits#logDelayMax}, or
   *   <li>{@link SqlFlowLimits#waitMax} has passed.
   * </ul>
   *
   * @throws ProgramEnded if the program failed or was cancelled, once all its output has been sent
   */
  public FetchResponse fetch(Caller caller, FetchRequest request, Presence client)
      throws InterruptedException {
    FetchState state = FetchState.of(request);
    try (Reading reading = service.fetches().read(caller, state.token(), client);
        Answer answer = new Answer(limits.answerBytesMax(), large, state)) {
      requireRunOfJob(caller, request.getJob().getId(), reading.id(), client);
      activity.end(reading.id());
      reading.resume(state.results());
      boolean end = fill(answer, reading);
      Run run = reading.run().orElseThrow(() -> ApiErrors.noSuchRun(reading.id().toString()));
      boolean succeeded = end && run.state() == RunState.SUCCEEDED;
      if (end && !succeeded && !answer.hasContent()) {
        throw ended(run, answer.report());
      }
      if (!end) {
        leave(caller, run, answer, client);
      }
      return FetchResponse.newBuilder()
          .setResponses(answer.finish(end, succeeded))
          .setEof(succeeded)
          .setUpdatedFetchSince(answer.state(reading).next(request))
          .build();
    }
  }

  /** A signed job id grants access only to its own run, whatever run the fetch position names. */
  private void requireRunOfJob(Caller caller, String jobId, RunId run, Presence client) {
    if (SqlFlowJobIds.isSigned(jobId)) {
      try (Reading own = service.fetches().read(caller, SqlFlowJobIds.runToken(jobId), client)) {
        if (!own.id().equals(run)) {
          throw ApiErrors.otherRun(own.id());
        }
      }
    }
  }

  /** Fills the response until it must be sent. Returns whether it includes the run's end. */
  private boolean fill(Answer answer, Reading reading) throws InterruptedException {
    long deadlineNs = System.nanoTime() + limits.waitMax().toNanos();
    boolean logged = false;
    while (true) {
      // Checked before the read, so that the final response includes everything written until then.
      boolean over = reading.over();
      boolean end = reading.read(answer);
      reading.run().ifPresent(SqlFlowService::requireProgram);
      long nowNs = System.nanoTime();
      if (answer.logged() && !logged) {
        logged = true;
        long flushNs = nowNs + limits.logDelayMax().toNanos();
        deadlineNs = deadlineNs - flushNs > 0 ? flushNs : deadlineNs;
      }
      if (end || answer.full() || deadlineNs - nowNs <= 0 || over) {
        return end;
      }
      reading.await(Duration.ofNanos(deadlineNs - nowNs));
    }
  }

  /** Requires one sequential program: SQLFlow clients cannot tell the results of tasks apart. */
  private static void requireProgram(Run run) {
    var tasks = run.spec().tasks();
    // In a sequential program, each task depends on all the tasks before it.
    boolean inOrder =
        tasks.size() == 1
            || (tasks.stream().allMatch(RunStage::isInChain)
                && tasks.getLast().needs().size() == tasks.size() - 1);
    if (!inOrder || !(tasks.getLast().action() instanceof Action.Database)) {
      throw invalid(
          run.id()
              + " is not a SQL program, so SQLFlow clients cannot fetch it; use `signalbox fetch`");
    }
  }

  private void leave(Caller caller, Run run, Answer answer, Presence client) {
    boolean leased = run.submission().fetchTimeoutMs() > 0 && !run.state().terminal();
    if (leased && client.left()) {
      // A read-only user must not cancel another user's run by disconnecting.
      if (caller.grants().allows(Role.RUNNER, FullName.namespace(run.spec().name()))) {
        activity.hungUp(caller, run.id());
      }
    } else if (leased) {
      activity.busy(caller, run.id(), answer.rowsToDecode());
    }
    if (!answer.hasContent() && !run.state().terminal()) {
      answer.runStatus(run.id() + " " + run.state());
    }
  }

  private static ProgramEnded ended(Run run, String report) {
    String state = run.id() + " " + run.state() + ": " + run.message();
    if (run.state() == RunState.CANCELLED) {
      return new ProgramEnded(true, ErrorCode.SQLFLOW_CANCELLED.message(state));
    }
    return new ProgramEnded(
        false, report.isEmpty() ? ErrorCode.SQLFLOW_FAILED.message(state) : report + "\n" + state);
  }

  private void cancelAbandoned(Caller caller, RunId run) {
    service
        .control()
        .cancel(
            caller,
            CancelRequest.newBuilder()
                .setRun(run.toString())
                .setReason("its SQLFlow client disconnected")
                .build());
  }
}
