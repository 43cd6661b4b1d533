package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Warns of an update that spans more windows than it starts runs for. */
public record LongUpdates(DatasetFacts state) {
  /** A warning for each visible job. Ask before the update is recorded. */
  public List<String> warnings(String dataset, DataWindow window, Predicate<String> visible) {
    Stream<String> cut =
        state.lineage().jobsOf(dataset, DatasetEdge.Kind.ON).stream()
            .filter(visible)
            .flatMap(name -> state.jobs().get(name).stream())
            .flatMap(job -> cut(job, window).stream());
    return Stream.concat(cut, joined(dataset, window, visible)).toList();
  }

  private static Optional<String> cut(RegisteredJob job, DataWindow window) {
    return Optional.ofNullable(job.schedule().datasets().rollup())
        .flatMap(rollup -> window.split(rollup).skip(BackfillOrder.TICKS_MAX - 1).findFirst())
        .map(last -> last.tick().toMs())
        .filter(endMs -> endMs < window.tick().toMs())
        .map(
            endMs ->
                "%s runs only for the update's first %d windows; update the time from %s again"
                    .formatted(job.name(), BackfillOrder.TICKS_MAX, Instant.ofEpochMilli(endMs)));
  }

  private Stream<String> joined(String dataset, DataWindow window, Predicate<String> visible) {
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
                    .formatted(windows, job.name()));
  }
}
