package dev.signalbox.server.raft.leader;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the task assignment command that ends each log entry. It names the workers that may get
 * tasks or, if that is much shorter, those that may not.
 */
final class FillCommands {
  /**
   * A list of up to this many workers is smaller than the rest of an entry, so it is not inverted.
   */
  private static final int LISTED_MAX = 8;

  private final State state;

  /** Workers whose registration is proposed but not yet applied. */
  private final Set<WorkerId> registering = new HashSet<>();

  private List<WorkerId> working;
  private volatile AttemptCommand.Fill current;

  FillCommands(State state, WorkerId own) {
    this.state = state;
    working = List.of(own);
    current = new AttemptCommand.FillSlots(working);
  }

  /** The task assignment command for the next log entry. May be called by any thread. */
  AttemptCommand.Fill current() {
    return current;
  }

  /** Restricts task assignment to these workers, which must be sorted by id. */
  void choose(List<WorkerId> chosen) {
    working = chosen;
    if (chosen.size() > LISTED_MAX && state.level().has(Feature.LARGE_CLUSTERS)) {
      Set<WorkerId> excluded = new HashSet<>(registering);
      state.workers().forEach(worker -> excluded.add(worker.id()));
      chosen.forEach(excluded::remove);
      if (excluded.size() < chosen.size()) {
        current = new AttemptCommand.FillSlotsExcept(List.copyOf(excluded));
        return;
      }
    }
    current = new AttemptCommand.FillSlots(chosen);
  }

  /** Excludes a new worker until it has a lease. Call it before proposing the registration. */
  void registering(WorkerId worker) {
    if (registering.add(worker)) {
      choose(working);
    }
  }

  void registered(WorkerId worker) {
    registering.remove(worker);
  }
}
