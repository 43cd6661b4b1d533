package dev.signalbox.core.approval;

import dev.signalbox.core.alert.AlertView;
import dev.signalbox.core.alert.AlertsChanged;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.ApprovalOutcomes;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.RunSize;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.warning.WarningCode;
import java.util.Optional;
import java.util.function.Function;

/** Opens and answers approvals. The server that receives an answer checks authorization. */
public final class ApprovalDecisions {
  private ApprovalDecisions() {}

  public static void opened(
      Step<? extends AlertView> step, Run run, int task, Action.Approval approval) {
    AlertView state = step.state();
    String detail =
        Bounds.cut(Approvals.question(approval, step.context().resolver(run, task)), 1_500)
            + " To answer, run: signalbox approve|reject "
            + run.id()
            + " "
            + run.taskSpec(task).name();
    step.emit(
        new AlertsChanged(
            state.alerts().approval(run, detail, state.jobs(), state.timeMs(), state.clockMs())));
  }

  /** {@code changes} describes the inputs that have changed since a run read them. */
  public static Decision answer(
      Step<? extends AlertView> step,
      AnswerApproval answer,
      Function<Run, Optional<String>> changes) {
    Run run = step.state().run(answer.run()).orElse(null);
    if (run == null) {
      return Step.rejected(ErrorCode.APPROVAL_NOT_OPEN, "run " + answer.run() + " has ended");
    }
    int task = run.spec().indexOf(answer.task());
    if (task < 0) {
      return Step.rejected(Decision.Reason.UNKNOWN_TASK, run.id() + "/" + answer.task());
    }
    if (!(run.taskSpec(task).action() instanceof Action.Approval approval)
        || !Approvals.isOpen(run, task)) {
      return Step.rejected(
          ErrorCode.APPROVAL_NOT_OPEN,
          "task " + answer.task() + " of " + run.id() + " " + whyNotOpen(run, task));
    }
    Optional<String> problem = approval.form().problem(answer.inputs());
    if (answer.approved() && problem.isPresent()) {
      return Step.rejected(ErrorCode.APPROVAL_INVALID, problem.get());
    }
    if (RunSize.texts(answer.inputs()) > Outcome.SMALL_VALUES_BYTES_MAX) {
      return Step.rejected(ErrorCode.APPROVAL_INVALID, "the inputs exceed 16 KiB");
    }
    Outcome outcome =
        answer.approved()
            ? ApprovalOutcomes.approved(
                approval.form(),
                answer.inputs(),
                answer.by(),
                answer.reason(),
                step.state().rules().values().of(run.taskSpec(task)))
            : ApprovalOutcomes.rejected(answer.by(), answer.reason());
    Optional<String> warning = changes.apply(run).filter(_ -> answer.approved());
    RunRules rules = step.rulesOf(run.id());
    rules.attemptStarted(task, step.state().clockMs());
    rules.attemptEnded(
        task,
        warning.map(WarningCode.DATASET_CHANGED::of).map(outcome::withNote).orElse(outcome),
        0);
    return step.accepted(run.id());
  }

  private static String whyNotOpen(Run run, int task) {
    Task now = run.task(task);
    if (!run.taskSpec(task).isApproval()) {
      return "is not an approval";
    }
    if (now.state().terminal()) {
      return "has ended" + (now.message().isEmpty() ? "" : ": " + now.message());
    }
    return now.live().isPresent() ? "has timed out or was cancelled" : "is not open yet";
  }
}
