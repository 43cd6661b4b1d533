package dev.signalbox.core.dataset;

import dev.signalbox.core.job.CheckedTasks;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads from a dataset's updates whether it is a current replica, and which rows have changed. */
public final class Replicas {
  private Replicas() {}

  /** The last update that a run has made, if it is a replica's. */
  public static Optional<Announcement> lastCopy(DatasetFacts state, String dataset) {
    return lastOfRun(state, dataset)
        .filter(update -> ReplicaFacts.field(update, ReplicaFacts.SOURCE).isPresent());
  }

  /** The first window of a replica or its staging table, which has the earlier rows too. */
  public static Optional<DataWindow> firstWindow(DatasetFacts state, String dataset) {
    return lastOfRun(state, dataset)
        .filter(ReplicaFacts::isCopy)
        .filter(_ -> state.lineage().kindOf(dataset) == DatasetKind.SNAPSHOT)
        .flatMap(_ -> state.datasets().coverage(dataset).first());
  }

  /** Whether the dataset's updates say which times have changed. */
  public static boolean isDated(DatasetFacts state, String dataset) {
    return lastOfRun(state, dataset).flatMap(ReplicaFacts::changes).isPresent();
  }

  /** Whether the dataset is a replica whose copies change earlier rows without saying which. */
  public static boolean isUndated(DatasetFacts state, String dataset) {
    return state.lineage().kindOf(dataset) == DatasetKind.SNAPSHOT
        && lastCopy(state, dataset).isPresent()
        && !isDated(state, dataset);
  }

  static Optional<Announcement> lastOfRun(DatasetFacts state, String dataset) {
    return state
        .datasets()
        .get(dataset)
        .filter(_ -> state.recordingRules().knowsReplicas())
        .flatMap(Replicas::lastOfRun);
  }

  static Optional<Announcement> lastOfRun(Dataset dataset) {
    return dataset.updates().reversed().stream()
        .filter(update -> update.producer().run() > 0)
        .findFirst()
        .map(DatasetUpdate::content);
  }

  /** Whether the dataset is a replica for which a copy has failed, or was due, since its last. */
  static boolean isBehind(DatasetFacts state, String dataset, Set<String> sources) {
    return lastCopy(state, dataset).isPresent() && isOverdue(state, dataset, sources);
  }

  /** Whether a write has failed, or one of these jobs was due, since the last update. */
  static boolean isOverdue(DatasetFacts state, String dataset, Set<String> sources) {
    long copiedMs = state.datasets().get(dataset).map(each -> each.last().timeMs()).orElse(0L);
    return state.datasets().holds().begunOn(dataset, "", null).anyMatch(Hold::hasFailed)
        || sources.stream()
            .flatMap(job -> state.plan(job).stream())
            .anyMatch(
                plan ->
                    plan.lastPassedMs(state.clockMs()) > copiedMs
                        || (plan.ticks().isEmpty() && (plan.paused() || plan.needsTicks())));
  }

  /** Empty unless the update is of a replica with a date column, or of its staging table. */
  public static Optional<ChangedTimes> changes(DatasetFacts state, DatasetUpdate update) {
    return state.recordingRules().knowsReplicas()
        ? ReplicaFacts.changes(update.content())
        : Optional.empty();
  }

  /** The update's {@link #changes} or, for the copy of a window, the times that rows have left. */
  public static Optional<ChangedTimes> changedOrLeft(DatasetFacts state, DatasetUpdate update) {
    return changes(state, update)
        .or(
            () ->
                ReplicaFacts.field(update.content(), ReplicaFacts.MOVED)
                    .filter(_ -> state.recordingRules().knowsReplicas())
                    .map(ChangedTimes::parse));
  }

  /** What has changed after this update. Empty if the dataset's copies do not say. */
  public static Optional<ChangedTimes> changesSince(
      DatasetFacts state, String dataset, long number) {
    if (!isDated(state, dataset)) {
      return Optional.empty();
    }
    List<DatasetUpdate> listed = state.datasets().get(dataset).orElseThrow().updates();
    return Optional.of(
        listed.stream()
            .filter(update -> update.number() > number)
            .map(update -> changes(state, update).orElse(ChangedTimes.ALL))
            .reduce(
                listed.getFirst().number() > number + 1 ? ChangedTimes.ALL : ChangedTimes.NONE,
                ChangedTimes::and));
  }

