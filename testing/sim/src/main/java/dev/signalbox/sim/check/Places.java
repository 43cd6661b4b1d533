package dev.signalbox.sim.check;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.sim.world.World;
import dev.signalbox.worker.engine.fake.FakeProcesses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The ground truth about attempts on all simulated machines: which run, and how each ended. */
public final class Places {
  /** The task processes of one machine. */
  public interface Place {
    FakeProcesses processes();

    List<AttemptKey> living();

    /** The attempt's real outcome. Empty if it is still running or unknown. */
    Optional<Outcome> outcome(AttemptKey key);
  }

  private final List<Place> all = new ArrayList<>();
  private final Set<AttemptKey> succeeded = new HashSet<>();

  public void add(Place place) {
    all.add(place);
  }

  /** Records an end, which counts even if the task supervisor loses it in a power failure. */
  public void ended(AttemptKey key, Outcome outcome) {
    if (outcome.state() == AttemptState.SUCCEEDED) {
      succeeded.add(key);
    }
  }

  public boolean lives(AttemptKey key) {
    return all.stream().anyMatch(place -> place.processes().lives(key));
  }

  boolean succeeded(AttemptKey key) {
    return succeeded.contains(key);
  }

  /** The attempt's real outcome. Empty if it is still running or never started. */
  public Optional<Outcome> outcome(AttemptKey key) {
    return all.stream().flatMap(place -> place.outcome(key).stream()).findFirst();
  }

  List<AttemptKey> living() {
    return all.stream().flatMap(place -> place.living().stream()).toList();
  }

  /** Advances to the next event of the simulation or of a simulated task process. */
  public void next(World world) {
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
