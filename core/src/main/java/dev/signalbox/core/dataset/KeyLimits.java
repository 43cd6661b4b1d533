package dev.signalbox.core.dataset;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RunKeys;
import dev.signalbox.core.schedule.DataWindow;
import java.util.NavigableSet;
import java.util.function.LongSupplier;

/** Makes room for a new key by forgetting the one that has been unused for longest. */
public final class KeyLimits {
  /** The most pairs of key and writer of a dataset. A job has as many keys for each keyed input. */
  public static final int COUNT_MAX = 2 * RunKeys.COUNT_MAX;

  /** The limit in a namespace that is nearly full, for keys that are {@link #UNUSED_MS unused}. */
  private static final int COUNT_MAX_IF_FULL = 1_000;

  private static final long UNUSED_MS = 40 * DataWindow.DAY_MS;

  /** More than one, so that a job returns to a limit that it exceeded at an older level. */
  private static final int EVICTED_MAX = 2;

  private KeyLimits() {}

  static void beforeShare(Step<? extends DatasetView> step, String dataset) {
    DatasetView state = step.state();
    NavigableSet<KeyIndexes.Entry> keys = state.datasets().keys.sharesByAge.of(dataset);
    if (keys.size() < COUNT_MAX_IF_FULL) {
      return;
    }
    KeyIndexes.Entry first = keys.first();
    Parts oldest =
        state.datasets().parts().share(dataset, first.name(), first.detail()).orElseThrow();
    if (isSurplus(state, dataset, keys.size(), COUNT_MAX, () -> lastUseMs(oldest))) {
      DatasetsChanged.remove(step, oldest);
      if (state.recordingRules().boundsGrowth()) {
        Forgotten.add(step, Forgotten.Kind.KEYS, false, dataset, lastUseMs(oldest));
      }
    }
  }

  static void beforeRuns(Step<? extends DatasetView> step, String job) {
    DatasetView state = step.state();
    NavigableSet<KeyIndexes.Entry> keys = state.datasets().keys.runsByAge.of(job);
    for (int i = 0; i < EVICTED_MAX && isBounded(state, keys); i++) {
      Parts oldest = state.datasets().parts().runs(job, keys.first().name());
      if (isSurplus(state, job, keys.size(), countMax(state, job), () -> lastUseMs(oldest))) {
        DatasetsChanged.remove(step, oldest);
        Forgotten.add(step, Forgotten.Kind.KEYS, true, job, lastUseMs(oldest));
      }
    }
  }

  /** A key with pending updates or a live run stays. */
  public static void beforeInbox(Step<? extends DatasetView> step, Inbox inbox) {
    DatasetView state = step.state();
    String job = inbox.name();
    NavigableSet<KeyIndexes.Entry> keys = state.datasets().keys.idleInboxes.of(job);
    for (int i = 0; i < EVICTED_MAX && inbox.isEmpty() && isBounded(state, keys); i++) {
      int max = countMax(state, job);
      if (isSurplus(state, job, keys.size(), max, () -> keys.first().rank())) {
        keys.stream()
            .filter(each -> state.datasets().inbox(job, each.name()).runs().live().isEmpty())
            .findFirst()
            .filter(oldest -> isSurplus(state, job, keys.size(), max, oldest::rank))
            .ifPresent(
                oldest -> {
                  DatasetsChanged.remove(step, state.datasets().inbox(job, oldest.name()));
                  Forgotten.add(step, Forgotten.Kind.KEYS, true, job, oldest.rank());
                });
      }
    }
  }

  private static boolean isBounded(DatasetView state, NavigableSet<KeyIndexes.Entry> keys) {
    return keys.size() >= COUNT_MAX_IF_FULL && state.recordingRules().boundsGrowth();
  }

  /** A job that forgot a key before its inputs do would seem to lack runs for it. */
  private static int countMax(DatasetView state, String job) {
    long keyed =
        state.lineage().inputsOf(job).stream().filter(state.datasets().parts()::isKeyed).count();
    return COUNT_MAX * (int) Math.max(1, keyed);
  }

  private static boolean isSurplus(
      DatasetView state, String name, int count, int max, LongSupplier lastUseMs) {
    if (count >= max) {
      return true;
    }
    boolean full =
        state.recordingRules().boundsGrowth()
            && state.budget().isNearlyFull(FullName.namespace(name));
    long usedMs = full ? lastUseMs.getAsLong() : 0;
    return usedMs > 0 && usedMs + UNUSED_MS < state.clockMs();
  }

  /** The end of the last window that was not empty, or 0 if the time is unknown. */
  private static long lastUseMs(Parts parts) {
    return parts
        .log()
        .all()
        .filter(part -> (parts.dataset().isEmpty() ? part.run() : part.version()) > 0)
        .mapToLong(part -> PartLog.windowOf(part).tick().toMs())
        .reduce(parts.coverage().wholeMs(), Math::max);
  }
}
