package dev.signalbox.sim;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The ground truth about attempts on all simulated machines: which run, and how each ended. */
final class Places {
  private final List<SimProcesses> all = new ArrayList<>();

  void add(SimProcesses place) {
    all.add(place);
  }

  boolean lives(AttemptKey key) {
    return all.stream().anyMatch(place -> place.lives(key));
  }

  /** The attempt's real outcome. Empty if it is still running or never started. */
  Optional<Outcome> outcome(AttemptKey key) {
    return all.stream().flatMap(place -> place.outcome(key).stream()).findFirst();
  }

  boolean succeeded(AttemptKey key) {
    return all.stream().anyMatch(place -> place.succeeded(key));
  }

  List<AttemptKey> living() {
    return all.stream().flatMap(place -> place.living().stream()).toList();
  }

  /** Advances to the next event of the simulation or of a simulated task process. */
  void next(World world) {
    long dueMs = nextDueMs();
    if (dueMs <= world.nextMs()) {
      world.advanceTo(dueMs);
      all.forEach(place -> place.processes().advance(world.trueMs()));
    } else {
      world.step();
    }
  }

  private long nextDueMs() {
    return all.stream()
        .mapToLong(place -> place.processes().nextDueMs().orElse(Long.MAX_VALUE))
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
