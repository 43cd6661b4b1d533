package dev.signalbox.armada;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.core.error.ErrorCode;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The entry point for all queries. Querying a job set subscribes to its events. */
final class JobSets {
  private final JobCache cache;
  private final EventStreams streams;
  private final CacheStorage storage;
  private final Subscription.Timeouts timeouts;
  private final InstantSource clock;
  private final LongAdder answered = new LongAdder();
  private final LongAdder forwarded = new LongAdder();

  JobSets(
      JobCache cache,
      EventStreams streams,
      CacheStorage storage,
      Subscription.Timeouts timeouts,
      InstantSource clock) {
    this.cache = cache;
    this.streams = streams;
    this.storage = storage;
    this.timeouts = timeouts;
    this.clock = clock;
  }

  /** Completes when the saved states have been loaded. */
  CompletionStage<Void> loaded() {
    return storage.loaded();
  }

  /** Gets or creates a job set, and subscribes to it. Empty if the cache is full. */
  Optional<JobSet> ask(JobSet.Key key) {
    Optional<JobSet> set = cache.set(key, clock.millis());
    set.ifPresent(streams::asked);
    return set;
  }

  /** Renews the subscription. Returns false if the job set has been evicted. */
  boolean askAgain(JobSet set) {
    boolean known = cache.find(set.key()).filter(set::equals).isPresent();
    if (known) {
      streams.asked(set);
    }
    return known;
  }

  /** Whether the cached job set is recent enough to answer in place of Armada. */
  boolean fresh(JobSet set) {
    return set.subscription().fresh(clock.millis());
  }

  /** Completes when the job set's past events have been read, or the wait times out. */
  CompletableFuture<Void> read(JobSet set) {
    CompletableFuture<Void> read = set.read();
    return read.isDone()
        ? read
        : read.copy().completeOnTimeout(null, timeouts.holdMs(), TimeUnit.MILLISECONDS);
  }

  /** Unblocks all queries that wait for past events to be read. */
  void wake() {
    cache.sets().forEach(JobSet::answer);
  }

  /** Finds a job's job set, and subscribes to it. */
  Optional<JobSet> jobSetOf(JobId job) {
    Optional<JobSet> set = cache.jobSetOf(job);
    set.ifPresent(streams::asked);
    return set;
  }

  /** Records a job that Armada has just accepted. */
  void submitted(JobSet set, JobId id, long key) {
    cache.submitted(set, id, key, clock.millis());
  }

  /** Records a job's state from one of Armada's status responses. */
  void answered(JobId id, JobState state) {
    cache.jobSetOf(id).ifPresent(set -> set.answered(id, state, clock.millis()));
  }

  /** The version of the newest change of any job. */
  long version() {
    return cache.version();
  }

  LongAdder answered() {
    return answered;
  }

  LongAdder forwarded() {
    return forwarded;
  }

  String noRoom() {
    return ErrorCode.ARMADA_CACHE_FULL.message(
        "%,d jobs are cached, which is the limit of armada.jobs; raise it, or shorten armada.retention"
            .formatted(cache.jobs()));
  }
}
