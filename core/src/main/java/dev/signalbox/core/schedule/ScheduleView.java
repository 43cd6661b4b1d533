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
   * Describes the input that the plan's next time waits for.
   *
   * @param visible the jobs that the text may name
   * @param advice whether the text says how to end a wait behind a failed run
   */
  Optional<String> waitOf(Plan plan, Predicate<String> visible, boolean advice);

  /** Describes the input that the backfill's next tick waits for. */
  Optional<String> waitOf(Backfill backfill, Predicate<String> visible, boolean advice);

  /** A live run that the job's trigger has started for the tick's window. */
  Optional<Long> triggeredRunFor(String job, Tick tick);

  /** The error message if the tick's window starts before the dataset's first window. */
  Optional<String> tooEarly(String dataset, Tick tick);

  ScheduleRules scheduleRules();
}
