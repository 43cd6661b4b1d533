package dev.signalbox.core.dataset;

import dev.signalbox.core.failure.FailureView;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleView;
import dev.signalbox.core.schedule.Tick;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The part of the state that this package reads. */
public interface DatasetView extends DatasetFacts, ScheduleView, FailureView {
  @Override
  Datasets datasets();

  @Override
  Failures failures();

  @Override
  default Optional<Plan> plan(String job) {
    return plans().get(job);
  }

  @Override
  default Collection<String> sourcesOf(List<String> datasets) {
    return lineage().sourcesOf(datasets);
  }

  @Override
  default boolean needsRun(Backfill backfill) {
    return new JobWindows(this)
        .needsRun(
            jobs().get(backfill.job()).orElseThrow(),
            backfill.nextKey(),
            backfill.next().flatMap(DataWindow::of).orElse(null));
  }

  @Override
  default boolean hasQueuedRun(String job) {
    return !datasets().inbox(job).runs().live().isEmpty();
  }

  @Override
  default Continuation continuation(String job, List<Tick> found) {
    return datasets()
        .scheduleChange(job)
        .map(change -> change.continuedBy(found, jobs().get(job).orElseThrow().schedule()))
        .orElse(new Continuation(List.of(), found));
  }
}
