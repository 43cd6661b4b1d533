package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Forgotten;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says where a limit makes the facts incomplete.
 *
 * @param fromMs what concerns only windows that end by this time is left out
 */
public record LimitNotes(DatasetFacts state, long fromMs) {
  /** Sentences about the dataset, and about the visible jobs and datasets upstream of it. */
  public List<String> upstreamOf(String dataset, Predicate<String> visible) {
    List<String> jobs = List.copyOf(state.lineage().upstreamOf(List.of(dataset), ""));
    Stream<String> datasets =
        Stream.concat(
            Stream.of(dataset),
            jobs.stream().flatMap(job -> state.lineage().inputsOf(job).stream()));
    return Stream.concat(
            datasets.distinct().filter(visible).flatMap(name -> sentences("Dataset", false, name)),
            jobs.stream().filter(visible).flatMap(name -> sentences("Job", true, name)))
        .toList();
  }

  /** Sentences about the replicas whose later changes do not outdate the dataset's windows. */
  public List<String> untracked(String dataset, Predicate<String> visible) {
    return Replicas.readFor(state, dataset).stream()
        .filter(_ -> state.lineage().kindOf(dataset) != DatasetKind.SNAPSHOT)
        .filter(visible)
        .filter(input -> Replicas.isUndated(state, input))
        .map(
            "Later changes of the replica %s are not tracked, so earlier windows may be out of date; set \"date-column\" in its \"replicate\" or, for a table without dates, backfill them"
                ::formatted)
        .toList();
  }

  private Stream<String> sentences(String subject, boolean ofJob, String name) {
    return of(ofJob, name).stream().map(text -> subject + " " + name + " " + text);
  }

  /** Phrases to follow the name of the job or dataset. */
  List<String> of(boolean ofJob, String name) {
    state.checkpoint();
    List<String> notes = new ArrayList<>();
    if (state.datasets().isDeferred(kind -> kind.writes() != ofJob, name, "")) {
      notes.add("has keys that a large update has yet to reach; ask again in a few seconds");
    }
    state
        .datasets()
        .holds()
        .merged(FullName.namespace(name), name, "")
        .filter(hold -> hold.dataset().isEmpty() == ofJob)
        .filter(hold -> endsLater(hold.window()))
        .findFirst()
        .ifPresent(hold -> notes.add(describe(hold)));
    state.datasets().forgotten(ofJob, name).stream()
        .filter(each -> each.untilMs() == 0 || each.untilMs() > fromMs)
        .map(Forgotten::describe)
        .forEach(notes::add);
    if (ofJob && !hasMergedFailures(name)) {
      state
          .failures()
          .passed(name)
          .filter(each -> endsLater(each.work().purpose().window()))
          .findFirst()
          .map(LimitNotes::describe)
          .ifPresent(notes::add);
    }
    return notes;
  }

  /** Consumers still wait for those, although their own records have ended. */
  private boolean hasMergedFailures(String job) {
    return Stream.concat(Stream.of(job), state.lineage().outputsOf(job).stream())
        .flatMap(
            name -> state.datasets().holds().merged(FullName.namespace(name), name, "").limit(1))
        .findAny()
        .isPresent();
  }

  private boolean endsLater(@Nullable DataWindow window) {
    return window == null || window.tick().toMs() > fromMs;
  }

  private static String describe(Failure passed) {
    return "has an unresolved failure, although its consumers no longer wait; run: signalbox retry r%d --failed, or if the data is complete: signalbox dismiss r%1$d"
        .formatted(passed.run());
  }

  private static String describe(Hold merged) {
    return "has old failures%s that are merged into r%d, because its namespace has too many; check the data, then run: signalbox dismiss r%2$d"
        .formatted(merged.window() == null ? "" : " from " + merged.window(), merged.run());
  }
}
