package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.Run;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The last success of each registered job. It is replicated instead of derived from the run
 * history, because the history drops old runs and differs between servers. No state machine
 * decision depends on it. Any thread may read it.
 */
public final class JobResults {
  private volatile ByName<JobResult> byJob = ByName.empty();

  public JobResult of(String job) {
    return byJob.getOrDefault(job, JobResult.NONE);
  }

  /** Records a run that was just submitted, or has just ended. */
  public void record(Run run, RegistryView state) {
    String job = run.spec().name();
    if (!run.submission().origin().countsForJob()
        || !state.level().has(Feature.JOB_RESULTS)
        || state.jobs().get(job).isEmpty()) {
      return;
    }
    put(
        job,
        switch (run.state()) {
          case QUEUED, RUNNING -> of(job).attempted(run.createdMs());
          case SUCCEEDED -> new JobResult(run.endedMs(), 0, 0);
          case FAILED -> of(job).failed(run.endedMs());
          case CANCELLED -> of(job);
        });
  }

  public void copy(String from, String to) {
    Optional.ofNullable(byJob.get(from)).ifPresent(result -> put(to, result));
  }

  public void remove(String job) {
    put(job, null);
  }

  public boolean isEmpty() {
    return byJob.isEmpty();
  }

  private void put(String job, @Nullable JobResult result) {
    byJob = byJob.with(job, result);
  }

  /** Captures the results for a snapshot in constant time. */
  public Consumer<ByteWriter> writer() {
    ByName<JobResult> all = byJob;
    return out ->
        all.entries()
            .forEach(
                each -> {
                  JobResult result = each.getValue();
                  out.string(each.getKey())
                      .zigzag(result.succeededMs())
                      .zigzag(result.attemptedMs())
                      .varint(result.failures());
                });
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      put(in.string(), new JobResult(in.zigzag(), in.zigzag(), in.varint()));
    }
  }
}
