package dev.signalbox.core.attempt;

import dev.signalbox.core.approval.ApprovalDecisions;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.queue.Placement;
import dev.signalbox.core.queue.Requirements;
import dev.signalbox.core.queue.RunGroup;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StrictRuns;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.SeparateRuns;
import dev.signalbox.core.taskstate.TaskStateDecisions;
import java.util.Optional;

/** Assigns ready tasks to workers, and starts the kinds of task that need no worker. */
final class Assignments {
  /** The most slotless tasks, such as waits, per log entry. The next entry assigns the rest. */
  private static final int WAITS_MAX = 1_000;

  private Assignments() {}

  static Decision fill(Step<? extends AttemptView> step, AttemptCommand.Fill fill) {
    AttemptView state = step.state();
    if (state.rules().limits().chargesRequestIds()) {
      // Expire old idempotency keys here, because this command ends every Raft log entry. They
      // would otherwise use up the state's memory limit.
      Requests.expire(step);
    }
    int waits = 0;
    while (waits < WAITS_MAX) {
      Optional<Placement.Choice> next =
          state.placementRules().next(state.readyQueues(), fill.eligible(state.readyQueues()));
      if (next.isEmpty()) {
        break;
      }
      TaskRef ref = next.get().task();
      Run run = state.run(ref);
      waits += Requirements.of(run.taskSpec(ref.task())).slot() ? 0 : 1;
      start(step, run, ref.task(), next.get().worker().id());
    }
    return step.accepted();
  }

  static Decision assignPlanned(Step<? extends AttemptView> step, AttemptCommand.AssignTasks plan) {
    AttemptView state = step.state();
    for (var each : plan.assignments()) {
      Run run = state.runs().get(each.task().run());
      int task = each.task().task();
      WorkerSlots worker = state.worker(each.worker()).orElse(null);
      if (run != null
          && worker != null
          && task < run.tasks().size()
          && state.readyQueues().mayStart(run, task, worker)) {
        start(step, run, task, worker.id());
      }
    }
    return step.accepted();
  }

  private static void start(Step<? extends AttemptView> step, Run run, int task, WorkerId worker) {
    if (run.task(task).state() == TaskState.READY) {
      assign(step, run, task, worker);
    } else {
      // A queued run is represented in the ready queue by its first task, which has been skipped
      // meanwhile. Start the run without assigning that task, so that its other tasks can start.
      step.emit(new RunEvent.RunStarted(run.id(), step.state().clockMs()));
    }
  }

  static Decision assign(Step<? extends AttemptView> step, AttemptCommand.AssignAttempt assign) {
    AttemptView state = step.state();
    Optional<Run> found = state.run(assign.run());
    if (found.isEmpty()) {
      return Step.rejected(Reason.UNKNOWN_RUN, assign.run().toString());
    }
    Run run = found.get();
    if (state.held(run)
        || !mayStart(run, assign)
        || !Requirements.of(run, assign.task()).claims().stream()
            .allMatch(state.readyQueues().pools()::hasRoom)) {
      return Step.rejected(Reason.TASK_NOT_READY, run.id() + "/" + assign.task());
    }
    Optional<WorkerSlots> worker = state.worker(assign.worker());
    if (worker.isEmpty()) {
      return Step.rejected(Reason.UNKNOWN_WORKER, assign.worker().value());
    }
    if (!state.readyQueues().admits(run, assign.task(), worker.get())) {
      return Step.rejected(Reason.TASK_NOT_READY, run.id() + "/" + assign.task());
    }
    if (worker.get().free() == 0 && Requirements.of(run.taskSpec(assign.task())).slot()) {
      return Step.rejected(Reason.WORKER_FULL, assign.worker().value());
    }
    if (run.state() == RunState.QUEUED
        && (state.queue(run.spec().queue()).filter(q -> q.free() > 0).isEmpty()
            || state.readyQueues().group(run.submission()).filter(RunGroup::full).isPresent())) {
      return Step.rejected(Reason.QUEUE_FULL, run.spec().queue());
    }
    assign(step, run, assign.task(), assign.worker());
    return step.accepted(run.id());
  }

  private static void assign(Step<? extends AttemptView> step, Run run, int task, WorkerId worker) {
    AttemptView state = step.state();
    if (run.state() == RunState.QUEUED) {
      step.emit(new RunEvent.RunStarted(run.id(), state.clockMs()));
    }
    Optional<String> problem =
        AttemptBudget.beforeStart(state, run, task).or(() -> StrictRuns.beforeStart(run, task));
    if (problem.isPresent()) {
      step.rulesOf(run.id()).reject(task, problem.get());
      return;
    }
    if (!TaskStateDecisions.read(step, run, task)) {
      return;
    }
    long gpuCount = Requirements.of(run, task).onWorker().get(Resources.GPU);
    long gpus = state.worker(worker).orElseThrow().freeGpus(gpuCount);
    step.emit(
        new RunEvent.AttemptAssigned(
            run.id(), task, worker, state.nextFence(), state.clockMs(), gpus));
    switch (run.taskSpec(task).action()) {
      case Action.DetachedJob call -> SeparateRuns.start(step, run, task, call);
      case Action.AwaitedJob call -> SeparateRuns.await(step, run, task, call);
      case Action.Approval approval when run.task(task).attempts().isEmpty() ->
          ApprovalDecisions.opened(step, run, task, approval);
      case Action.DatasetWait _ -> step.checkWait(new TaskRef(run.id().value(), task));
      default -> {}
    }
  }

  private static boolean mayStart(Run run, AttemptCommand.AssignAttempt assign) {
    if (assign.task() < 0 || assign.task() >= run.tasks().size() || run.stopped(assign.task())) {
      return false;
    }
    Task task = run.task(assign.task());
    return task.state() == TaskState.READY
        && task.notBeforeMs() == 0
        && task.attempts().size() + 1 == assign.attempt();
  }
}
