package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.MarkRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.common.RunReference;
import dev.signalbox.server.service.common.Suspensions;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The API calls that control live runs: cancel, suspend, resume, and set a task's outcome. */
public record RunControl(
    RunFinder runs, Proposals proposals, Suspensions suspensions, Executor blocking) {
  public void register(OperationTable table) {
    table.nonBlocking(
        SignalboxGrpc.getCancelMethod(), (call, request) -> cancel(call.caller(), request));
    table.deferred(SignalboxGrpc.getMarkMethod(), this::mark);
    table.blocking(
        SignalboxGrpc.getSuspendMethod(), (caller, request) -> suspend(caller, request, true));
    table.blocking(
        SignalboxGrpc.getResumeMethod(), (caller, request) -> suspend(caller, request, false));
  }

  /** Requests cancellation and returns the run, which may take its grace period to end. */
  public CompletionStage<dev.signalbox.api.v1.Run> cancel(Caller caller, CancelRequest request) {
    if (!RunReference.isJob(request.getRun())) {
      RunReference reference = runs.reference(caller, request.getRun());
      if (mayChangeNow(caller, reference)) {
        return cancel(caller, reference, request);
      }
    }
    return CompletableFuture.supplyAsync(() -> checked(caller, request.getRun()), blocking)
        .thenCompose(reference -> cancel(caller, reference, request));
  }

  /** Whether the caller can be authorized to change the run without blocking. */
  private boolean mayChangeNow(Caller caller, RunReference reference) {
    return (!reference.byToken() && caller.grants().allowsEverywhere(Role.RUNNER))
        || runs.live(caller, reference)
            .filter(run -> Roles.has(caller, Role.RUNNER, run.spec().name()))
            .isPresent();
  }

  /** Checks roles, which the state machine cannot: commands carry only the run id. May block. */
  private RunReference checked(Caller caller, String text) {
    RunReference reference = runs.reference(caller, text);
    if (!mayChangeNow(caller, reference)) {
      Roles.require(caller, Role.RUNNER, found(caller, reference).spec().name());
    }
    return reference;
  }

  private Run found(Caller caller, RunReference reference) {
    return runs.find(caller, reference)
        .orElseThrow(() -> RunFinder.noSuchRun(caller, reference.run()));
  }

  private CompletionStage<dev.signalbox.api.v1.Run> cancel(
      Caller caller, RunReference reference, CancelRequest request) {
    String why =
        request.getReason().isBlank()
            ? "cancelled " + by(Roles.author(caller, ""), "")
            : request.getReason();
    return proposals
        .cancel(
            reference.run(),
            request.getNow() ? StopCause.AT_ONCE : StopCause.CANCEL,
            Bounds.message(why))
        .thenApplyAsync(decision -> cancelled(caller, reference, decision), blocking);
  }

  private dev.signalbox.api.v1.Run cancelled(
      Caller caller, RunReference reference, Decision decision) {
    if (decision instanceof Decision.Accepted accepted && accepted.run() != null) {
      return RunMessages.full(accepted.run());
    }
    // The run had already ended, or the command was resent. Both count as success.
    return RunMessages.full(
        runs.findAgain(caller, reference)
            .orElseThrow(() -> RunFinder.noSuchRun(caller, reference.run())));
  }

  /** Sets a task's outcome manually, and returns the updated run. May read a disk. */
  public CompletionStage<dev.signalbox.api.v1.Run> mark(Caller caller, MarkRequest request) {
    TaskState state =
        switch (request.getState()) {
          case "SKIPPED" -> TaskState.SKIPPED;
          case "SUCCEEDED" -> TaskState.SUCCEEDED;
          default ->
              throw ApiErrors.badRequest(
                  "state: " + Quoting.quote(request.getState()) + " is not SKIPPED or SUCCEEDED");
        };
    RunReference reference = checked(caller, request.getRun());
    // Setting an outcome affects which nested tasks run, so check roles on nested jobs too.
    runs.live(caller, reference)
        .ifPresent(
            run ->
                Roles.requireNestedJobs(
                    caller, Role.RUNNER, run.spec(), runs.replica().jobs()::nestedJobs));

    Command mark =
        new RunCommand.MarkTask(
            reference.run(),
            Bounds.cut(request.getTask(), Bounds.NAME_CHARS_MAX),
            state,
            "marked " + by(Roles.author(caller, request.getAuthor()), request.getReason()));
    return proposals
        .propose(mark)
        .thenApplyAsync(decision -> marked(caller, reference, decision), blocking);
  }

  /** Suspends or resumes the start of new steps in a run on Argo. Waits for Kubernetes. */
  public dev.signalbox.api.v1.Run suspend(Caller caller, GetRequest request, boolean suspended) {
    Run run = runs.found(caller, Role.RUNNER, request.getRun());
    if (run.state().terminal()) {
      throw new ServiceException(ErrorCode.ARGO_NO_WORKFLOW, run.id() + " has ended");
    }
    try {
      if (suspensions.setter().set(run.id(), suspended)) {
        return RunMessages.full(run);
      }
    } catch (IOException e) {
      throw new ServiceException(
          ErrorCode.CONTAINER_ENGINE_UNAVAILABLE,
          "Kubernetes is unreachable or rejected the request: " + e.getMessage());
    }
    throw new ServiceException(
        ErrorCode.ARGO_NO_WORKFLOW,
        ("this server has no workflow for %s: only a run that has started on Argo can be"
                + " suspended. `job pause` holds back the next runs of a job")
            .formatted(run.id()));
  }

  /** Formats the author and reason of a manual action, as stored in the run. */
  static String by(String author, String reason) {
    return "by "
        + (author.isBlank() ? "a client" : Bounds.cut(author, Bounds.NAME_CHARS_MAX))
        + (reason.isBlank() ? "" : ": " + reason);
  }

  private dev.signalbox.api.v1.Run marked(
      Caller caller, RunReference reference, Decision decision) {
    if (decision instanceof Decision.Accepted accepted && accepted.run() != null) {
      return RunMessages.full(accepted.run());
    }
    Optional<Run> run = runs.findAgain(caller, reference);
    if (!(decision instanceof Decision.Rejected rejected)) {
      return RunMessages.full(run.orElseThrow(() -> RunFinder.noSuchRun(caller, reference.run())));
    }
    throw run.filter(found -> found.state().terminal()).isPresent()
        ? new ServiceException(
            ErrorCode.TASK_NOT_MARKABLE,
            "run %s has ended, so its tasks cannot be marked; to run them again, use `signalbox retry`"
                .formatted(reference.run()))
        : ApiErrors.rejected(rejected);
  }
}
