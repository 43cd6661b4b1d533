package dev.signalbox.server.service.job;

import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.job.CheckedTasks;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What a job's datasets tell of its runs that retention has deleted. */
final class DeletedRuns {
  private final DatasetFacts facts;
  private final RegisteredJob job;
  private final List<Parts> shares;

  DeletedRuns(DatasetFacts facts, RegisteredJob job) {
    this.facts = facts;
    this.job = job;
    this.shares =
        facts.lineage().declaredOutputsOf(job.name()).stream()
            .filter(_ -> endsWithWrites(job.spec()))
            .map(
                name ->
                    facts
                        .datasets()
                        .parts()
                        .share(name, "", job.name())
                        .orElse(Parts.empty(name, "", job.name())))
            .toList();
  }

  /** Otherwise a run can fail after it has written all its datasets. */
  private static boolean endsWithWrites(JobSpec job) {
    Set<String> needed =
        job.tasks().stream().flatMap(task -> task.needs().stream()).collect(Collectors.toSet());
    return job.tasks().stream()
        .filter(task -> !needed.contains(task.name()) && !CheckedTasks.isChecker(task))
        .noneMatch(task -> DatasetUse.of(task).produces().isEmpty());
  }

  /** Empty if the time has had no run, or nothing is {@linkplain #knows known} of it. */
  Optional<RunState> state(Tick tick) {
    DataWindow window = DataWindow.of(tick).orElse(null);
    if (window == null) {
      return Optional.empty();
    }
    if (facts.datasets().holds().failuresOf(job.name(), window).stream()
        .anyMatch(hold -> hold.work() == 0 && !hold.isMerged())) {
      return Optional.of(RunState.FAILED);
    }
    return Optional.of(RunState.SUCCEEDED)
        .filter(_ -> !shares.isEmpty() && shares.stream().allMatch(own -> hasRun(own, window)));
  }

  /** A share lists its recent parts. Of earlier ones, only the windows are known. */
  private static boolean hasRun(Parts share, DataWindow window) {
    List<Part> parts = share.overlapping(window);
    return share.coverage().overlaps(window)
        && share.coverage().covers(window)
        && parts.stream().allMatch(part -> part.run() > 0);
  }

  /** Whether the job's writes had begun to be recorded by this time. */
  boolean knows(Tick tick) {
    return state(tick).isPresent()
        || (!shares.isEmpty()
            && shares.stream()
                .allMatch(
                    own ->
                        own.coverage()
                            .first()
                            .filter(first -> first.tick().fromMs() <= tick.fromMs())
                            .isPresent()));
  }
}
