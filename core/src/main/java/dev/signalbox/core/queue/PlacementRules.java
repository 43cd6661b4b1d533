package dev.signalbox.core.queue;

import java.util.Optional;

/** Decides which tasks the state machine assigns by itself, and which it leaves to the leader. */
public class PlacementRules {
  /** Whether the leader runs {@link Placement}, and writes the result to the Raft log. */
  public boolean isPlannedByLeader() {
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
