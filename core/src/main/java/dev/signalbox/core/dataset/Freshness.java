package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.FullName;

/**
 * A job's limit on the age of a dataset.
 *
 * @param name the dataset's
 * @param sinceMs its last update or, without one, when the limit was set; by the wall clock
 */
public record Freshness(String name, String job, long maxAgeMs, long sinceMs, boolean stale)
    implements DatasetRecord {
  static final int KIND = 3;

  /** Whether a job of the dataset's own namespace has set it. */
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
