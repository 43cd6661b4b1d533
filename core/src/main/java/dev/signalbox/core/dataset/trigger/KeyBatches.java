package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.DeferredKeys.Kind;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Spreads a change of many keys over several log entries. Until it reaches a key, that key's runs
 * do not start, and their consumers wait.
 */
public final class KeyBatches {
  /** The most keys that one entry changes. */
  private static final int KEYS_MAX = 250;

  /** Above this count, a new change first completes the oldest, however large. */
  private static final int DEFERRED_MAX = 256;

  private KeyBatches() {}

  static boolean defers(TriggerView state, int keys) {
    return keys > KEYS_MAX && state.readinessRules().boundsGrowth();
  }

  /** Applies a small change at once, and defers a large one. */
  static void apply(Step<? extends TriggerView> step, DeferredKeys change) {
    if (!defers(step.state(), change.keys().size())) {
      applyTo(step, change, change.keys());
      return;
    }
    List<DeferredKeys> earlier = step.state().datasets().deferred();
    long number = earlier.isEmpty() ? 0 : earlier.getLast().number() + 1;
    DatasetsChanged.store(step, change.with(number, change.keys()));
    if (earlier.size() >= DEFERRED_MAX) {
      advance(step, earlier.getFirst(), Integer.MAX_VALUE);
    }
  }

  /** Continues the oldest deferred change. */
  public static void passTime(Step<? extends TriggerView> step) {
    List<DeferredKeys> all = step.state().datasets().deferred();
    if (!all.isEmpty()) {
      advance(step, all.getFirst(), KEYS_MAX);
    }
  }

  private static void advance(Step<? extends TriggerView> step, DeferredKeys change, int max) {
    List<String> keys = change.keys();
    int count = Math.min(max, keys.size());
    DeferredKeys rest = change.with(change.number(), keys.subList(count, keys.size()));
    step.emit(new DatasetsChanged(rest, rest.keys().isEmpty()));
    applyTo(step, change, keys.subList(0, count));
  }

  private static void applyTo(
      Step<? extends TriggerView> step, DeferredKeys change, List<String> keys) {
    Pending update = change.update();
    String job = change.job();
    switch (change.kind()) {
      case WRITE -> keys.forEach(key -> Versions.recordFor(step, update.updates().getFirst(), key));
      case COMPLETE -> keys.forEach(key -> complete(step, change, key));
      case OUTDATE -> {
        if (!update.updates().isEmpty()) {
          ChangedTimes changes =
              Replicas.changedOrLeft(step.state(), update.updates().getFirst()).orElseThrow();
          keys.forEach(key -> Replicas.outdate(step, job, key, changes));
        } else if (change.detail() == 0) {
          Versions.outdate(step, job, update.dataset(), keys, update.window());
        } else {
          for (String key : keys) {
            Versions.outdateFrom(step, job, update.dataset(), key, change.detail());
            Deliveries.deliverMissedEmpty(step, job, update.dataset(), key);
          }
        }
      }
      case TRIGGER, RECHECK, IGNORE, TRIGGER_EMPTY -> Deliveries.deliverTo(step, change, keys);
    }
  }

  /** A loop's key has a share, unless that has been forgotten since. */
  private static void complete(Step<? extends TriggerView> step, DeferredKeys change, String key) {
    Parts share = Parts.empty(change.update().dataset(), key, change.job());
    if (change.detail() == 0
        || step.state().datasets().parts().share(share.dataset(), key, share.job()).isPresent()) {
      EmptyWindows.complete(
          step, share, Objects.requireNonNull(change.update().window()), change.detail());
    }
  }

  /** Records an update that is about to be stored. One from outside counts for every writer. */
  static void record(Step<? extends TriggerView> step, DatasetUpdate update, String job) {
    Versions.record(step, update, job);
    if (job.isEmpty() && update.key().isEmpty()) {
      List<String> keys = step.state().datasets().parts().keys(update.dataset()).toList();
      apply(step, new DeferredKeys(Kind.WRITE, "", Pending.of(update, List.of()), 0, keys));
    }
  }

  /** Marks the runs that have read what the update has changed. */
  static void outdate(Step<? extends TriggerView> step, DatasetUpdate update) {
    TriggerView state = step.state();
    if (Replicas.changes(state, update).isEmpty()) {
      outdate(step, update.dataset(), update.key(), update.content().window());
    }
    if (!Replicas.changedOrLeft(state, update)
        .orElse(ChangedTimes.NONE)
        .equals(ChangedTimes.NONE)) {
      for (String job : Replicas.readersOf(state, update.dataset())) {
        List<String> keys =
            Versions.runsFor(state, job, update.key()).stream().map(Parts::key).toList();
        apply(step, new DeferredKeys(Kind.OUTDATE, job, Pending.of(update, List.of()), 0, keys));
      }
    }
  }

  /** Marks the runs that have read an earlier version of the part. */
  static void outdate(
      Step<? extends TriggerView> step, String dataset, String key, @Nullable DataWindow window) {
    Pending part = Pending.empty(dataset, window);
    for (String job : step.state().lineage().consumersOf(dataset)) {
      List<String> keys = Versions.keysToOutdate(step.state(), job, dataset, key, window);
      apply(step, new DeferredKeys(Kind.OUTDATE, job, part, 0, keys));
    }
  }
}
