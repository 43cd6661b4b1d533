package dev.signalbox.core.attempt;

import dev.signalbox.core.attempt.AttemptCommand.AssignTasks;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.Placement;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.queue.ReservationRules;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs {@link Placement} on the leader, for a command that records the result. Each choice depends
 * on the earlier ones, so the planner applies them to the ready queues, and undoes them at the end.
 * The caller must hold the state's lock.
 */
public final class AssignmentPlanner {
  /** The most assignments in one command. The next command has the rest. */
  private static final int ASSIGNMENTS_MAX = 1_000;

  private final AttemptView state;
  private final ReadyQueues readyQueues;
  private final Map<Long, Run> changedRuns = new TreeMap<>();
  private final Deque<Runnable> undo = new ArrayDeque<>();

  private AssignmentPlanner(AttemptView state) {
    this.state = state;
    this.readyQueues = state.readyQueues();
  }

  /** Places waiting tasks on the workers that {@code fill} allows. Empty if none can start. */
  public static Optional<AssignTasks> plan(AttemptView state, AttemptCommand.Fill fill) {
    if (!state.placementRules().isPlannedByLeader()) {
      return Optional.empty();
    }
    AssignmentPlanner planner = new AssignmentPlanner(state);
    try {
      List<AssignTasks.Assignment> chosen = planner.choose(fill);
      return chosen.isEmpty() ? Optional.empty() : Optional.of(new AssignTasks(chosen));
    } finally {
      planner.undo.forEach(Runnable::run);
    }
  }

  /** Assigns every task that can start, as a leader would, for a state that has no Raft log. */
  public static void assignAll(
      AttemptView state, AttemptCommand.Fill fill, Consumer<Command> apply) {
    apply.accept(fill);
    for (var next = plan(state, fill); next.isPresent(); next = plan(state, fill)) {
      apply.accept(next.get());
    }
  }

  private List<AssignTasks.Assignment> choose(AttemptCommand.Fill fill) {
    List<AssignTasks.Assignment> chosen = new ArrayList<>();
    ReservationRules rules = state.placementRules().reservations(state, state.clockMs());
    while (chosen.size() < ASSIGNMENTS_MAX) {
      Placement.Choice next =
          Placement.next(readyQueues, fill.eligible(readyQueues), rules).orElse(null);
      if (next == null) {
        break;
      }
      if (chosen.isEmpty()) {
        undo.push(readyQueues.namespaces().saveShares());
      }
      chosen.add(new AssignTasks.Assignment(next.task(), next.worker().id()));
      assume(next.task(), next.worker().id());
    }
    return chosen;
  }

  private void assume(TaskRef ref, WorkerId worker) {
    Run run = changedRuns.getOrDefault(ref.run(), state.run(ref));
    if (run.state() == RunState.QUEUED) {
      run = assume(run, new RunEvent.RunStarted(run.id(), state.clockMs()));
    }
    if (run.task(ref.task()).state() == TaskState.READY) {
      run =
          assume(
              run,
              new RunEvent.AttemptAssigned(
                  run.id(), ref.task(), worker, state.nextFence(), state.clockMs(), 0));
    }
    changedRuns.put(ref.run(), run);
  }

  private Run assume(Run before, RunEvent event) {
    Run after = RunEvolution.evolve(before, event);
    int task = RunEvolution.taskOf(event);
    readyQueues.namespaces().chargeFairShare(event, before);
    replace(before, after, task);
    undo.push(() -> replace(after, before, task));
    return after;
  }

  private void replace(Run from, Run to, int task) {
    if (task == RunEvolution.WHOLE_RUN) {
      readyQueues.delist(from);
      readyQueues.enlist(to);
    } else {
      readyQueues.delist(from, task);
      readyQueues.enlist(to, task);
    }
  }
}
