package dev.signalbox.armada;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import dev.signalbox.api.members.v1.ArmadaMembersGrpc;
import dev.signalbox.api.members.v1.FollowPage;
import dev.signalbox.api.members.v1.FollowRequest;
import dev.signalbox.api.members.v1.FollowedJob;
import dev.signalbox.api.members.v1.ForgetRequest;
import dev.signalbox.api.members.v1.ForgetResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Streams a job set's changes to other servers of the cluster. */
final class FollowCalls extends ArmadaMembersGrpc.ArmadaMembersImplBase {
  private static final int PAGE_JOBS_MAX = 5_000;

  /** The delay for batching changes, which arrive in bursts. */
  private static final long GATHER_MS = 20;

  /** The interval of empty pages, which show that the stream is alive. */
  private static final long HEARTBEAT_MS = 5_000;

  /** If Armada is unreachable for this long, the stream ends and the caller tries elsewhere. */
  private static final long STALE_MS_MAX = 3_000;

  private final JobSets sets;
  private final Predicate<JobSet.Key> forget;

  /** {@code forget} evicts a job set on this server, and returns whether it was cached. */
  FollowCalls(JobSets sets, Predicate<JobSet.Key> forget) {
    this.sets = sets;
    this.forget = forget;
  }

  @Override
  public void forget(ForgetRequest request, StreamObserver<ForgetResponse> observer) {
    JobSet.Key key = new JobSet.Key(request.getQueue(), request.getJobSet());
    observer.onNext(ForgetResponse.newBuilder().setKnown(forget.test(key)).build());
    observer.onCompleted();
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<FollowPage> observer) {
    ServerCallStreamObserver<FollowPage> caller = (ServerCallStreamObserver<FollowPage>) observer;
    // With a cancel handler, onNext does not throw after the caller disconnects.
    caller.setOnCancelHandler(() -> {});
    JobSet.Key key = new JobSet.Key(request.getQueue(), request.getJobSet());
    sets.loaded()
        .thenRun(
            () -> Thread.ofVirtual().name("signalbox-follow-").start(() -> serve(key, caller)));
  }

  private void serve(JobSet.Key key, ServerCallStreamObserver<FollowPage> caller) {
    Optional<JobSet> set = sets.ask(key);
    if (set.isEmpty()) {
      caller.onError(Status.RESOURCE_EXHAUSTED.withDescription(sets.noRoom()).asRuntimeException());
      return;
    }
    PeerStream stream = new PeerStream(set.get(), caller);
    JobSet.Watcher watcher = stream::changed;
    set.get().watch(watcher);
    try {
      stream.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      set.get().unwatch(watcher);
    }
  }

  private final class PeerStream {
    private final JobSet set;
    private final ServerCallStreamObserver<FollowPage> caller;
    private final Semaphore changes = new Semaphore(0);

    /** The jobs changed since the last page. Guarded by the job set's lock. */
    private Set<JobId> changed = new HashSet<>();

    private boolean begun;
    private int staleRounds;

    private PeerStream(JobSet set, ServerCallStreamObserver<FollowPage> caller) {
      this.set = set;
      this.caller = caller;
    }

    private void changed(JobId id, Job job) {
      changed.add(id);
      changes.release();
    }

    private void run() throws InterruptedException {
      // Wait for all past events, or the caller would take a partial history as complete.
      set.read().join();
      while (!caller.isCancelled()) {
        if (!sets.askAgain(set)) {
          caller.onError(
              Status.ABORTED
                  .withDescription("the job set was removed from the cache")
                  .asRuntimeException());
          return;
        }
        Optional<Subscription.Stale> stale = set.subscription().stale();
        if (stale.isPresent()) {
          if (++staleRounds * GATHER_MS > STALE_MS_MAX) {
            caller.onError(
                Status.UNAVAILABLE.withDescription(stale.get().why()).asRuntimeException());
            return;
          }
        } else if (caller.isReady()
            && (!begun || changes.tryAcquire(HEARTBEAT_MS, TimeUnit.MILLISECONDS))) {
          staleRounds = 0;
          changes.drainPermits();
          page();
        } else if (caller.isReady()) {
          caller.onNext(FollowPage.newBuilder().setAsOfMs(set.subscription().knownMs()).build());
        }
        Thread.sleep(GATHER_MS);
      }
    }

    /** Sends the jobs that changed since the last call. The first call sends all jobs. */
    private void page() {
      String cursor;
      Collection<JobId> due;
      long asOfMs = set.subscription().knownMs();
      synchronized (set) {
        // Under one lock, so that the page includes every change up to its cursor.
        cursor = set.cursor();
        due = begun ? changed : List.copyOf(set.jobs().keySet());
        changed = new HashSet<>();
      }
      begun = true;
      FollowPage.Builder page = FollowPage.newBuilder();
      for (JobId id : due) {
        set.job(id).ifPresent(job -> page.addJobs(message(id, job)));
        if (page.getJobsCount() == PAGE_JOBS_MAX) {
          caller.onNext(page.build());
          page.clear();
        }
      }
      caller.onNext(page.setCursor(cursor).setAsOfMs(asOfMs).build());
    }
  }

  private static FollowedJob message(JobId id, Job job) {
    return FollowedJob.newBuilder()
        .setId(id.text())
        .setState(job.state().getNumber())
        .setCoarse(job.coarse().getNumber())
        .setChangedSeconds(Integer.toUnsignedLong(job.changedSeconds()))
        .setKey(job.key())
        .setReason(job.reason())
        .build();
  }

  static Job job(FollowedJob job) {
    return new Job(
        Optional.ofNullable(JobState.forNumber(job.getState())).orElse(JobState.UNKNOWN),
        Optional.ofNullable(State.forNumber(job.getCoarse())).orElse(State.SUBMITTED),
        (int) job.getChangedSeconds(),
        job.getKey(),
        job.getReason(),
        0);
  }
}
