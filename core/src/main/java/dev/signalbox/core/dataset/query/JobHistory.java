package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.PartIndex;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** Where a job's history begins. A repair looks for missing windows from there on. */
final class JobHistory {
  private final RegisteredJob job;

  /** By key. The empty key includes all others. */
  private final Map<String, Long> starts = new LinkedHashMap<>();

  private final Map<String, Long> firstEnds = new LinkedHashMap<>();

  /** The first recorded windows of the keys whose coverage may have lost earlier ones. */
  private final Map<String, DataWindow> recordedFrom = new LinkedHashMap<>();

  JobHistory(DatasetFacts state, RegisteredJob job) {
    this.job = job;
    PartIndex index = state.datasets().parts();
    for (String dataset : state.lineage().declaredOutputsOf(job.name())) {
      if (state.lineage().requiredWriters(dataset).size() < 2) {
        add("", state.datasets().coverage(dataset));
      }
      index
          .shares(dataset)
          .filter(each -> each.job().equals(job.name()))
          .forEach(each -> add(each.key(), each.coverage()));
    }
    index.runs(job.name()).forEach(each -> add(each.key(), each.coverage()));
    state
        .datasets()
        .holds()
        .failuresOf(job.name())
        .forEach(hold -> Optional.ofNullable(hold.window()).ifPresent(own -> add(hold.key(), own)));
    if (job.schedule().isNone()) {
      starts.merge("", job.versions().getFirst().timeMs(), Math::min);
    }
  }

  private void add(String key, Coverage coverage) {
    coverage.first().ifPresent(first -> add(key, first));
    // A full coverage drops its earliest windows. Repairs may since have closed some of its gaps.
    if (coverage.series().size() >= Coverage.SERIES_MAX / 2) {
      recordedFrom.merge(
          key, coverage.first().orElseThrow(), BinaryOperator.minBy(DataWindow.ORDER));
    }
  }

  private void add(String key, DataWindow window) {
    starts.merge("", window.tick().fromMs(), Math::min);
    starts.merge(key, window.tick().fromMs(), Math::min);
    firstEnds.merge("", window.tick().toMs(), Math::min);
    firstEnds.merge(key, window.tick().toMs(), Math::min);
  }

  /** Whether a scheduled window is older than the first. Rolling windows still overlap that. */
  boolean predates(String key, DataWindow window) {
    return !job.schedule().isNone()
        && window.tick().fromMs() < knownMs(key)
        && window.tick().toMs() < firstEnds.getOrDefault(key, 0L);
  }

  /** The start of all keys, or {@link Long#MAX_VALUE} if the job has no history. */
  long startMs() {
    return starts.getOrDefault("", Long.MAX_VALUE);
  }

  /**
   * A key of a schedule begins with its own first window, and one of a triggered job with the job.
   */
  long startMs(String key) {
    return forgottenBefore(key).map(first -> first.tick().fromMs()).orElseGet(() -> knownMs(key));
  }

  private long knownMs(String key) {
    return starts.getOrDefault(job.schedule().isNone() ? "" : key, Long.MAX_VALUE);
  }

  /** The first recorded window, if the job is older and may have written others before it. */
  Optional<DataWindow> forgottenBefore(String key) {
    return Optional.ofNullable(recordedFrom.get(key))
        .filter(first -> knownMs(key) < first.tick().fromMs() - first.lengthMs());
  }
}
