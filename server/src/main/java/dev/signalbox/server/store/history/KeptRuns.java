package dev.signalbox.server.store.history;

import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.List;
import java.util.function.Function;

/**
 * Which runs of one registered job outlive the cluster's retention.
 *
 * @param names the job's name and its former ones
 * @param failures the runs of its unresolved failures
 */
public record KeptRuns(List<String> names, JobRetention retention, List<Long> failures) {
  /** Keeps a job whose failures nobody resolves from filling the disk. */
  static final int FAILURES_MAX = 1_000;

  public static List<KeptRuns> of(
      JobRegistry jobs, Failures failures, Function<String, Quotas.Usage> byNamespace) {
    return jobs.all().stream()
        .filter(job -> !job.metadata().retention().isNone() || failures.count(job.name()) > 0)
        .map(
            job ->
                isNearQuota(byNamespace.apply(FullName.namespace(job.name())))
                    ? of(job, jobs, Failures.NONE)
                    : of(job, jobs, failures))
        .toList();
  }

  /** A quota may be sized for the retention alone, so old failures must never fill it. */
  private static boolean isNearQuota(Quotas.Usage usage) {
    long max = usage.quota().storedBytesMax();
    return max > 0 && usage.storedBytes() >= max / 4 * 3;
  }

  private static KeptRuns of(RegisteredJob job, JobRegistry jobs, Failures failures) {
    long omitted = Math.max(0, failures.count(job.name()) - FAILURES_MAX);
    return new KeptRuns(
        jobs.namesOf(job.name()),
        job.metadata().retention(),
        failures.of(job.name()).skip(omitted).map(Failure::run).toList());
  }
}
