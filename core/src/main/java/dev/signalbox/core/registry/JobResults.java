package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.Run;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The last success of each registered job. It is replicated instead of derived from the run
 * history, because the history drops old runs and differs between servers. No state machine
 * decision depends on it. Any thread may read it.
 */
public final class JobResults {
  private final ConcurrentSkipListMap<String, JobResult> byJob = new ConcurrentSkipListMap<>();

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
    byJob.put(
        job,
        switch (run.state()) {
          case QUEUED, RUNNING -> of(job).attempted(run.createdMs());
          case SUCCEEDED -> new JobResult(run.endedMs(), 0, 0);
          case FAILED -> of(job).failed(run.endedMs());
          case CANCELLED -> of(job);
        });
  }

  public void copy(String from, String to) {
    Optional.ofNullable(byJob.get(from)).ifPresent(result -> byJob.put(to, result));
  }

  public void remove(String job) {
    byJob.remove(job);
  }

  public boolean isEmpty() {
    return byJob.isEmpty();
  }

  public void write(ByteWriter out) {
    byJob.forEach(
        (job, result) ->
            out.string(job)
                .zigzag(result.succeededMs())
                .zigzag(result.attemptedMs())
                .varint(result.failures()));
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      byJob.put(in.string(), new JobResult(in.zigzag(), in.zigzag(), in.varint()));
    }
  }
}
