package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;

/**
 * A deleted job, or the name of ad hoc runs, that has left task state, failures or datasets.
 *
 * @param sinceMs the log's time of the deletion, or of the last run to within a day
 * @param datasets those that the deleted job named
 */
public record UnregisteredJob(String name, long sinceMs, List<String> datasets)
    implements DatasetRecord {
  static final int KIND = 18;

  /**
   * Only above this count in the cluster do the oldest expire, because a job that returns without
   * its state would repeat its work.
   */
  public static final int COUNT_MAX = 10_000;

  /** Long enough for a yearly job. */
  static final long KEPT_MS = 400 * DataWindow.DAY_MS;

  public UnregisteredJob {
    datasets = List.copyOf(datasets);
  }

  void write(ByteWriter out) {
    out.u8(KIND).string(name).varint(sinceMs).strings(datasets, datasets.size());
  }

  static UnregisteredJob read(ByteReader in) {
    return new UnregisteredJob(in.string(), in.varint(), in.strings());
  }
}
