package dev.signalbox.armada;

import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.api.members.v1.FollowPage;
import dev.signalbox.api.members.v1.FollowedJob;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The cached job sets, with an index from job id to job set. */
final class JobCache {
  private final Subscription.Timeouts timeouts;
  private final int jobsMax;
  private final AtomicLong versions = new AtomicLong();
  private final Map<JobSet.Key, JobSet> sets = new ConcurrentHashMap<>();

  /** The job set of each job. Job ids are globally unique, and some calls pass only the id. */
  private final Map<JobId, JobSet> setsByJob = new ConcurrentHashMap<>();

  /** New job sets are rejected while the cache holds {@code jobsMax} jobs. */
  JobCache(Subscription.Timeouts timeouts, int jobsMax) {
    this.timeouts = timeouts;
    this.jobsMax = jobsMax;
  }

  /** Gets or creates a job set. Empty if it is new and the cache is full. */
  Optional<JobSet> set(JobSet.Key key, long nowMs) {
    JobSet known = sets.get(key);
    if (known != null || setsByJob.size() >= jobsMax || sets.size() >= jobsMax) {
      return Optional.ofNullable(known);
    }
    return Optional.of(
        sets.computeIfAbsent(
            key, each -> new JobSet(each, new Subscription(timeouts, 0), versions, nowMs)));
  }

  Optional<JobSet> find(JobSet.Key key) {
    return Optional.ofNullable(sets.get(key));
  }

  Optional<JobSet> jobSetOf(JobId job) {
    return Optional.ofNullable(setsByJob.get(job));
  }

  Collection<JobSet> sets() {
    return Collections.unmodifiableCollection(sets.values());
  }

  int jobs() {
    return setsByJob.size();
  }

  /** The version of the newest change. */
  long version() {
    return versions.get();
  }

  void onReceived(JobSet set, EventStreamMessage message, long nowMs) {
    set.onReceived(message, nowMs).ifPresent(job -> setsByJob.put(job, set));
  }

  void applyFromPeer(JobSet set, FollowPage page, long nowMs) {
    for (FollowedJob job : page.getJobsList()) {
      set.applyFromPeer(JobId.of(job.getId()), FollowCalls.job(job), nowMs)
          .ifPresent(id -> setsByJob.put(id, set));
    }
    set.applyFromPeer(page.getCursor());
  }

  /** Records a job that Armada has just accepted. */
  void submitted(JobSet set, JobId id, long key, long nowMs) {
    set.submitted(id, key, nowMs).ifPresent(job -> setsByJob.put(job, set));
  }

  /** Restores a saved job set. Its jobs are restored afterwards. */
  JobSet restore(JobSet.Key key, String cursor, long quietSinceMs, long knownMs) {
    JobSet set = new JobSet(key, new Subscription(timeouts, knownMs), versions, quietSinceMs);
    set.restore(cursor, quietSinceMs);
    sets.put(key, set);
    return set;
  }

  void restore(JobSet set, JobId id, Job job) {
    set.restore(id, job);
    setsByJob.put(id, set);
  }

  void forget(JobSet set) {
    sets.remove(set.key(), set);
    set.jobs().keySet().forEach(job -> setsByJob.remove(job, set));
    set.answer();
  }
}
