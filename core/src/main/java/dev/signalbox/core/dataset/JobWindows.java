package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the recorded facts which windows a job has run, and for which it needs a run. An
 * instance caches its answers, so use it only while the state does not change.
 */
public class JobWindows {
  /** A null window stands for any. */
  public record Subject(String dataset, String key, @Nullable DataWindow window) {}

  protected final DatasetFacts state;
  protected final Lineage lineage;
  protected final PartIndex index;
  protected final Holds holds;
  private final Map<Subject, Optional<Part>> latest = new LinkedHashMap<>();

  public JobWindows(DatasetFacts state) {
    this.state = state;
    this.lineage = state.lineage();
    this.index = state.datasets().parts();
    this.holds = state.datasets().holds();
  }

  /** The newest part that a reader of this key and window sees. */
  public Optional<Part> latest(String dataset, String key, DataWindow window) {
    return latest.computeIfAbsent(
        new Subject(dataset, key, window),
        _ ->
            index.seenBy(dataset, key).stream()
                .flatMap(parts -> parts.log().overlapping(window))
                .max(Comparator.comparingLong(Part::version)));
  }

  protected boolean isEmpty(String dataset, String key, DataWindow window) {
    return latest(dataset, key, window).filter(part -> part.version() == 0).isPresent();
  }

  /** The job's runs for the window whose inputs have changed. A null window stands for any. */
  protected Stream<Part> marked(RegisteredJob job, String key, @Nullable DataWindow window) {
    Stream<Parts> runs =
        key.isEmpty()
            ? index.outdatedRuns(job.name())
            : Stream.of(index.runs(job.name(), key)).filter(Parts::isOutdated);
    return runs.flatMap(
            each ->
                Stream.concat(
                    Stream.ofNullable(each.whole()),
                    window == null ? each.log().outdated() : each.log().overlapping(window)))
        .filter(Part::outdated);
  }

  protected boolean followsOutdated(RegisteredJob job, String key, DataWindow window) {
    return Versions.followsItself(state, job)
        && marked(job, key, null).anyMatch(part -> Versions.affects(part.window(), window));
  }

  /** Whether a producer's run for the window is outdated, and no other is under way. */
  public boolean isLeftOutdated(String dataset, String key, @Nullable DataWindow window) {
    return window != null
        && lineage.producersOf(dataset).stream()
            .flatMap(name -> state.jobs().get(name).stream())
            .anyMatch(
                job -> {
                  String own = job.keys().isNone() ? "" : key;
                  return marked(job, own, window).findAny().isPresent()
                      && liveRun(job.name(), own, window).isEmpty();
                });
  }

  /** A run of the job that is live for the window. */
  public Optional<Long> liveRun(String job, String key, @Nullable DataWindow window) {
    return Stream.concat(
            holds.onWholeJob(job, key, window),
            lineage.outputsOf(job).stream().flatMap(dataset -> holds.on(dataset, key, window)))
        .filter(hold -> hold.job().equals(job) && !hold.hasFailed())
        .map(Hold::run)
        .findFirst();
  }

  /** Whether the job's result for the window is outdated, failed or missing. */
  public boolean needsRun(RegisteredJob job, String key, @Nullable DataWindow window) {
    boolean catchesUp = lineage.kindOfJob(job.name()).catchesUp();
    boolean replaces = lineage.kindOfJob(job.name()) == DatasetKind.SNAPSHOT;
    if (marked(job, key, replaces ? null : window)
            .anyMatch(part -> replaces || (window == null) == (part.window() == null))
        || state.datasets().isDeferred(DeferredKeys.Kind.OUTDATE::equals, job.name(), key)) {
      return true;
    }
    // Such a run may start beside the previous window's, which has yet to mark it.
    if (window != null
        && Versions.awaitsOwnWrite(state, job)
        && followsOutdated(job, key, window)) {
      return true;
    }
    boolean ran = window == null || hasRun(job, key, window);
    Stream<Hold> failures =
        catchesUp ? holds.failuresOf(job.name()) : holds.failuresOf(job.name(), window).stream();
    return failures.anyMatch(
            hold ->
                isRepairable(hold, key)
                    && (hold.phase() == Hold.Phase.FAILED
                        || window == null
                        || !ran
                        || !hold.dataset().isEmpty()))
        || (window != null && !ran && (hasData(job, key, window) || isSkipped(job, key, window)));
  }

  /** A first copy, or an update without a window, completes windows that it does not start. */
  private boolean isSkipped(RegisteredJob job, String key, DataWindow window) {
    JobDatasets keys = job.schedule().datasets();
    List<String> inputs =
        keys.trigger().datasets().stream()
            .filter(name -> !Completeness.isLookup(state, keys.trigger(), name))
            .toList();
    if (inputs.stream()
        .flatMap(name -> Replicas.firstWindow(state, name).stream())
        .anyMatch(window::endsBefore)) {
      return true;
    }
    return state.recordingRules().repairsSkippedWindows()
        && keys.rollup() != null
        && inputs.stream().noneMatch(name -> isEmpty(name, key, window))
        && inputs.stream()
            .flatMap(name -> Completeness.coverages(state, name, key).stream())
            .anyMatch(each -> each.wholeMs() >= window.tick().toMs());
  }

  /** A run with other parameters than the defaults needs a retry. */
  static boolean isRepairable(Hold failed, String key) {
    return failed.work() == 0 && (key.isEmpty() || failed.key().equals(key));
  }

  public boolean hasRun(RegisteredJob job, String key, DataWindow window) {
    Set<String> outputs = lineage.declaredOutputsOf(job.name());
    boolean tracked = Versions.isTracked(state, job);
    return (tracked && index.runs(job.name(), key).coverage().covers(window))
        || (!(tracked && outputs.isEmpty())
            && outputs.stream().allMatch(dataset -> hasWritten(job, dataset, key, window)));
  }

  private boolean hasWritten(RegisteredJob job, String dataset, String key, DataWindow window) {
    Completeness.Share share = Completeness.share(state, dataset, job, key);
    boolean shared = !key.isEmpty() || lineage.requiredWriters(dataset).size() > 1;
    if (shared && Completeness.lacks(state, dataset, share, window)) {
      return false;
    }
    return (shared
            && !share.coverage().series().isEmpty()
            && share.coverage().startsAfter(window).isEmpty())
        ? Completeness.covers(state, dataset, share, window)
        : Completeness.has(state, dataset, key, window, 0);
  }

  /** A triggered job does not run for a window in which its datasets are empty. */
  public boolean hasData(RegisteredJob job, String key, DataWindow window) {
    DatasetCondition trigger = job.schedule().datasets().trigger();
    return !job.schedule().isNone()
        || trigger.datasets().stream()
            .filter(name -> !Completeness.isLookup(state, trigger, name))
            .anyMatch(
                name ->
                    !isEmpty(name, key, window)
                        && Completeness.coverages(state, name, key).stream()
                            .anyMatch(each -> each.overlaps(window)));
  }
}
