package dev.signalbox.server.store.history;

import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.List;

/**
 * Which runs of one registered job outlive the cluster's retention.
 *
 * @param names the job's name and its former ones
 * @param failures the runs of its unresolved failures
 */
public record KeptRuns(List<String> names, JobRetention retention, List<Long> failures) {
  /** Keeps a job whose failures nobody resolves from filling the disk. */
  static final int FAILURES_MAX = 1_000;

  public static List<KeptRuns> of(JobRegistry jobs, Failures failures) {
    return jobs.all().stream()
        .filter(job -> !job.metadata().retention().isNone() || failures.count(job.name()) > 0)
        .map(job -> of(job, jobs, failures))
        .toList();
  }

  private static KeptRuns of(RegisteredJob job, JobRegistry jobs, Failures failures) {
    long omitted = Math.max(0, failures.count(job.name()) - FAILURES_MAX);
    return new KeptRuns(
        jobs.namesOf(job.name()),
        job.metadata().retention(),
        failures.of(job.name()).skip(omitted).map(Failure::run).toList());
  }
}
