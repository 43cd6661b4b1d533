package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.DatasetView;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.JobWindows;
import dev.signalbox.core.dataset.RecordingRules;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The part of the state that this package reads. */
public interface TriggerView extends DatasetView {
  ReadinessRules readinessRules();

  /** The rules for when a job's inputs are ready. A job may be pinned to those of release 0.4. */
  ReadinessRules readinessRules(JobRules job);

  @Override
  default RecordingRules recordingRules() {
    return readinessRules();
  }

  JobOrigin originOf(JobSpec job);

  /** The tasks whose live attempts wait for the dataset. */
  List<TaskRef> waitingFor(String dataset);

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
  default Optional<String> sameWindow(Backfill backfill) {
    String key = backfill.nextKey();
    DataWindow window = backfill.next().flatMap(DataWindow::of).orElse(null);
    Inbox inbox = datasets().inbox(backfill.job(), key);
    boolean repairs = backfill.order().repairs();
    return Optional.ofNullable(window)
        .flatMap(own -> DatasetTriggers.triggeredRunFor(inbox, own))
        .or(
            () ->
                repairs
                    ? new JobWindows(this).liveRun(backfill.job(), key, window)
                    : Optional.empty())
        .map(run -> "r" + run + ", which has the same window")
        .or(
            () ->
                Optional.of("the job's pending run for the same window")
                    .filter(_ -> repairs && DatasetTriggers.isAboutToRun(this, inbox, window)));
  }

  /** Describes the input that a backfill would wait for. */
  default Optional<String> waitOf(
      RegisteredJob job, String key, Tick tick, Predicate<String> visible) {
    List<Blocker> blockers = Readiness.ofBackfill(this, job, key, tick, job.keepsRelease05());
    return describe(job, blockers, visible, false);
  }

  default Optional<String> describe(
      RegisteredJob job, List<Blocker> blockers, Predicate<String> visible, boolean advice) {
    return BlockedWaits.mostUrgent(blockers)
        .map(
            each ->
                advice
                    ? each.explain(job.name(), this, visible)
                    : each.describe(lineage(), visible));
  }

  @Override
  default Optional<String> tooEarly(String dataset, Tick tick) {
    return DatasetWaits.tooEarly(this, dataset, tick);
  }
}
