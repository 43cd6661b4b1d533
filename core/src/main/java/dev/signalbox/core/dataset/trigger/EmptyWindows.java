package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.PartIndex;
import dev.signalbox.core.dataset.PartLog;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.dataset.WindowCompleted;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Completes windows for which there was nothing to write. That is not an update. */
final class EmptyWindows {
  /** A request that spans more windows is recorded as one. */
  private static final int DECLARED_MAX = 100;

  private EmptyWindows() {}

  /** Completes all of the job's datasets, and counts the window as run. */
  static void ofJob(
      Step<? extends TriggerView> step,
      String job,
      String key,
      DataWindow window,
      boolean outdated) {
    TriggerView state = step.state();
    Parts runs = state.datasets().parts().runs(job, key);
    if (runs.at(window).isEmpty() && !state.lineage().inputsOf(job).isEmpty()) {
      Versions.store(step, runs.with(new Part(window, 0, 0, outdated), 0, state.recordingRules()));
    }
    for (String dataset : state.lineage().outputsOf(job)) {
      complete(step, Parts.empty(dataset, key, job), window, 0);
    }
  }

  static void declare(Step<? extends TriggerView> step, DatasetRequest.DeclareEmpty request) {
    Map<String, List<String>> keys = new TreeMap<>();
    Completeness.abandoned(step.state(), request.dataset(), request.key(), request.window())
        .sorted(Comparator.comparing(Completeness.Share::key))
        .forEach(
            own ->
                keys.computeIfAbsent(own.writer().name(), _ -> new ArrayList<>()).add(own.key()));
    for (DataWindow window : windowsOf(step.state(), request)) {
      if (Completeness.lacksDelivery(step.state(), request.dataset(), request.key(), window)) {
        complete(step, Parts.empty(request.dataset(), request.key(), ""), window, 0);
      }
      Pending empty = Pending.empty(request.dataset(), window);
      keys.forEach(
          (job, own) ->
              KeyBatches.apply(
                  step, new DeferredKeys(DeferredKeys.Kind.COMPLETE, job, empty, 0, own)));
    }
  }

  /** Splits the requested window as the dataset's own windows do, because consumers follow them. */
  private static List<DataWindow> windowsOf(
      TriggerView state, DatasetRequest.DeclareEmpty request) {
    DataWindow asked = request.window();
    Parts whole = Versions.whole(state, request.dataset());
    List<DataWindow> own =
        whole
            .log()
            .overlapping(asked)
            .map(PartLog::windowOf)
            .filter(asked::includes)
            .limit(DECLARED_MAX + 1)
            .toList();
    if (own.size() > DECLARED_MAX) {
      return List.of(asked);
    }
    if (!own.isEmpty() && whole.coverage().covers(asked)) {
      return own;
    }
    return own.stream()
        .findFirst()
        .or(whole.log()::usual)
        .map(sample -> asked.splitLike(sample, DECLARED_MAX))
        .filter(parts -> !parts.isEmpty())
        .orElse(List.of(asked))
        .stream()
        .map(each -> own.stream().filter(each::matches).findFirst().orElse(each))
        .toList();
  }

  /** {@code share} names the dataset, the key and the job, which is empty for outside data. */
  static void complete(Step<? extends TriggerView> step, Parts share, DataWindow window, long run) {
    TriggerView state = step.state();
    String dataset = share.dataset();
    PartIndex index = state.datasets().parts();
    Parts own = index.share(dataset, share.key(), share.job()).orElse(share);
    boolean runsAgain =
        Completeness.nextWindow(state, share.job()).filter(window::matches).isPresent();
    if (runsAgain || own.coverage().covers(window)) {
      return;
    }
    boolean had = Completeness.has(state, dataset, share.key(), window, 0);
    var part = new Part(window, 0, run, false);
    if (!share.job().isEmpty() || !share.key().isEmpty()) {
      Versions.store(step, own.with(part, 0, state.recordingRules()));
    }
    if (isLeftToOthers(state, share, window)) {
      return;
    }
    if (!state.datasets().coverage(dataset).covers(window)) {
      Versions.store(step, Versions.whole(state, dataset).with(part, 0, state.recordingRules()));
    }
    state.jobs().get(share.job()).ifPresent(job -> OffTimes.updated(step, job, dataset, window));
    step.emit(new WindowCompleted(dataset, share.key(), window));
    if (!had) {
      Deliveries.deliverEmpty(step, dataset, share.key(), window);
    }
  }

  /** Whether another job may still write the window, and consumers would not wait for it. */
  private static boolean isLeftToOthers(TriggerView state, Parts share, DataWindow window) {
    Lineage lineage = state.lineage();
    return lineage.kindOf(share.dataset()) == DatasetKind.UNSET
        && lineage.jobsOf(share.dataset(), DatasetEdge.Kind.PRODUCES).stream()
            .filter(job -> !job.equals(share.job()))
            .flatMap(job -> Completeness.nextWindow(state, job).stream())
            .anyMatch(next -> window.overlaps(next) && !window.endsBefore(next));
  }
}
