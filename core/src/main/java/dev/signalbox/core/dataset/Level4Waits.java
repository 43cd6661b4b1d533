package dev.signalbox.core.dataset;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Dependency;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules that {@link Readiness} replaces. Log entries of feature level 4 are applied by them.
 */
public final class Level4Waits {
  private Level4Waits() {}

  /** The longest window of the datasets. It depends on which was updated last. */
  static DataWindow longest(
      Datasets datasets, DatasetCondition need, String updated, DataWindow own) {
    return need.datasets().stream()
        .map(name -> name.equals(updated) ? own : datasets.coverage(name).widen(own))
        .max(Comparator.comparingLong(DataWindow::lengthMs))
        .orElse(own);
  }

  /** Whether a run that has updated one input of a window has yet to update another. */
  static boolean isBeingRewritten(DatasetView state, Match match, Inbox inbox) {
    if (match.window() == null || match.required().size() == 1) {
      return false;
    }
    List<Pending> consumed = inbox.consumedBy(match).stream().map(Inbox.Entry::pending).toList();
    List<String> unchanged = new ArrayList<>(match.required());
    consumed.forEach(each -> unchanged.remove(each.dataset()));
    return consumed.stream()
        .flatMap(
            each -> Stream.ofNullable(state.runs().get(each.updates().getLast().producer().run())))
        .anyMatch(
            run ->
                IntStream.range(0, run.tasks().size())
                    .anyMatch(
                        task ->
                            !run.task(task).state().terminal()
                                && TaskDatasets.produces(run, task).anyMatch(unchanged::contains)));
  }

  /** Marks inboxes as due when a producer ends: a run may have waited for it, update or not. */
  static void recheck(Step<? extends DatasetView> step, String dataset) {
    step.state().lineage().jobsOf(dataset, DatasetEdge.Kind.ON).stream()
        .map(step.state().datasets()::inbox)
        .filter(inbox -> !inbox.due() && inbox.size() > 0)
        .forEach(inbox -> DatasetsChanged.store(step, inbox.withDue(true)));
  }

  /** Describes what a dataset lacks for a scheduled time. Empty at later levels. */
  public static Optional<String> lacks(DatasetView state, String dataset, Tick tick) {
    return state.level().has(Feature.READINESS)
        ? Optional.empty()
        : state
            .datasets()
            .lacks(dataset, tick)
            .filter(_ -> state.tooEarly(dataset, tick).isEmpty())
            .map(text -> text + state.lineage().producedBy(dataset, _ -> true));
  }

  /** Describes the upstream work that a time of a backfill waits for. It ignores missing data. */
  static Optional<String> ofBackfill(DatasetView state, RegisteredJob job, Backfill backfill) {
    Tick tick = backfill.next().orElseThrow();
    Dependency dependency = Dependency.of(tick, job.schedule(), state.level());
    boolean scheduledToo = state.level().has(Feature.WINDOW_DEPENDENCIES);
    return state.jobs().needs(job.name()).stream()
        .flatMap(
            upstream ->
                state
                    .backfills()
                    .lacks(upstream, dependency, scheduledToo ? 0 : backfill.beganMs())
                    .or(
                        () ->
                            scheduledToo
                                ? state.plans().lacks(upstream, dependency)
                                : Optional.empty())
                    .stream())
        .findFirst()
        .or(
            () ->
                state.lineage().sourcesOf(job.schedule().datasets().after()).stream()
                    .filter(source -> !source.equals(job.name()))
                    .flatMap(source -> workOf(state, source, new Dependency(tick, true)).stream())
                    .findFirst());
  }

  private static Optional<String> workOf(DatasetView state, String source, Dependency overlap) {
    Inbox inbox = state.datasets().inbox(source);
    RegisteredJob job = state.jobs().get(source).orElseThrow();
    Predicate<@Nullable DataWindow> needed =
        window -> window != null && overlap.needs(window.tick());
    return state
        .backfills()
        .lacks(source, overlap, 0)
        .or(
            () ->
                inbox.runs().started().stream()
                    .filter(run -> needed.test(run.window()))
                    .findFirst()
                    .map(run -> "r" + run.run() + " of " + source))
        .or(
            () ->
                inbox
                    .open()
                    .map(entry -> Match.of(state, job, entry))
                    .filter(each -> each.isComplete() && needed.test(each.window()))
                    .findFirst()
                    .map(each -> "the run of " + source + " for " + each.window()));
  }
}
