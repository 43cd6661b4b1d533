package dev.signalbox.core.queue;

import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import java.util.Optional;

/** The rules of placement that differ between feature levels. */
public class PlacementRules {
  /** Whether the leader runs {@link Placement}, and writes the result to the Raft log. */
  public boolean isPlannedByLeader() {
    return true;
  }

  public ReservationRules reservations(QueueView state, long nowMs) {
    return new ReservationRules(state, nowMs);
  }

  /**
   * The namespace's default resources for the task. The default for memory is raised to the task's
   * own {@code limits.memory}, as far as the quota allows.
   */
  public Resources defaults(Quota quota, TaskSpec task) {
    long defaultBytes = quota.defaultResources().get(Resources.MEMORY);
    long maxBytes = quota.resourcesMax().get(Resources.MEMORY);
    long ownBytes =
        Math.min(task.limits().memoryBytes(), maxBytes == 0 ? Long.MAX_VALUE : maxBytes);
    return defaultBytes > 0 && ownBytes > defaultBytes
        ? quota.defaultResources().with(Resources.MEMORY, ownBytes)
        : quota.defaultResources();
  }

  /** What a waiting task needs. A skipped task that stands for its queued run needs only a slot. */
  public Requirements requirements(Run run, int task) {
    return run.task(task).state().terminal() ? Requirements.ANY_WORKER : ofReady(run, task);
  }

  /** What a task needs in order to start. */
  public final Requirements ofReady(Run run, int task) {
    Requirements asked = Requirements.of(run, task);
    return isPassive(run.taskSpec(task)) ? asked.asPassive() : asked;
  }

  /** Whether the task uses nothing of its machine, like an approval or a timer. */
  final boolean isPassive(TaskSpec task) {
    return hasPassiveWaits()
        && switch (task.action()) {
          case Action.Approval _,
              Action.Until _,
              Action.Delay _,
              Action.DatasetWait _,
              Action.AwaitedJob _ ->
              true;
          case Action.Program _,
              Action.Probe _,
              Action.NestedJob _,
              Action.DetachedJob _,
              Action.Loop _,
              Action.Fake _ ->
              false;
        };
  }

  /** Whether approvals and timers are {@link Requirements#passive}. */
  public boolean hasPassiveWaits() {
    return true;
  }

  /** Whether this task's change alters what its queued run needs. Rare, because that is costly. */
  public boolean reindexes(Run before, Run after, int task) {
    return isPlannedByLeader()
        && before.state() == RunState.QUEUED
        && Waiting.isFirstSkipped(before, task) != Waiting.isFirstSkipped(after, task);
  }

  /** Whether a drain moves the worker's waits, such as approvals, to other workers. */
  public boolean movesWaits() {
    return true;
  }

  /** Whether {@link UnmetRequests} and {@link AwaitedRuns} unblock runs that could never go on. */
  public boolean unblocksRuns() {
    return true;
  }

  /**
   * The next assignment that needs no heuristic. If only one ready queue has tasks that may start,
   * nothing competes with its first task. Assigning that one here saves a Raft commit.
   */
  public Optional<Placement.Choice> next(ReadyQueues readyQueues, EligibleWorkers workers) {
    Optional<Placement.Choice> choice = Optional.empty();
    int competing = 0;
    for (Demand demand : readyQueues.demands()) {
      for (var waiting : demand.byQueue().entrySet()) {
        Demand.QueueKey key = waiting.getKey();
        if (!key.begun() && !readyQueues.hasRoom(key.queue())) {
          continue;
        }
        if (++competing > 1) {
          return Optional.empty();
        }
        if (readyQueues.isWithinLimits(demand, key)) {
          choice =
              Optional.ofNullable(
                      workers.leastBusy(demand, worker -> readyQueues.suits(worker, demand, key)))
                  .map(worker -> new Placement.Choice(waiting.getValue().first(), worker));
        }
      }
    }
    return choice;
  }
}
