package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Dependency;
import dev.signalbox.core.schedule.Tick;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The tasks and backfills that wait for a dataset. */
public final class DatasetWaits {
  private DatasetWaits() {}

  /** The dataset that the task's live attempt waits for. */
  public static Optional<String> awaited(Run run, int task) {
    return DatasetUse.awaitedBy(run.taskSpec(task))
        .filter(
            _ -> run.task(task).live().filter(attempt -> !attempt.stop().requested()).isPresent())
        .map(name -> TaskDatasets.fullName(run, task, name));
  }

  /**
   * Ends the wait if its dataset is ready. The fields of the latest update for the run's window
   * become the task outputs.
   */
  public static void check(Step<? extends DatasetView> step, TaskRef ref) {
    Run run = step.state().run(new RunId(ref.run())).orElse(null);
    if (run == null) {
      return;
    }
    Datasets datasets = step.state().datasets();
    DataWindow window = DataWindow.of(TaskDatasets.params(run, ref.task())).orElse(null);
    Dataset dataset =
        awaited(run, ref.task())
            .filter(name -> datasets.has(name, window, RunMetadata.firstCreatedMs(run)))
            .flatMap(datasets::get)
            .orElse(null);
    if (dataset == null) {
      return;
    }
    Map<String, String> fields =
        dataset.updates().reversed().stream()
            .map(DatasetUpdate::content)
            .filter(
                each ->
                    window == null
                        || each.window() == null
                        || window.includes(each.window())
                        || each.window().includes(window))
            .findFirst()
            .map(Announcement::fields)
            .orElse(Map.of());
    RunRules rules = step.rulesOf(run.id());
    rules.attemptStarted(ref.task(), step.state().clockMs());
    rules.attemptEnded(ref.task(), Outcome.exited(0).with(fields).silently(), 0);
  }

  public static Optional<String> describe(DatasetView state, Run run, int task) {
    return awaited(run, task)
        .map(
            name ->
                "waits for "
                    + state
                        .datasets()
                        .describe(name, DataWindow.of(TaskDatasets.params(run, task)).orElse(null))
                    + state.lineage().producedBy(name));
  }

  /**
   * The failure message for a tick that would otherwise wait forever, because its window starts
   * before the dataset's first window.
   */
  static Optional<String> tooEarly(DatasetView state, String dataset, Tick tick) {
    return DataWindow.of(tick)
        .flatMap(state.datasets().coverage(dataset)::startsAfter)
        .map(
            first ->
                "dataset "
                    + dataset
                    + " has no data before "
                    + first.start()
                    + "; backfill its producer, and retry this run");
  }

  /** Describes what a dataset lacks for a scheduled time. */
  public static Optional<String> lacks(DatasetView state, String dataset, Tick tick) {
    return state
        .datasets()
        .lacks(dataset, tick)
        .filter(_ -> tooEarly(state, dataset, tick).isEmpty())
        .map(text -> text + state.lineage().producedBy(dataset));
  }

  /**
   * Describes the upstream work that has yet to update a job's datasets for a tick of its backfill.
   * A backfill does not wait for past data that no job is producing.
   */
  static Optional<String> inProgress(DatasetView state, RegisteredJob job, Tick tick) {
    Dependency overlap = new Dependency(tick, true);
    for (String source : state.lineage().sourcesOf(job.schedule().datasets().after())) {
      Inbox inbox = state.datasets().inbox(source);
      DatasetCondition trigger =
          state.jobs().get(source).orElseThrow().schedule().datasets().trigger();
      Predicate<Optional<DataWindow>> needed =
          window -> window.filter(each -> overlap.needs(each.tick())).isPresent();
      Optional<String> work =
          state
              .backfills()
              .lacks(source, overlap, 0)
              .or(
                  () ->
                      inbox.started().stream()
                          .filter(run -> needed.test(Optional.ofNullable(run.window())))
                          .findFirst()
                          .map(run -> "r" + run.run() + " of " + source))
              .or(
                  () ->
                      Match.all(inbox, trigger, state.datasets())
                          .filter(
                              each ->
                                  each.missing().isEmpty()
                                      && needed.test(Optional.ofNullable(each.window())))
                          .findFirst()
                          .map(each -> "the run of " + source + " for " + each.window()));
      if (work.isPresent() && !source.equals(job.name())) {
        return work;
      }
    }
    return Optional.empty();
  }
}
