package dev.signalbox.armada;

import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.api.armada.JobState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * What is known of one job set. It is read without a lock. Its monitor orders the changes, so that
 * what is written holds every event up to the cursor.
 */
final class JobSet {
  private static final Set<JobState> LIVE =
      EnumSet.of(
          JobState.SUBMITTED, JobState.QUEUED, JobState.LEASED, JobState.PENDING, JobState.RUNNING);

  /**
   * What a job set is known by: the same name in two queues is two sets.
   *
   * @param name Armada calls it the job set's id
   */
  record Key(String queue, String name) {}

  /** Is told of each change while the set is locked, so it must be quick. */
  interface Watcher {
    void changed(JobId id, Job job);
  }

  /**
   * What belongs into one transaction.
   *
   * @param cursor the last message that these jobs know of; empty if there was none
   * @param quietSinceMs since when no job has been live
   * @param knownMs when all was known to be right; 0: never
   */
  record Unwritten(Key key, String cursor, long quietSinceMs, long knownMs, Map<JobId, Job> jobs) {}

  private final Key key;
  private final Subscription subscription;
  private final AtomicLong versions;
  private final Map<JobId, Job> jobs = new ConcurrentHashMap<>();
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

  /** Whether all of its history was read, now or earlier. */
  private volatile boolean whole;

  private volatile CompletableFuture<Void> read = new CompletableFuture<>();

  // Guarded by this.
  private List<JobId> unwritten = new ArrayList<>();
  private boolean changed = true;
  private String cursor = "";
  private int live;
  private long quietSinceMs;

  /**
   * @param versions the last one that any job has got
   */
  JobSet(Key key, Subscription subscription, AtomicLong versions, long nowMs) {
    this.key = key;
    this.subscription = subscription;
    this.versions = versions;
    this.quietSinceMs = nowMs;
  }

  Key key() {
    return key;
  }

  Subscription subscription() {
    return subscription;
  }

  /** What can be told of a job. */
  Optional<Job> job(JobId id) {
    return Optional.ofNullable(jobs.get(id)).filter(this::isTold);
  }

  /** Half a history shows jobs as they were long ago, but for those that have ended in it. */
  private boolean isTold(Job job) {
    return whole || job.ended();
  }

  /** Gives every job that can be told of. */
  void each(BiConsumer<JobId, Job> taker) {
    jobs.forEach(
        (id, job) -> {
          if (isTold(job)) {
            taker.accept(id, job);
          }
        });
  }

  /** A view of all, also while they change. */
  Map<JobId, Job> jobs() {
    return Collections.unmodifiableMap(jobs);
  }

  /** Complete unless it may soon be known better: its history is being read, or is about to be. */
  CompletableFuture<Void> read() {
    return read;
  }

  /** All is known that there was at a time. */
  void caughtUp(long asOfMs, long nowMs, double chance) {
    long before = subscription.knownMs();
    subscription.caughtUp(asOfMs, nowMs, chance);
    synchronized (this) {
      changed |= subscription.knownMs() != before;
      if (!whole) {
        whole = true;
        // Those that were held back are news.
        jobs.replaceAll((id, job) -> job.ended() ? job : renewed(id, job));
      }
    }
    answer();
  }

  /** Whoever waits for what was missed is answered, as well as it can be. */
  void answer() {
    read.complete(null);
  }

  private Job renewed(JobId id, Job job) {
    Job news = job.at(job.changedSeconds(), versions.incrementAndGet());
    watchers.forEach(watcher -> watcher.changed(id, news));
    return news;
  }

  /** Nobody asks. Whoever does again waits until what was missed is read. */
  void parked(long nowMs) {
    CompletableFuture<Void> earlier = read;
    read = new CompletableFuture<>();
    subscription.parked(nowMs);
    // No later stream would complete it.
    earlier.complete(null);
  }

