package dev.signalbox.core.queue;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Requeue;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.WorkerId;
import java.util.function.ObjIntConsumer;

/** Decides what happens to the attempts of a worker that is drained or shuts down. */
public final class Drains {
  /** Beyond this many drains, those of workers that have left are forgotten. */
  private static final int DRAINED_MAX = 1_000;

  private Drains() {}

  static Decision drain(Step<? extends QueueView> step, QueueCommand.DrainWorker drain) {
    QueueView state = step.state();
    boolean moves = drain.drained() && state.placementRules().movesWaits();
    WorkerPolicy policy = state.readyQueues().policy();
    if (moves && policy.drained().size() >= DRAINED_MAX) {
      for (WorkerId id : policy.drained().stream().map(WorkerId::new).toList()) {
        policy = state.worker(id).isPresent() ? policy : policy.withDrained(id, false);
      }
    }
    long earlierMs = policy.deadlines().getOrDefault(drain.worker().value(), 0L);
    long timeMs = drain.deadlineMs() > 0 ? state.timeMs() + drain.deadlineMs() : earlierMs;
    policy = policy.withDrained(drain.worker(), drain.drained());
    var _ =
        QueueDecisions.change(
            step, policy.withDeadline(drain.worker(), drain.drained() ? timeMs : 0));
    if (moves) {
      // A wait that no other worker can take stays, so that it can still end.
      forEachAttempt(
          step,
          drain.worker(),
          (run, task) -> {
            if (onlyWaits(run, task)
                && new Shortages(state.readyQueues()).noWorker(run, task).isEmpty()) {
              move(step, run, task);
            }
          });
    }
    return step.accepted();
  }

  /** Stops the programs of the workers whose deadline has passed. Their pods are handed over. */
  public static void passTime(Step<? extends QueueView> step) {
    ReadyQueues queues = step.state().readyQueues();
    for (var deadline : queues.policy().deadlines().entrySet()) {
      if (deadline.getValue() <= step.state().timeMs()) {
        WorkerId worker = new WorkerId(deadline.getKey());
        step.emit(new QueueEvent.PolicyChanged(queues.policy().withDeadline(worker, 0)));
        forEachAttempt(
            step,
            worker,
            (run, task) -> {
              if (Adoption.isPossible(run, task)) {
                step.rulesOf(run.id()).handOver(task);
              } else if (Requirements.of(run, task).slot()) {
                step.rulesOf(run.id()).stopAttempt(task, StopCause.DRAIN);
              }
            });
      }
    }
  }

  /** Whether the worker has an attempt that no other worker could continue. */
  public static boolean isBusy(QueueView state, WorkerId id) {
    return state.worker(id).stream()
        .flatMap(worker -> worker.held().stream())
        .anyMatch(
            ref ->
                !onlyWaits(state.run(ref), ref.task())
                    && !Adoption.isPossible(state.run(ref), ref.task()));
  }

  static Decision deregister(Step<? extends QueueView> step, WorkerId worker) {
    if (isBusy(step.state(), worker)) {
      return Step.rejected(Reason.WORKER_FULL, worker.value());
    }
    forEachAttempt(
        step,
        worker,
        (run, task) -> {
          if (onlyWaits(run, task)) {
            move(step, run, task);
          } else {
            step.rulesOf(run.id()).handOver(task);
          }
        });
    if (step.state().worker(worker).isPresent()) {
      step.emit(new QueueEvent.WorkerLost(worker));
    }
    return step.accepted();
  }

  private static void forEachAttempt(
      Step<? extends QueueView> step, WorkerId id, ObjIntConsumer<Run> action) {
    QueueView state = step.state();
    for (TaskRef ref : state.worker(id).stream().flatMap(each -> each.held().stream()).toList()) {
      action.accept(state.run(ref), ref.task());
    }
  }

  private static boolean onlyWaits(Run run, int task) {
    return !Requirements.of(run, task).slot()
        && !run.liveAttempt(task).stop().requested()
        && run.taskSpec(task).hasRoomAfter(run.task(task).attempts().size());
  }

  private static void move(Step<? extends QueueView> step, Run run, int task) {
    String why = "worker " + run.liveAttempt(task).worker() + " is leaving; the wait continues";
    // A probe has a log, whose end may not have reached a server.
    Outcome outcome =
        run.taskSpec(task).action() instanceof Action.Probe
            ? Outcome.lost(ErrorCode.EXEC_REQUEUED, why)
            : Requeue.outcome(why);
    step.rulesOf(run.id()).attemptEnded(task, outcome, 0);
  }
}