  /** The jobs that read the replica directly, or through snapshots such as staging tables. */
  public static Set<String> readersOf(DatasetFacts state, String replica) {
    Lineage lineage = state.lineage();
    Set<String> readers = new LinkedHashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(replica));
    madeInOwnJob(state, replica)
        .filter(output -> lineage.kindOf(output) == DatasetKind.SNAPSHOT)
        .forEach(open::add);
    while (!open.isEmpty()) {
      lineage.consumersOf(open.remove()).stream()
          .filter(readers::add)
          .flatMap(job -> lineage.outputsOf(job).stream())
          .filter(output -> lineage.kindOf(output) == DatasetKind.SNAPSHOT)
          .forEach(open::add);
    }
    return readers;
  }

  /** Whether a job reads a replica that it copies itself, which is none of its inputs. */
  static boolean readsOwnCopy(DatasetFacts state, DatasetEdge edge) {
    return edge.kind() == DatasetEdge.Kind.READS
        && !edge.task().endsWith(CheckedTasks.SUFFIX)
        && lastCopy(state, edge.dataset()).isPresent()
        && state.lineage().producersOf(edge.dataset()).contains(edge.job());
  }

  /** The datasets that the replication's further tasks make of the replica. */
  static Stream<String> madeInOwnJob(DatasetFacts state, String replica) {
    return state
        .lineage()
        .ofDataset(replica)
        .filter(edge -> readsOwnCopy(state, edge))
        .flatMap(edge -> state.lineage().outputsOf(edge.job()).stream())
        .distinct()
        .filter(output -> lastCopy(state, output).isEmpty());
  }

  /** The replicas from which the dataset is made, directly or through snapshots. */
  public static List<String> readFor(DatasetFacts state, String dataset) {
    return inputsOf(state.lineage(), dataset).stream()
        .filter(input -> lastCopy(state, input).isPresent())
        .toList();
  }

  /** The inputs of the dataset's producers and, for each that is a snapshot, its inputs too. */
  static Set<String> inputsOf(Lineage lineage, String dataset) {
    Set<String> inputs = new LinkedHashSet<>();
    for (Deque<String> open = new ArrayDeque<>(List.of(dataset)); !open.isEmpty(); ) {
      lineage.producersOf(open.remove()).stream()
          .flatMap(job -> lineage.inputsOf(job).stream())
          .filter(inputs::add)
          .filter(input -> lineage.kindOf(input) == DatasetKind.SNAPSHOT)
          .forEach(open::add);
    }
    return inputs;
  }

  /** Whether the job's run for the window has read a changed row. */
  public static boolean concerns(
      DatasetFacts state, String job, ChangedTimes changes, DataWindow window) {
    return state.lineage().kindOfJob(job) == DatasetKind.SNAPSHOT
        ? changes.precedes(window)
        : changes.touches(window);
  }

  /** The windows of these runs that have read a changed row, and whose results still count. */
  public static Stream<DataWindow> affected(DatasetFacts state, Parts runs, ChangedTimes changes) {
    PartLog log = runs.log();
    Stream<Part> near =
        state.lineage().kindOfJob(runs.job()) == DatasetKind.SNAPSHOT
            ? log.newest().stream()
            : (changes.all() || changes.columns())
                ? log.all()
                : changes.spans().stream().flatMap(span -> log.overlapping(span.surroundings()));
    return near.map(PartLog::windowOf)
        .distinct()
        .filter(window -> concerns(state, runs.job(), changes, window));
  }

  /** Marks the key's runs that have read a changed row. */
  public static void outdate(
      Step<? extends DatasetView> step, String job, String key, ChangedTimes changes) {
    Parts runs = step.state().datasets().parts().runs(job, key);
    PartLog log = runs.log();
    for (DataWindow window : affected(step.state(), runs, changes).toList()) {
      log = log.withOutdated(window, window::equals);
    }
    Part whole = runs.whole();
    Parts next =
        runs.with(
            log,
            (whole != null && log.chunks().isEmpty() && !changes.equals(ChangedTimes.NONE))
                ? whole.outdated(true)
                : whole);
    if (!next.equals(runs)) {
      Versions.store(step, next);
    }
    if (changes.spans().stream().anyMatch(span -> runs.hasDropped(span.surroundings()))) {
      Forgotten.add(step, Forgotten.Kind.OUTDATED, true, job, log.startMs());
    }
  }
}
