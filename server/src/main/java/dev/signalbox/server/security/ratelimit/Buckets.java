package dev.signalbox.server.security.ratelimit;

import dev.signalbox.core.auth.Rate;
import dev.signalbox.core.auth.RateLimit.Budget;
import dev.signalbox.core.auth.TokenBucket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The rate limiter's token buckets. Full buckets are discarded. Thread-safe. */
final class Buckets {
  /** Beyond this many buckets, new callers share one bucket per kind of limit and rate. */
  static final int BUCKETS_MAX = 100_000;

  private static final long PRUNE_NS = 10_000_000_000L;

  /** The rate is part of the key, so a changed limit starts with a full bucket. */
  record Key(Budget budget, String owner, Rate rate) {}

  private final Map<Key, TokenBucket> buckets = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private final AtomicLong prunedNs;

  Buckets(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.prunedNs = new AtomicLong(nanoTime.getAsLong());
  }

  /** Takes a token and returns 0, or returns the nanoseconds until there is one. */
  long tryTake(Key key) {
    long nowNs = nanoTime.getAsLong();
    prune(nowNs);
    long[] waitNs = {0};
    buckets.compute(
        bounded(key),
        (_, stored) -> {
          TokenBucket bucket = stored == null ? TokenBucket.full(key.rate(), nowNs) : stored;
          waitNs[0] = bucket.waitNs(nowNs);
          return waitNs[0] > 0 ? bucket : bucket.take(1, nowNs);
        });
    return waitNs[0];
  }

  /** Takes tokens whether or not there are enough. */
  void charge(Key key, int tokens) {
    long nowNs = nanoTime.getAsLong();
    buckets.compute(
        bounded(key),
        (_, stored) ->
            (stored == null ? TokenBucket.full(key.rate(), nowNs) : stored).take(tokens, nowNs));
  }

  long waitNs(Key key) {
    TokenBucket bucket = buckets.get(bounded(key));
    return bucket == null ? 0 : bucket.waitNs(nanoTime.getAsLong());
  }

  int size() {
    return buckets.size();
  }

  private Key bounded(Key key) {
    return buckets.size() < BUCKETS_MAX || buckets.containsKey(key)
        ? key
        : new Key(key.budget(), "", key.rate());
  }

  private void prune(long nowNs) {
    long lastNs = prunedNs.get();
    if (nowNs - lastNs > PRUNE_NS && prunedNs.compareAndSet(lastNs, nowNs)) {
      buckets.values().removeIf(bucket -> bucket.isFull(nowNs));
    }
  }
}