  void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }

  /** Comes back when the change that has its version already can be read, too. */
  synchronized void awaitChange() {
    // Whoever changes a job has the lock meanwhile.
  }

  /** Where the next stream goes on; empty: at the beginning. */
  synchronized String cursor() {
    return cursor;
  }

  /** How many jobs have not ended. */
  synchronized int live() {
    return live;
  }

  /**
   * Takes in a message; one that came before changes nothing.
   *
   * @return the job, if it is new
   */
  synchronized Optional<JobId> heard(EventStreamMessage message, long nowMs) {
    if (!message.getId().equals(cursor)) {
      subscription.progressed();
    }
    cursor = message.getId();
    changed = true;
    Optional<EventHead> head = EventHead.of(message.getMessage());
    if (head.isEmpty()) {
      return Optional.empty();
    }
    JobId id = head.get().job();
    Job before = jobs.getOrDefault(id, Job.UNKNOWN);
    return put(id, before, before.after(message.getMessage()), head.get().seconds(), nowMs);
  }

  /**
   * Armada has just taken a job in, and its first event is on its way.
   *
   * @return the job, if it is new
   */
  synchronized Optional<JobId> submitted(JobId id, long jobKey, long nowMs) {
    Job before = jobs.getOrDefault(id, Job.UNKNOWN);
    return put(id, before, before.reached(JobState.SUBMITTED).named(jobKey), nowMs / 1000, nowMs);
  }

  /** Armada has answered somebody who asked about a job: if it has ended, that stays so. */
  synchronized void answered(JobId id, JobState state, long nowMs) {
    Job before = jobs.getOrDefault(id, Job.UNKNOWN);
    put(id, before, before.answered(state), nowMs / 1000, nowMs);
  }

  /**
   * Another server has told what it knows of a job. What it tells later is newer, whatever the
   * times say: Armada's events come from several clocks.
   *
   * @return the job, if it is new
   */
  synchronized Optional<JobId> told(JobId id, Job job, long nowMs) {
    Job before = jobs.getOrDefault(id, Job.UNKNOWN);
    return before.ended()
        ? Optional.empty()
        : put(
            id,
            before,
            job.at(before.changedSeconds(), before.version()),
            job.changedSeconds(),
            nowMs);
  }

  /** Another server has told all up to here. */
  synchronized void told(String newCursor) {
    if (!newCursor.isEmpty() && !newCursor.equals(cursor)) {
      cursor = newCursor;
      changed = true;
    }
  }

  private Optional<JobId> put(JobId id, Job before, Job after, long seconds, long nowMs) {
    if (after.equals(before)) {
      return Optional.empty();
    }
    Job job = after.at(seconds, versions.incrementAndGet());
    boolean isNew = jobs.put(id, job) == null;
    unwritten.add(id);
    changed = true;
    count(before, after, nowMs);
    watchers.forEach(watcher -> watcher.changed(id, job));
    return isNew ? Optional.of(id) : Optional.empty();
  }

  private void count(Job before, Job after, long nowMs) {
    boolean wasLive = LIVE.contains(before.state());
    boolean isLive = LIVE.contains(after.state());
    live += (isLive ? 1 : 0) - (wasLive ? 1 : 0);
    if (wasLive && live == 0) {
      quietSinceMs = nowMs;
    }
  }

  /** As it was written. */
  synchronized void restore(JobId id, Job job) {
    jobs.put(id, job.at(job.changedSeconds(), versions.incrementAndGet()));
    live += LIVE.contains(job.state()) ? 1 : 0;
  }

  /** As it was written. */
  synchronized void restore(String oldCursor, long oldQuietSinceMs) {
    cursor = oldCursor;
    quietSinceMs = oldQuietSinceMs;
    whole = subscription.knownMs() > 0;
    changed = false;
  }

  /** Whether it may be forgotten: for so long no job has been live, and nobody asks. */
  synchronized boolean expired(long nowMs, long retentionMs) {
    return live == 0 && nowMs - quietSinceMs > retentionMs && !subscription.wanted(nowMs);
  }

  /** Takes what has changed since the last time; empty if nothing has. */
  synchronized Optional<Unwritten> takeUnwritten() {
    if (!changed) {
      return Optional.empty();
    }
    Map<JobId, Job> taken = new HashMap<>();
    unwritten.forEach(id -> taken.put(id, jobs.get(id)));
    unwritten = new ArrayList<>();
    changed = false;
    return Optional.of(new Unwritten(key, cursor, quietSinceMs, subscription.knownMs(), taken));
  }

  /** It could not be written after all, and belongs to what is taken next. */
  synchronized void putBack(Unwritten taken) {
    unwritten.addAll(taken.jobs().keySet());
    changed = true;
  }
}
