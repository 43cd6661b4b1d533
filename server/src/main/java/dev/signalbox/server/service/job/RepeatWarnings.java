package dev.signalbox.server.service.job;

import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.state.State;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Warns if a schedule returns whose first times have already run. */
final class RepeatWarnings {
  private static final int WARNINGS_MAX = 10;

  private RepeatWarnings() {}

  static List<String> of(State state, Collection<JobDefinition> jobs) {
    return jobs.stream().flatMap(job -> of(state, job).stream()).limit(WARNINGS_MAX).toList();
  }

  private static Optional<String> of(State state, JobDefinition job) {
    String before = state.jobs().replacedBy(job).orElse(job.spec().name());
    return state
        .datasets()
        .formerSchedule(before)
        .filter(_ -> state.jobs().get(before).filter(old -> !old.schedule().isNone()).isEmpty())
        .filter(old -> old.isRepeatedBy(job.schedule()))
        .map(
            old ->
                (old.isSkippedBy(job.spec())
                        ? "%s has already run %s, and continues after them; to repeat them, use a backfill"
                        : "%s has already run %s, and runs them again; to avoid that, apply it with a later start, or pause it and run: signalbox job resume %1$s --skip-missed")
                    .formatted(job.spec().name(), old.times()));
  }
}
