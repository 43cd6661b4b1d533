package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.FullName;

/**
 * A job's limit on the age of a dataset.
 *
 * @param name the dataset's name
 * @param sinceMs the wall time of the last update or, without one, of when the limit was set
 */
public record Freshness(String name, String job, long maxAgeMs, long sinceMs, boolean stale)
    implements DatasetRecord {
  static final int KIND = 3;

  /** Whether a job in the dataset's own namespace set this limit. */
  public boolean isOwners() {
    return FullName.sameNamespace(name).test(job);
  }

  public long dueMs() {
    return sinceMs + maxAgeMs;
  }

  void write(ByteWriter out) {
    out.u8(KIND).string(name).string(job).varint(maxAgeMs).varint(sinceMs).bool(stale);
  }

  static Freshness read(ByteReader in) {
    return new Freshness(in.string(), in.string(), in.varint(), in.varint(), in.bool());
  }
}
