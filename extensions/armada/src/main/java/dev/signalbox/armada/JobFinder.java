package dev.signalbox.armada;

import dev.signalbox.api.armada.JobDetails;
import dev.signalbox.api.armada.JobDetailsRequest;
import dev.signalbox.api.armada.JobsGrpc;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Looks up the job sets of unknown jobs in Armada, so that later queries hit the cache. Only one
 * lookup runs at a time; the next poll retries any skipped jobs.
 */
final class JobFinder implements Consumer<List<String>> {
  /** The most job ids that Armada accepts in one request. */
  static final int JOBS_MAX = 500;

  private static final long TIMEOUT_SECONDS = 10;

  private final Channel armada;
  private final CallOptions options;
  private final Consumer<JobSet.Key> found;
  private final AtomicBoolean asking = new AtomicBoolean();

  /** {@code found} receives each job set at least once. */
  JobFinder(Channel armada, CallCredentials credentials, Consumer<JobSet.Key> found) {
    this.armada = armada;
    this.options = CallOptions.DEFAULT.withCallCredentials(credentials);
    this.found = found;
  }

  @Override
  public void accept(List<String> jobs) {
    if (jobs.isEmpty() || !asking.compareAndSet(false, true)) {
      return;
    }
    List<String> first = jobs.subList(0, Math.min(jobs.size(), JOBS_MAX));
    // A new thread has no gRPC context, so the call outlives the request that caused it.
    Thread.startVirtualThread(() -> find(first));
  }

  /** Asks Armada about at most {@link #JOBS_MAX} jobs, and waits for the answer. */
  Map<String, JobDetails> details(List<String> jobs) {
    JobDetailsRequest request = JobDetailsRequest.newBuilder().addAllJobIds(jobs).build();
    CallOptions limited = options.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return ClientCalls.blockingUnaryCall(
            armada, JobsGrpc.getGetJobDetailsMethod(), limited, request)
        .getJobDetailsMap();
  }

  private void find(List<String> jobs) {
    try {
      details(jobs)
          .values()
          .forEach(job -> found.accept(new JobSet.Key(job.getQueue(), job.getJobset())));
    } catch (StatusRuntimeException ignored) {
      // Ignore the failure. The client's next status poll triggers another lookup.
    } finally {
      asking.set(false);
    }
  }
}
