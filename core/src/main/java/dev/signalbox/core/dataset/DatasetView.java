package dev.signalbox.core.dataset;

import dev.signalbox.core.alert.AlertView;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleView;
import dev.signalbox.core.schedule.Tick;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The part of the state that this package reads. */
public interface DatasetView extends ScheduleView, AlertView {
  Datasets datasets();

  ReadinessRules readinessRules();

  /** The rules for when a job's inputs are ready. A job may be pinned to those of release 0.4. */
  ReadinessRules readinessRules(JobRules job);

  /** The tasks whose live attempts wait for the dataset. */
  List<TaskRef> waitingFor(String dataset);

  default Lineage lineage() {
    return datasets().lineage(jobs());
  }

  @Override
  default Collection<String> sourcesOf(List<String> datasets) {
    return lineage().sourcesOf(datasets);
  }

  @Override
  default Optional<String> waitOf(Plan plan, Predicate<String> visible, boolean advice) {
    return readinessRules().waitOf(this, plan, visible, advice);
  }

  @Override
  default Optional<String> waitOf(Backfill backfill, Predicate<String> visible, boolean advice) {
    RegisteredJob job = jobs().get(backfill.job()).orElseThrow();
    // Release 0.4 could not backfill a job without a schedule, so its rules do not apply.
    JobRules rules = job.schedule().isNone() ? JobRules.UNSET : backfill.order().rules();
    return readinessRules(rules).waitOf(this, job, backfill, visible, advice);
  }

  @Override
  default Optional<Long> triggeredRunFor(String job, Tick tick) {
    return DataWindow.of(tick)
        .flatMap(window -> DatasetTriggers.triggeredRunFor(datasets().inbox(job), window));
  }

  /** Describes the input that a scheduled or backfill run waits for. */
  default Optional<String> waitOf(
      RegisteredJob job, Tick tick, boolean backfill, Predicate<String> visible, boolean advice) {
    return BlockedWaits.mostUrgent(Readiness.ofTick(this, job, tick, backfill))
        .map(
            each ->
                advice
                    ? each.advise(job.name(), lineage(), visible)
                    : each.describe(lineage(), visible));
  }

  @Override
  default Optional<String> tooEarly(String dataset, Tick tick) {
    return DatasetWaits.tooEarly(this, dataset, tick);
  }
}
