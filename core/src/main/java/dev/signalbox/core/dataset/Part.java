package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.schedule.DataWindow;
import org.jspecify.annotations.Nullable;

/**
 * The latest write of one window of a dataset, or the latest run of a job for one window.
 *
 * @param window null if it had none
 * @param version the number of the dataset's update; 0 for a job, or if nothing was written
 * @param run 0 for an update from outside, or a run from before feature level 6
 * @param outdated for a job, whether an input has changed since the run read it. A key's share
 *     stores {@link #isPresumed} in its place
 */
public record Part(@Nullable DataWindow window, long version, long run, boolean outdated) {
  /** Whether only updates without a key have written this key's part, so it may have no data. */
  public boolean isPresumed() {
    return outdated;
  }

  /** Whether an update of this very key has written the part. */
  boolean hasOwnData() {
    return version > 0 && !isPresumed();
  }

  Part outdated(boolean now) {
    return new Part(window, version, run, now);
  }

  void write(ByteWriter out) {
    DataWindow.write(window, out);
    out.varint(version).varint(run).bool(outdated);
  }

  static Part read(ByteReader in) {
    return new Part(DataWindow.read(in).orElse(null), in.varint(), in.varint(), in.bool());
  }
}
