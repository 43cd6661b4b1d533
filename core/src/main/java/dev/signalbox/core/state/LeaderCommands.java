package dev.signalbox.core.state;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Placement;
import dev.signalbox.core.queue.Requirements;
import dev.signalbox.core.queue.RunGroup;
import dev.signalbox.core.queue.StoredOutput;
import dev.signalbox.core.queue.TaskRef;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.Lateness;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Decision.Reason;
import dev.signalbox.core.text.Spans;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** What a leader proposes by itself: placing tasks, passing time, settings. */
final class LeaderCommands {
  /** So that one entry's work stays bounded; the rest is due with the next. */
  private static final int TIMERS_MAX = 1_000;

  /** The same for tasks that only wait, which no slots limit. */
  private static final int WAITS_MAX = 1_000;

  private LeaderCommands() {}

  // ---- placing -------------------------------------------------------------------------------

  static Decision fillSlots(Step step, List<WorkerId> workers) {
    return fill(step, () -> Placement.next(step.state.lines(), workers));
  }

  static Decision fillSlotsExcept(Step step, List<WorkerId> excluded) {
    Set<WorkerId> skipped = new TreeSet<>(Comparator.comparing(WorkerId::value));
    skipped.addAll(excluded);
    return fill(step, () -> Placement.nextExcept(step.state.lines(), skipped));
  }

  private static Decision fill(Step step, Supplier<Optional<Placement.Choice>> placement) {
    Optional<Placement.Choice> next = placement.get();
    int waits = 0;
    while (next.isPresent() && waits < WAITS_MAX) {
      TaskRef ref = next.get().task();
      Run run = step.state.run(ref);
      waits += Requirements.of(run.taskSpec(ref.task())).slot() ? 0 : 1;
      if (run.task(ref.task()).state() == TaskState.READY) {
        assign(step, run, ref.task(), next.get().worker().id());
      } else {
        // The first task of a run that was queued has a condition that does not hold: others begin.
        step.emit(new RunEvent.RunStarted(run.id(), step.state.clockMs()));
      }
      next = placement.get();
    }
    return step.accepted();
  }

  static Decision assign(Step step, Command.AssignAttempt assign) {
    State state = step.state;
    Optional<Run> found = state.run(assign.run());
    if (found.isEmpty()) {
      return Step.rejected(Reason.UNKNOWN_RUN, assign.run().toString());
    }
    Run run = found.get();
    if (state.held(run)
        || !mayStart(run, assign)
        || !Requirements.of(run, assign.task()).claims().stream()
            .allMatch(state.lines().pools()::hasRoom)) {
      return Step.rejected(Reason.TASK_NOT_READY, run.id() + "/" + assign.task());
    }
    Optional<WorkerSlots> worker = state.worker(assign.worker());
    if (worker.isEmpty()) {
      return Step.rejected(Reason.UNKNOWN_WORKER, assign.worker().value());
    }
    if (!state.lines().admits(run, assign.task(), worker.get())) {
      return Step.rejected(Reason.TASK_NOT_READY, run.id() + "/" + assign.task());
    }
    if (worker.get().free() == 0 && Requirements.of(run.taskSpec(assign.task())).slot()) {
      return Step.rejected(Reason.WORKER_FULL, assign.worker().value());
    }
    if (run.state() == RunState.QUEUED
        && (state.queue(run.spec().queue()).filter(q -> q.free() > 0).isEmpty()
            || state.lines().group(run.submission()).filter(RunGroup::full).isPresent())) {
      return Step.rejected(Reason.QUEUE_FULL, run.spec().queue());
    }
    assign(step, run, assign.task(), assign.worker());
    return step.accepted(run.id());
  }

  private static void assign(Step step, Run run, int task, WorkerId worker) {
    State state = step.state;
    if (run.state() == RunState.QUEUED) {
      step.emit(new RunEvent.RunStarted(run.id(), state.clockMs()));
    }
    if (!TaskStateCommands.read(step, run, task)) {
      return;
    }
    step.emit(
        new RunEvent.AttemptAssigned(run.id(), task, worker, state.nextFence(), state.clockMs()));
    switch (run.taskSpec(task).action()) {
      case Action.DetachedJob call -> DetachedJobs.start(step, run, task, call);
      case Action.Approval approval when run.task(task).attempts().isEmpty() -> ApprovalCommands.opened(step, run, task, approval);
      case Action.DatasetWait _ -> step.checkWait(new TaskRef(run.id().value(), task));
      default -> {}
    }
  }

  private static boolean mayStart(Run run, Command.AssignAttempt assign) {
    if (assign.task() < 0 || assign.task() >= run.tasks().size() || run.stopped(assign.task())) {
      return false;
    }
    Task task = run.task(assign.task());
    return task.state() == TaskState.READY
        && task.notBeforeMs() == 0
        && task.attempts().size() + 1 == assign.attempt();
  }

  // ---- time ----------------------------------------------------------------------------------

  static Decision passTime(Step step) {
    State state = step.state;
    for (Timer timer : state.indexes().due(state.clockMs(), TIMERS_MAX)) {
      // An earlier timer of this round may have ended the run, or stopped what this one is about.
      if (!state.indexes().timers().contains(timer)) {
        continue;
      }
      RunId id = new RunId(timer.run());
      switch (timer.kind()) {
        case RETRY -> step.emit(new RunEvent.TaskDue(id, timer.task()));
        case ATTEMPT_TIMEOUT -> step.rulesOf(id).stopAttempt(timer.task(), StopCause.TIMEOUT);
        case LATE ->
            step.emit(new RunEvent.RunLate(id, Lateness.text(state.run(id).orElseThrow())));
        case RUN_TIMEOUT -> {
          long timeoutMs = state.run(id).orElseThrow().spec().timeoutMs();
          step.rulesOf(id).stop(StopCause.TIMEOUT, "timed out after " + Spans.text(timeoutMs));
        }
      }
    }
    ScheduleCommands.passTicks(step);
    BackfillCommands.passTicks(step);
    FreshnessCommands.passTime(step);
    step.checkTriggers();
    AlertCommands.close(step);
    forgetOldRequests(step);
    return step.accepted();
  }

  static void forgetOldRequests(Step step) {
    if (step.state.requests().anyOld(step.state.timeMs())) {
      step.emit(new Event.RequestsForgotten(step.state.timeMs()));
    }
  }

  static Decision expireOutput(Step step, StoredOutput.Expiry expiry) {
    step.emit(new Event.OutputExpired(expiry));
    return step.accepted();
  }

  static Decision setClock(Step step, long aheadMs) {
    step.emit(new Event.ClockSet(aheadMs));
    return step.accepted();
  }

  static Decision raiseLevel(Step step, FeatureLevel level) {
    if (step.state.level().isBelow(level)) {
      step.emit(new Event.LevelRaised(level));
    }
    return step.accepted();
  }
}
