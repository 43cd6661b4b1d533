package dev.signalbox.core.compat;

import dev.signalbox.core.queue.EligibleWorkers;
import dev.signalbox.core.queue.Placement;
import dev.signalbox.core.queue.PlacementRules;
import dev.signalbox.core.queue.ReadyQueues;
import java.util.Optional;

/**
 * Up to feature level 5, every server runs the placement heuristic when it applies a log entry.
 * Before {@link Placement} first changes its choices, it must be copied here, once. {@code
 * PlannedPlacementTest} fails if the choices of level 5 change.
 */
final class OldPlacement extends PlacementRules {
  @Override
  public boolean isPlannedByLeader() {
    return false;
  }

  @Override
  public Optional<Placement.Choice> next(ReadyQueues readyQueues, EligibleWorkers workers) {
    return Placement.next(readyQueues, workers);
  }
}
