package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * A run's unfinished write to a dataset. Consumers of the same window wait for it.
 *
 * @param dataset empty if this stands for the whole run, which {@code after.jobs} waits for
 * @param triggers whether the run's updates start other jobs
 * @param sinceUpdate the number of the dataset's last update when the run last made progress, or -1
 * @param repaired the windows that have been updated since the run failed
 */
public record Hold(
    String dataset,
    @Nullable DataWindow window,
    long run,
    String job,
    Phase phase,
    boolean triggers,
    long sinceUpdate,
    Coverage repaired)
    implements DatasetRecord {
  static final int KIND = 6;

  /** Ordinals are part of the disk format. */
  public enum Phase {
    QUEUED,
    RUNNING,
    /** The run has ended halfway, so the data may be half-written or inconsistent. */
    FAILED,
    /** The run ended before it changed anything, so consumers may still use existing data. */
    FAILED_EARLY
  }

  @Override
  public String name() {
    return dataset.isEmpty() ? job : dataset;
  }

  public boolean hasFailed() {
    return phase == Phase.FAILED || phase == Phase.FAILED_EARLY;
  }

  Hold in(Phase next, long update) {
    return new Hold(dataset, window, run, job, next, triggers, update, repaired);
  }

  Hold repairedFor(@Nullable DataWindow updated, long timeMs) {
    return new Hold(
        dataset, window, run, job, phase, triggers, sinceUpdate, repaired.with(updated, timeMs));
  }

  void write(ByteWriter out) {
    DataWindow.write(window, out.u8(KIND).string(dataset));
    repaired.write(
        out.varint(run).string(job).u8(phase.ordinal()).bool(triggers).zigzag(sinceUpdate));
  }

  static Hold read(ByteReader in) {
    return new Hold(
        in.word(),
        DataWindow.read(in).orElse(null),
        in.varint(),
        in.word(),
        in.oneOf(Phase.values()),
        in.bool(),
        in.zigzag(),
        Coverage.read(in));
  }
}
