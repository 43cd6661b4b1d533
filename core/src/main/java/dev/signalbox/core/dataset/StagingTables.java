package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunInputs;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a replica through staging tables, which are snapshots that jobs make of it. Their updates
 * pass on the changed times, and record which updates of their inputs they contain.
 */
public final class StagingTables {
  private static final long HOUR_MS = 3_600_000;

  private StagingTables() {}

  /** The update, with the changes that it brings if the run has read rows with a date column. */
  public static Announcement withChanges(DatasetFacts state, Run run, Announcement update) {
    String dataset = update.dataset();
    RunInputs inputs = RunMetadata.of(run).inputs();
    if (!state.recordingRules().knowsReplicas()
        || !inputs.key().isEmpty()
        || state.lineage().kindOf(dataset) != DatasetKind.SNAPSHOT
        || ReplicaFacts.field(update, ReplicaFacts.SOURCE).isPresent()) {
      return update;
    }
    Map<String, Long> read = new TreeMap<>(inputs.versions());
    state
        .lineage()
        .ofJob(state.jobs().currentName(run.spec().name()))
        .filter(edge -> Replicas.readsOwnCopy(state, edge))
        .forEach(edge -> read.put(edge.dataset(), lastSeenBy(state, run, edge.dataset())));
    read.keySet().removeIf(input -> !Replicas.isDated(state, input));
    Map<String, Long> before = contents(state, dataset);
    DataWindow given = update.window();
    DataWindow own =
        given == null
            ? null
            : Versions.windowOf(state, run.submission()).filter(given::matches).orElse(given);
    ChangedTimes changes =
        read.entrySet().stream()
            .filter(input -> before.containsKey(input.getKey()))
            .flatMap(
                input ->
                    between(
                        state,
                        input.getKey(),
                        input.getValue(),
                        before.getOrDefault(input.getKey(), 0L)))
            .reduce(timesOf(own), ChangedTimes::and);
    return read.isEmpty() ? update : ReplicaFacts.staged(update, read, changes);
  }

  /** The run's own update of the dataset, or else the last one before the run. */
  private static long lastSeenBy(DatasetFacts state, Run run, String dataset) {
    return state.datasets().get(dataset).orElseThrow().updates().stream()
        .filter(
            each -> each.producer().run() == run.id().value() || each.timeMs() <= run.createdMs())
        .mapToLong(DatasetUpdate::number)
        .max()
        .orElse(0);
  }

  /**
   * The known changes between two updates. The others need not be passed on, because {@link
   * Replicas#readersOf their readers} are outdated already.
   */
  private static Stream<ChangedTimes> between(
      DatasetFacts state, String dataset, long one, long other) {
    return state.datasets().get(dataset).orElseThrow().updates().stream()
        .filter(
            each -> each.number() > Math.min(one, other) && each.number() <= Math.max(one, other))
        .flatMap(each -> Replicas.changes(state, each).stream())
        .map(ChangedTimes::listed);
  }

  /** As for any snapshot, a new version concerns the runs for its own window. */
  private static ChangedTimes timesOf(@Nullable DataWindow window) {
    if (window == null) {
      return new ChangedTimes(List.of(), true, false);
    }
    long toMs = Math.floorDiv(window.tick().toMs(), HOUR_MS) * HOUR_MS;
    long fromMs = Math.ceilDiv(window.tick().fromMs(), HOUR_MS) * HOUR_MS;
    if (fromMs >= toMs) {
      fromMs = Math.floorDiv(window.tick().fromMs(), HOUR_MS) * HOUR_MS;
      toMs = fromMs + HOUR_MS;
    }
    var span = new ChangedTimes.Span(ChangedTimes.Kind.INSTANT, fromMs, toMs);
    return new ChangedTimes(List.of(span), false, false);
  }

  /** For each input, the last update that the staging table contains. */
  private static Map<String, Long> contents(DatasetFacts state, String dataset) {
    return Replicas.lastOfRun(state, dataset).map(ReplicaFacts::stagedFrom).orElse(Map.of());
  }

  /** The changes that a reader of the dataset lacks, because a staging table is outdated. */
  static ChangedTimes pending(DatasetFacts state, String dataset) {
    ChangedTimes pending = ChangedTimes.NONE;
    Set<String> seen = new TreeSet<>();
    for (Deque<String> open = new ArrayDeque<>(List.of(dataset)); !open.isEmpty(); ) {
      String table = open.remove();
      Map<String, Long> inputs = contents(state, table);
      inputs.keySet().stream().filter(seen::add).forEach(open::add);
      if (!inputs.isEmpty() && isOutdated(state, table)) {
        pending =
            inputs.entrySet().stream()
                .flatMap(
                    input ->
                        Replicas.changesSince(state, input.getKey(), input.getValue()).stream())
                .reduce(pending, ChangedTimes::and);
      }
    }
    return pending;
  }

  private static boolean isOutdated(DatasetFacts state, String table) {
    return state.lineage().producersOf(table).stream()
        .anyMatch(job -> state.datasets().parts().outdatedRuns(job).findAny().isPresent());
  }

  /** Whether the dataset is a snapshot that is made of a replica. */
  public static boolean includes(DatasetFacts state, String dataset) {
    return state.recordingRules().knowsReplicas()
        && state.lineage().kindOf(dataset) == DatasetKind.SNAPSHOT
        && !Replicas.readFor(state, dataset).isEmpty();
  }

  /**
   * Whether a staging table that has not reached the window is about to, or should have. {@code
   * sources} are its producers, and the jobs that trigger them.
   */
  static boolean isBehind(
      DatasetFacts state, String dataset, DataWindow window, Set<String> sources) {
    Lineage lineage = state.lineage();
    return includes(state, dataset)
        && sources.stream().allMatch(job -> isDue(state, job, window))
        && Stream.concat(Stream.of(dataset), Replicas.inputsOf(lineage, dataset).stream())
            .filter(each -> lineage.kindOf(each) == DatasetKind.SNAPSHOT)
            .filter(each -> sources.containsAll(lineage.producersOf(each)))
            .anyMatch(
                each ->
                    state.datasets().coverage(each).reaches(window)
                        || Replicas.isOverdue(state, each, lineage.producersOf(each)));
  }

  /** A daily job does not wait for a weekly staging table. */
  private static boolean isDue(DatasetFacts state, String job, DataWindow window) {
    Rollup rollup =
        state.jobs().get(job).map(each -> each.schedule().datasets().rollup()).orElse(null);
    return rollup == null
        || DataWindow.at(rollup, window.tick().toMs() - 1).tick().toMs() <= state.clockMs();
  }
}
