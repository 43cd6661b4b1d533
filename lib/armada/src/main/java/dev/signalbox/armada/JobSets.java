package dev.signalbox.armada;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.core.error.ErrorCode;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Where every question about a job set comes by: who asks about one subscribes to it. */
final class JobSets {
  private final JobCache cache;
  private final EventStreams streams;
  private final StateKeeper keeper;
  private final Subscription.Patience patience;
  private final InstantSource clock;
  private final LongAdder answered = new LongAdder();
  private final LongAdder passedOn = new LongAdder();

  JobSets(
      JobCache cache,
      EventStreams streams,
      StateKeeper keeper,
      Subscription.Patience patience,
      InstantSource clock) {
    this.cache = cache;
    this.streams = streams;
    this.keeper = keeper;
    this.patience = patience;
    this.clock = clock;
  }

  /** Complete when all that was known before the restart is known again. */
  CompletionStage<Void> loaded() {
    return keeper.loaded();
  }

  /** A job set, with a stream from now on; empty if there is no room for another. */
  Optional<JobSet> ask(JobSet.Key key) {
    Optional<JobSet> set = cache.set(key, clock.millis());
    set.ifPresent(streams::asked);
    return set;
  }

  /** Somebody goes on asking about a job set; false if it has been forgotten meanwhile. */
  boolean askAgain(JobSet set) {
    boolean known = cache.find(set.key()).filter(set::equals).isPresent();
    if (known) {
      streams.asked(set);
    }
    return known;
  }

  /** Whether what is known of a job set is as good as Armada's own answer. */
  boolean fresh(JobSet set) {
    return set.subscription().fresh(clock.millis());
  }

  /** Complete when what was missed of a job set is read, or nobody should wait for it longer. */
  CompletableFuture<Void> read(JobSet set) {
    CompletableFuture<Void> read = set.read();
    return read.isDone()
        ? read
        : read.copy().completeOnTimeout(null, patience.holdMs(), TimeUnit.MILLISECONDS);
  }

  /** Answers all who wait for what was missed. */
  void wake() {
    cache.sets().forEach(JobSet::answer);
  }

  /** The job set of a job, with a stream from now on. */
  Optional<JobSet> home(JobId job) {
    Optional<JobSet> set = cache.home(job);
    set.ifPresent(streams::asked);
    return set;
  }

  /** Armada has just taken a job in. */
  void submitted(JobSet set, JobId id, long key) {
    cache.submitted(set, id, key, clock.millis());
  }

  /** Armada has answered somebody who asked about a job. */
  void answered(JobId id, JobState state) {
    cache.home(id).ifPresent(set -> set.answered(id, state, clock.millis()));
  }

  /** The version of the newest change of any job. */
  long version() {
    return cache.version();
  }

  /** Counts the questions of Armada's clients that were answered from memory. */
  LongAdder answered() {
    return answered;
  }

  /** Counts those that only Armada could answer. */
  LongAdder passedOn() {
    return passedOn;
  }

  /** Why there is no room for another job set. */
  String noRoom() {
    return ErrorCode.ARMADA_CACHE_FULL.message(
        "%,d jobs are cached, which is the limit of armada.jobs; raise it, or shorten armada.retention"
            .formatted(cache.jobs()));
  }
}
