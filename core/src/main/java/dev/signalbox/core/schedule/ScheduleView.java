package dev.signalbox.core.schedule;

import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.submission.SubmissionView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The part of the state that this package reads. */
public interface ScheduleView extends SubmissionView {
  Plans plans();

  /** Any thread may read them. */
  Backfills backfills();

  TimeZones zones();

  /** The jobs whose runs lead to updates of these datasets. */
  Collection<String> sourcesOf(List<String> datasets);

  /** Describes the work that is still to change a job's datasets for a time of its backfill. */
  Optional<String> datasetWork(RegisteredJob job, Tick tick);

  /** The failure of a time whose window starts before the dataset's first. */
  Optional<String> tooEarly(String dataset, Tick tick);
}
