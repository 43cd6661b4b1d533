package dev.signalbox.server.platform.runtime;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Counts durations in buckets, without locks. Only a scrape converts it to the Prometheus client's
 * types, so that recording does not load the client during start-up.
 */
public final class DurationHistogram {
  private final double[] boundsSeconds;
  private final LongAdder[] counts;
  private final LongAdder sumMicros = new LongAdder();

  /** The inclusive upper bounds, ascending. A last bucket without a bound is added. */
  public DurationHistogram(double... boundsSeconds) {
    this.boundsSeconds =
        DoubleStream.concat(Arrays.stream(boundsSeconds), DoubleStream.of(Double.POSITIVE_INFINITY))
            .toArray();
    counts =
        Stream.generate(LongAdder::new).limit(boundsSeconds.length + 1L).toArray(LongAdder[]::new);
  }

  /** A negative duration, as after a clock step, counts as zero. */
  public void recordMs(long ms) {
    recordMicros(Math.max(0, ms) * 1_000);
  }

  public void recordNs(long ns) {
    recordMicros(ns / 1_000);
  }

  private void recordMicros(long micros) {
    double seconds = micros / 1e6;
    int bucket = 0;
    while (seconds > boundsSeconds[bucket]) {
      bucket++;
    }
    counts[bucket].increment();
    sumMicros.add(micros);
  }

  public double[] boundsSeconds() {
    return boundsSeconds.clone();
  }

  /** The count of each bucket, not cumulative. */
  public long[] counts() {
    return Arrays.stream(counts).mapToLong(LongAdder::sum).toArray();
  }

  public double sumSeconds() {
    return sumMicros.sum() / 1e6;
  }
}
