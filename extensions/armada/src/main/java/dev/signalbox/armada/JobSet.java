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
 * The cached state of one job set. Reads need no lock. Changes hold its monitor, so that the saved
 * jobs include every event up to the saved cursor.
 */
final class JobSet {
  private static final Set<JobState> LIVE =
      EnumSet.of(
          JobState.SUBMITTED, JobState.QUEUED, JobState.LEASED, JobState.PENDING, JobState.RUNNING);

  /** Identifies a job set. The name is Armada's job set id, unique only within its queue. */
  record Key(String queue, String name) {}

  /** Receives each change under the set's lock, so it must be fast. */
  interface Watcher {
    void changed(JobId id, Job job);
  }

  /**
   * The changes to save in one transaction.
   *
   * @param cursor the id of the last applied message; empty if there was none
   * @param quietSinceMs since when no job has been live
   * @param knownMs when the set was last known to be current; 0 if never
   */
  record Unwritten(Key key, String cursor, long quietSinceMs, long knownMs, Map<JobId, Job> jobs) {}

  private final Key key;
  private final Subscription subscription;
  private final AtomicLong versions;
  private final Map<JobId, Job> jobs = new ConcurrentHashMap<>();
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

  /** Whether the set's event history has been read completely at least once. */
  private volatile boolean whole;

  private volatile CompletableFuture<Void> read = new CompletableFuture<>();

  // Guarded by this.
  private List<JobId> unwritten = new ArrayList<>();
  private boolean changed = true;
  private String cursor = "";
  private int live;
  private long quietSinceMs;

  /** {@code versions} is the version counter that all job sets share. */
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

  /** The job, if it is visible to clients. */
  Optional<Job> job(JobId id) {
    return Optional.ofNullable(jobs.get(id)).filter(this::isVisible);
  }

  /** A live job is hidden until all past events are read, because its state may be outdated. */
  private boolean isVisible(Job job) {
    return whole || job.ended();
  }

  void each(BiConsumer<JobId, Job> action) {
    jobs.forEach(
        (id, job) -> {
          if (isVisible(job)) {
            action.accept(id, job);
          }
        });
  }

  /** A live view of all jobs, including hidden ones. */
  Map<JobId, Job> jobs() {
    return Collections.unmodifiableMap(jobs);
  }

  /** Completes when the current or next stream has read all past events, or has failed. */
  CompletableFuture<Void> read() {
    return read;
  }

  /** Records that all events up to {@code asOfMs} have been applied. */
  void caughtUp(long asOfMs, long nowMs, double chance) {
    long before = subscription.knownMs();
    subscription.caughtUp(asOfMs, nowMs, chance);
    synchronized (this) {
      changed |= subscription.knownMs() != before;
      if (!whole) {
        whole = true;
        // Jobs that were hidden while past events were being read now count as changed.
        jobs.replaceAll((id, job) -> job.ended() ? job : renewed(id, job));
      }
    }
    answer();
  }

  /** Unblocks the queries that wait for past events to be read, even if some are still unread. */
  void answer() {
    read.complete(null);
  }

  private Job renewed(JobId id, Job job) {
    Job renewed = job.at(job.changedSeconds(), versions.incrementAndGet());
    watchers.forEach(watcher -> watcher.changed(id, renewed));
    return renewed;
  }

  /** Records that the idle stream was closed. The next query waits for the missed events. */
  void parked(long nowMs) {
    CompletableFuture<Void> earlier = read;
    read = new CompletableFuture<>();
    subscription.parked(nowMs);
    // Release any queries that still wait on the replaced future. Nothing else would complete it.
    earlier.complete(null);
  }

  void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }

  /**
   * Blocks until a concurrent update of this set has finished. An update takes its version number
   * before it stores the job, so a reader could otherwise miss that version.
   */
  synchronized void awaitChange() {
    // Acquiring the lock is enough, because writers hold it.
  }

  /** Where the next stream resumes; empty for the beginning. */
  synchronized String cursor() {
    return cursor;
  }

  /** How many jobs have not ended. */
  synchronized int live() {
    return live;
  }

  /** Applies a message; duplicates have no effect. Returns the job if it is new. */
  synchronized Optional<JobId> onReceived(EventStreamMessage message, long nowMs) {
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

  /** Records a job that Armada has accepted, before its first event. Returns it if it is new. */
  synchronized Optional<JobId> submitted(JobId id, long jobKey, long nowMs) {
    Job before = jobs.getOrDefault(id, Job.UNKNOWN);
    return put(id, before, before.reached(JobState.SUBMITTED).named(jobKey), nowMs / 1000, nowMs);
  }

  /** Records a state from one of Armada's status responses, if it is terminal. */
  synchronized void answered(JobId id, JobState state, long nowMs) {
    Job before = jobs.getOrDefault(id, Job.UNKNOWN);
    put(id, before, before.answered(state), nowMs / 1000, nowMs);
  }

  /**
   * Applies a job's state from another server, and returns the job if it is new. Arrival order
   * overrides timestamps, because Armada's events come from several clocks.
   */
  synchronized Optional<JobId> applyFromPeer(JobId id, Job job, long nowMs) {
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

  /** Advances the cursor to the one received from another server. */
  synchronized void applyFromPeer(String newCursor) {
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

  synchronized void restore(JobId id, Job job) {
    jobs.put(id, job.at(job.changedSeconds(), versions.incrementAndGet()));
    live += LIVE.contains(job.state()) ? 1 : 0;
  }

  synchronized void restore(String oldCursor, long oldQuietSinceMs) {
    cursor = oldCursor;
    quietSinceMs = oldQuietSinceMs;
    whole = subscription.knownMs() > 0;
    changed = false;
  }

  /** Whether the set can be evicted: no live job for the retention period, and no recent query. */
  synchronized boolean expired(long nowMs, long retentionMs) {
    return live == 0 && nowMs - quietSinceMs > retentionMs && !subscription.wanted(nowMs);
  }

  /** Returns and clears the unsaved changes; empty if there are none. */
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

  /** Requeues changes after a failed write. */
  synchronized void putBack(Unwritten taken) {
    unwritten.addAll(taken.jobs().keySet());
    changed = true;
  }
}
