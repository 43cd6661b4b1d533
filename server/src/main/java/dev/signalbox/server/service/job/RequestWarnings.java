package dev.signalbox.server.service.job;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.queue.Shortages;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.state.State;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Warns of labels and resources that no current worker or quota can provide. */
final class RequestWarnings {
  private static final int WARNINGS_MAX = 10;

  private RequestWarnings() {}

  static List<String> of(State state, Collection<JobDefinition> jobs) {
    Shortages shortages = new Shortages(state.readyQueues());
    return jobs.stream()
        .flatMap(job -> of(shortages, job.spec()).stream())
        .limit(WARNINGS_MAX)
        .toList();
  }

  private static Optional<String> of(Shortages shortages, JobSpec job) {
    return job.allTasks().stream()
        .flatMap(
            task ->
                shortages
                    .unmet(FullName.namespace(job.name()), task)
                    .map(why -> "%s: task %s %s".formatted(job.name(), task.name(), why))
                    .stream())
        .findFirst();
  }
}
