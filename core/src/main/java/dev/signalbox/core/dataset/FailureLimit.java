package dev.signalbox.core.dataset;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Optional;
import java.util.Set;

/**
 * Bounds a namespace's failed writes. The oldest is forgotten only if that releases no consumer.
 * Otherwise it is {@linkplain Hold#isMerged merged} with earlier ones, and keeps blocking.
 */
public final class FailureLimit {
  /** The most failed writes of a namespace, without the merged ones. */
  public static final int COUNT_MAX = 50_000;

  /** The limit in a namespace that is nearly full. */
  private static final int COUNT_MAX_IF_FULL = 1_000;

  /** Once a namespace has this many merged failures, those of further keys block all keys. */
  private static final int MERGED_MAX = 10_000;

  private FailureLimit() {}

  /** Called after a failed write of the job is stored. */
  public static void enforce(Step<? extends DatasetView> step, String job) {
    DatasetView state = step.state();
    String namespace = FullName.namespace(job);
    boolean bounds = state.recordingRules().boundsGrowth();
    int max = (bounds && state.budget().isNearlyFull(namespace)) ? COUNT_MAX_IF_FULL : COUNT_MAX;
    Hold oldest = state.datasets().holds().surplus(namespace, max).orElse(null);
    if (oldest == null) {
      return;
    }
    DatasetsChanged.remove(step, oldest);
    boolean ofJob = oldest.dataset().isEmpty();
    if (!bounds || (ofJob && state.jobs().get(oldest.job()).isEmpty())) {
      return;
    }
    if (!isRedundant(state, oldest)) {
      merge(step, oldest);
    } else if (ofJob
        || state.datasets().get(oldest.dataset()).isPresent()
        || state.lineage().ofDataset(oldest.dataset()).findAny().isPresent()) {
      DataWindow window = oldest.window();
      long untilMs = window == null ? 0 : window.tick().toMs();
      Forgotten.add(step, Forgotten.Kind.FAILURES, ofJob, oldest.name(), untilMs);
    }
  }

  /** Whether the failure blocks nothing, or only what a window that is missing blocks too. */
  private static boolean isRedundant(DatasetView state, Hold failed) {
    String dataset = failed.dataset();
    String key = failed.key();
    if (failed.phase() == Hold.Phase.FAILED_EARLY && (!dataset.isEmpty() || key.isEmpty())) {
      return true;
    }
    RegisteredJob job = state.jobs().get(failed.job()).orElse(null);
    DataWindow window = failed.window();
    // Any later write fills a missing window, but only the same work may end a failure.
    if (job == null || window == null || failed.work() != 0) {
      return false;
    }
    if (dataset.isEmpty()) {
      return state.jobs().followersOf(job.name()).isEmpty()
          && !Versions.followsItself(state, job)
          && !new JobWindows(state).hasRun(job, key, window);
    }
    Completeness.Share share = Completeness.share(state, dataset, job, key);
    return key.isEmpty()
        ? (state.lineage().producersOf(dataset).equals(Set.of(job.name()))
            && !state.lineage().kindOf(dataset).catchesUp()
            && !state.datasets().coverage(dataset).overlaps(window)
            && !Completeness.has(state, dataset, "", window, 0))
        : (!job.keys().isNone()
            && job.keys().accepts(key)
            && state.lineage().requiredWriters(dataset).contains(job)
            && share.coverage().first().filter(first -> first.endsBefore(window)).isPresent()
            && !share.coverage().overlaps(window)
            && !Completeness.has(state, dataset, key, window, 0)
            && Completeness.lacks(state, dataset, share, window));
  }

  private static void merge(Step<? extends DatasetView> step, Hold failed) {
    DatasetView state = step.state();
    Holds holds = state.datasets().holds();
    boolean keepsKey =
        holds.mergedCount(FullName.namespace(failed.job())) < MERGED_MAX
            || mergedFor(state, failed, failed.key()).isPresent();
    String key = keepsKey ? failed.key() : "";
    Optional<Hold> earlier = mergedFor(state, failed, key);
    earlier.ifPresent(old -> DatasetsChanged.remove(step, old));
    DatasetsChanged.store(step, earlier.orElse(failed).mergedWith(failed, key));
  }

  /** Unregistered jobs share one, because ad hoc runs can have any number of names. */
  private static Optional<Hold> mergedFor(DatasetView state, Hold failed, String key) {
    boolean registered = state.jobs().get(failed.job()).isPresent();
    return state
        .datasets()
        .holds()
        .merged(FullName.namespace(failed.job()), failed.name(), key)
        .takeWhile(each -> each.key().equals(key))
        .filter(
            each ->
                each.dataset().equals(failed.dataset())
                    && (each.window() == null) == (failed.window() == null)
                    && (registered
                        ? each.job().equals(failed.job())
                        : state.jobs().get(each.job()).isEmpty()))
        .findFirst();
  }
}
