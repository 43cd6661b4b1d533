package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.function.Predicate;

/** Warns of an update that spans several of its dataset's usual windows, but starts one run. */
public record LongUpdates(DatasetFacts state) {
  /** A warning for each visible job. Ask before the update is recorded. */
  public List<String> warnings(String dataset, DataWindow window, Predicate<String> visible) {
    int windows =
        Versions.whole(state, dataset)
            .log()
            .usual()
            .map(usual -> window.splitLike(usual, BackfillOrder.TICKS_MAX).size())
            .orElse(0);
    return state.lineage().jobsOf(dataset, DatasetEdge.Kind.ON).stream()
        .filter(name -> windows > 0 && visible.test(name))
        .flatMap(name -> state.jobs().get(name).stream())
        .filter(job -> TriggerWindows.applyTo(job.schedule()))
        .filter(job -> job.schedule().datasets().rollup() == null)
        .filter(job -> !Completeness.isLookup(state, job.schedule().datasets().trigger(), dataset))
        .map(
            job ->
                "the update spans %d of the dataset's usual windows, but %s runs once for all of them; if it reads only window_date, update each window separately"
                    .formatted(windows, job.name()))
        .toList();
  }
}
