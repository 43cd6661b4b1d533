package dev.signalbox.core.schedule;

import dev.signalbox.core.submission.SubmissionView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The part of the state that this package reads. */
public interface ScheduleView extends SubmissionView {
  Plans plans();

  /** Safe to read from any thread. */
  Backfills backfills();

  TimeZones zones();

  /** The jobs whose runs lead to updates of these datasets. */
  Collection<String> sourcesOf(List<String> datasets);

  /**
   * Describes the job or dataset that the next scheduled run waits for.
   *
   * @param visible the jobs that the text may name
   * @param advice whether the text says what to do if an upstream run has failed
   */
  Optional<String> waitOf(Plan plan, Predicate<String> visible, boolean advice);

  /** Describes the job or dataset that the backfill's next run waits for. */
  Optional<String> waitOf(Backfill backfill, Predicate<String> visible, boolean advice);

  /** A live run that a dataset update has started for the data interval of {@code tick}. */
  Optional<Long> triggeredRunFor(String job, Tick tick);

  /** An error message if the tick's interval starts before the dataset's earliest interval. */
  Optional<String> tooEarly(String dataset, Tick tick);

  ScheduleRules scheduleRules();
}
