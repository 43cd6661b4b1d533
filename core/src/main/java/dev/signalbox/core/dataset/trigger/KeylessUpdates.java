package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Chooses the keys that an update without a key starts, for a job that does not list its keys. */
record KeylessUpdates(TriggerView state, RegisteredJob job) {
  /** The keys whose failures the update will end. Ask before it is recorded. */
  static List<String> failedKeys(TriggerView state, DatasetUpdate update) {
    return state
        .datasets()
        .holds()
        .begunOn(update.dataset(), update.key(), update.content().window())
        .filter(hold -> hold.hasFailed() && !hold.isMerged() && !hold.key().isEmpty())
        .map(Hold::key)
        .toList();
  }

  /**
   * Adds the failed keys, and those that have run the window in a backfill.
   *
   * @param triggered the keys that wait for the window, or that earlier updates have started for it
   */
  List<String> keys(DatasetUpdate update, List<String> triggered, List<String> failed) {
    if (!state.readinessRules().startsFurtherKeys()
        || job.keys().isNone()
        || !job.keys().values().isEmpty()) {
      return triggered;
    }
    Set<String> keys = new TreeSet<>(triggered);
    keys.addAll(failed);
    String dataset = update.dataset();
    DataWindow window = update.content().window();
    if (window != null) {
      ran(dataset, window).forEach(keys::add);
    }
    return List.copyOf(keys);
  }

  private Stream<String> ran(String dataset, DataWindow window) {
    return Versions.keysToOutdate(state, job.name(), dataset, "", window).stream()
        .filter(key -> !key.isEmpty())
        .filter(
            key ->
                state.datasets().parts().runs(job.name(), key).overlapping(window).stream()
                    .anyMatch(part -> part.run() > 0));
  }
}
