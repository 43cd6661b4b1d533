package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.ApprovalAnswer;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.auth.SessionRules;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.ApprovalOutcomes;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.common.TaskValues;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Handles the approve and reject calls for approval tasks, and authorizes their callers. */
public record ApprovalService(RunFinder runs, Proposals proposals) {
  public void register(OperationTable table) {
    table.blocking(
        SignalboxGrpc.getApproveMethod(),
        (caller, request) -> RunMessages.full(answer(caller, request, true)));
    table.blocking(
        SignalboxGrpc.getRejectMethod(),
        (caller, request) -> RunMessages.full(answer(caller, request, false)));
  }

  private Run answer(Caller caller, ApprovalAnswer request, boolean approved) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    int task = run.spec().indexOf(request.getTask());
    // Reject an unknown task here. A run can gain tasks before the command is applied, and the
    // caller could then approve one without passing requireApprover.
    if (task < 0) {
      throw new ServiceException(
          ErrorCode.TASK_NOT_FOUND,
          "run %s has no task %s; `signalbox status` lists its tasks"
              .formatted(run.id(), Quoting.quote(request.getTask())));
    }
    requireApprover(caller, run, run.taskSpec(task));
    Map<String, String> inputs = approved ? request.getInputsMap() : Map.of();
    TaskValues.check(inputs, ErrorCode.APPROVAL_INVALID);
    var answer =
        new AnswerApproval(
            run.id(),
            request.getTask(),
            approved,
            inputs,
            Roles.author(caller, request.getAuthor()),
            request.getReason());
    TaskValues.check(
        Map.of("author", answer.by(), "reason", answer.reason()), ErrorCode.APPROVAL_INVALID);
    Decision decision = proposals.propose(answer).toCompletableFuture().join();
    if (decision instanceof Decision.Accepted accepted && accepted.run() != null) {
      return accepted.run();
    }
    OwnWrites.await(runs.replica());
    Run now = runs.refresh(run);
    if (decision instanceof Decision.Rejected rejected && !isRecorded(answer, now, task)) {
      throw ApiErrors.rejected(rejected);
    }
    return now;
  }

  /** Whether this answer is already recorded, as when a client retries after a lost response. */
  private static boolean isRecorded(AnswerApproval answer, Run run, int task) {
    if (!(run.taskSpec(task).action() instanceof Action.Approval approval)) {
      return false;
    }
    Outcome outcome =
        answer.approved()
            ? ApprovalOutcomes.approved(
                approval.form(), answer.inputs(), answer.by(), answer.reason(), ValueRules.CURRENT)
            : ApprovalOutcomes.rejected(answer.by(), answer.reason());
    return run.task(task)
        .last()
        .filter(last -> last.state() == outcome.state())
        .filter(last -> last.values().equals(outcome.values()))
        .isPresent();
  }

  private void requireApprover(Caller caller, Run run, TaskSpec task) {
    // For a nested job's approval, check roles in that job's namespace, not the outer job's.
    int parent = run.spec().indexOf(task.parent());
    String job =
        parent >= 0 && run.taskSpec(parent).action() instanceof Action.NestedJob nested
            ? nested.name()
            : run.spec().name();
    List<String> by =
        task.action() instanceof Action.Approval approval ? approval.form().by() : List.of();
    if (by.isEmpty() || caller.equals(Caller.ANONYMOUS)) {
      Roles.require(caller, Role.RUNNER, job);
      return;
    }
    List<String> identities =
        runs.replica()
            .state()
            .auth()
            .get(ApiToken.KIND, caller.tokenId())
            .map(token -> SessionRules.approverEntries(token.holder()))
            .orElse(List.of());
    if (Collections.disjoint(by, identities)
        && by.stream()
            .flatMap(entry -> Role.parse(entry).stream())
            .noneMatch(role -> Roles.has(caller, role, job))) {
      throw AuthErrors.forbidden(
          "%s may not answer %s of %s; its approvers in namespace %s are %s. Users and groups must log in with single sign-on"
              .formatted(
                  Quoting.quote(caller.name()),
                  task.name(),
                  run.id(),
                  FullName.namespace(job),
                  String.join(", ", by)));
    }
  }
}
