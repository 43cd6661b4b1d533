package dev.signalbox.server.raft.search;

import dev.signalbox.core.run.RunState;

/** Counts runs by state, in buckets of equal length by end time. Not thread-safe. */
public final class RunTally {
  private static final int STATES = RunState.values().length;

  private final long sinceMs;
  private final long bucketMs;
  private final long[] counts;
  private long late;

  /** Only runs that ended within the buckets may be added. */
  public RunTally(long sinceMs, long bucketMs, int buckets) {
    this.sinceMs = sinceMs;
    this.bucketMs = bucketMs;
    this.counts = new long[buckets * STATES];
  }

  /** One bucket for all runs, including live ones. */
  public static RunTally total() {
    return new RunTally(0, 0, 1);
  }

  public long sinceMs() {
    return sinceMs;
  }

  public long bucketMs() {
    return bucketMs;
  }

  public int buckets() {
    return counts.length / STATES;
  }

  public int bucketOf(long endedMs) {
    return buckets() == 1 ? 0 : (int) ((endedMs - sinceMs) / bucketMs);
  }

  /** The first time after the bucket; the last bucket has no end. */
  public long endMs(int bucket) {
    return bucket == buckets() - 1 ? Long.MAX_VALUE : sinceMs + (bucket + 1) * bucketMs;
  }

  public void add(int bucket, RunState state, long runs) {
    counts[bucket * STATES + state.ordinal()] += runs;
  }

  public void add(RunRow run) {
    add(bucketOf(run.endedMs()), run.traits().state(), 1);
    late += run.late() ? 1 : 0;
  }

  public void addLate(long runs) {
    late += runs;
  }

  public long count(int bucket, RunState state) {
    return counts[bucket * STATES + state.ordinal()];
  }

  public long late() {
    return late;
  }
}
