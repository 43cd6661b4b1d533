package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/**
 * Which finished runs of a job outlive the cluster's retention. Both limits apply.
 *
 * @param runs how many of the latest runs
 * @param ageMs how long after its end a run is kept; 0 for no limit
 */
public record JobRetention(int runs, long ageMs) {
  public static final JobRetention NONE = new JobRetention(0, 0);

  /** Limited because every server keeps a summary of each retained run in memory. */
  public static final int RUNS_MAX = 10_000;

  public boolean isNone() {
    return runs == 0;
  }

  void write(ByteWriter out) {
    out.varint(runs).varint(ageMs);
  }

  static JobRetention read(ByteReader in) {
    return new JobRetention(in.count(RUNS_MAX), in.varint());
  }
}
