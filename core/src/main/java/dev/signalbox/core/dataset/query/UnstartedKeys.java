package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.trigger.Gaps;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.Quoting;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An update without a key counts for every key that the dataset has ever had, but starts only those
 * that had its window. Only the user knows whether the others have data, so these texts ask.
 */
public record UnstartedKeys(DatasetFacts state) {
  /** The waits for any further windows advise their own commands. */
  private static final int COMMANDS_MAX = 4;

  /** A warning for each visible job that now lacks runs. Ask after the update is recorded. */
  public List<String> warnings(String dataset, DataWindow window, Predicate<String> visible) {
    return state.lineage().jobsOf(dataset, DatasetEdge.Kind.ON).stream()
        .filter(visible)
        .flatMap(name -> state.jobs().get(name).stream())
        .filter(job -> findsKeys(job) && hasOtherInputs(job, dataset, window))
        .flatMap(job -> warning(job, dataset, window).stream())
        .toList();
  }

  private static boolean findsKeys(RegisteredJob job) {
    return !job.keys().isNone()
        && job.keys().values().isEmpty()
        && TriggerWindows.applyTo(job.schedule());
  }

  private Optional<String> warning(RegisteredJob job, String dataset, DataWindow window) {
    List<String> listed = state.lineage().expectedKeys(job).values();
    List<String> keys =
        (listed.isEmpty() ? state.datasets().parts().keys(dataset) : listed.stream())
            .filter(key -> !isStarted(job.name(), key, window))
            .toList();
    return keys.stream()
        .findFirst()
        .map(
            first ->
                "the update counts for all keys, but %s does not start for %s that it has not run in this window, such as %s; if they have data, run: signalbox repair %1$s --from %s%s"
                    .formatted(
                        job.name(),
                        keys.size() == 1 ? "1 key" : keys.size() + " keys",
                        Quoting.quote(first),
                        window.start(),
                        ifNoData(job, window)));
  }

  private boolean isStarted(String job, String key, DataWindow window) {
    Inbox inbox = state.datasets().inbox(job, key);
    return state.datasets().isDeferred(DeferredKeys.Kind.TRIGGER::equals, job, key)
        || inbox.overlapping(window).findAny().isPresent()
        || inbox.runs().windows().overlaps(window)
        || state.datasets().parts().runs(job, key).coverage().overlaps(window);
  }

  /** Otherwise their updates may still bring the keys. */
  private boolean hasOtherInputs(RegisteredJob job, String dataset, DataWindow window) {
    return job.schedule()
        .datasets()
        .trigger()
        .missing(name -> name.equals(dataset) || Completeness.has(state, name, "", window, 0))
        .isEmpty();
  }

  /** A note on the first of these runs that only an update without a key calls for. */
  Optional<String> note(RegisteredJob job, List<RepairPlan.Item> runs) {
    for (RepairPlan.Item run : findsKeys(job) ? runs : List.<RepairPlan.Item>of()) {
      state.checkpoint();
      DataWindow window = run.window();
      if (window != null
          && run.reason() == RepairPlan.Reason.MISSING
          && isPresumed(job, run.key(), window)) {
        return Optional.of(
            "lacks runs for keys such as %s, because its input was updated without a key for %s%s"
                .formatted(Quoting.quote(run.key()), window, ifNoData(job, window)));
      }
    }
    return Optional.empty();
  }

  private boolean isPresumed(RegisteredJob job, String key, DataWindow window) {
    return state.lineage().triggersOf(job.name()).stream()
        .flatMap(input -> state.datasets().parts().shares(input, key))
        .flatMap(share -> share.log().overlapping(window))
        .anyMatch(Part::isPresumed);
  }

  /** A job with its own {@code window} lacks the longer windows that this one is part of. */
  private String ifNoData(RegisteredJob job, DataWindow window) {
    Rollup rollup = job.schedule().datasets().rollup();
    String commands =
        (rollup == null ? Stream.of(window) : window.split(rollup))
            .flatMap(
                own ->
                    state.lineage().outputsOf(job.name()).stream()
                        .map(name -> Gaps.declareEmpty(name, own)))
            .limit(COMMANDS_MAX)
            .collect(Collectors.joining(" && "));
    return commands.isEmpty() ? "" : "; if such keys have no data, run: " + commands;
  }
}
