package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A run's unfinished write to a dataset. Consumers of the same window wait for it.
 *
 * @param dataset empty if this stands for the whole run, which {@code after.jobs} waits for
 * @param triggers whether the run's updates start other jobs
 * @param sinceUpdate the number of the dataset's last update when the run last made progress, or -1
 * @param repaired the windows that have been updated since the run failed
 * @param key empty if the write has none, and so concerns all keys
 * @param work after a failure, a hash of the run's parameters; 0 if they were the defaults
 * @param failedMs when the run failed; 0 if it has not, and below feature level 6
 */
public record Hold(
    String dataset,
    @Nullable DataWindow window,
    long run,
    String job,
    Phase phase,
    boolean triggers,
    long sinceUpdate,
    Coverage repaired,
    String key,
    long work,
    long failedMs)
    implements DatasetRecord {
  static final int KIND = 6;
  static final int WITH_KEY = 12;

  /** The value of {@code work} that no run repeats. */
  private static final long MERGED = -1;

  /** Ordinals are part of the disk format. */
  public enum Phase {
    QUEUED,
    RUNNING,
    /** The run has ended halfway, so the data may be half-written or inconsistent. */
    FAILED,
    /** The run ended before it changed anything, so consumers may still use existing data. */
    FAILED_EARLY,
    /** The whole run is a retry that waits for its inputs. */
    WAITING
  }

  @Override
  public String name() {
    return dataset.isEmpty() ? job : dataset;
  }

  public boolean hasFailed() {
    return phase == Phase.FAILED || phase == Phase.FAILED_EARLY;
  }

  /**
   * Whether this stands for several old failures, from its run on, and blocks all windows from
   * their first to their last. Only a user or a new snapshot ends it.
   */
  public boolean isMerged() {
    return work == MERGED;
  }

  /** Either both have a window, or neither has. */
  Hold mergedWith(Hold later, String commonKey) {
    DataWindow span = window;
    if (window != null && later.window != null) {
      span =
          later.window.tick().fromMs() < window.tick().fromMs()
              ? later.window.through(window)
              : window.through(later.window);
    }
    return new Hold(
        dataset,
        span,
        run,
        job,
        Phase.FAILED,
        triggers || later.triggers,
        sinceUpdate,
        Coverage.NONE,
        commonKey,
        MERGED,
        Math.max(failedMs, later.failedMs));
  }

  /** Merged hours can be as long as days, which {@link DataWindow#overlaps} compares by date. */
  boolean overlaps(DataWindow other) {
    return window != null
        && (other.overlaps(window)
            || (isMerged()
                && window.unitMs() == other.unitMs()
                && window.within(other).isPresent()));
  }

  public Hold in(Phase next, long update) {
    return new Hold(
        dataset, window, run, job, next, triggers, update, repaired, key, work, failedMs);
  }

  public Hold repairedFor(@Nullable DataWindow updated, long timeMs) {
    return new Hold(
        dataset,
        window,
        run,
        job,
        phase,
        triggers,
        sinceUpdate,
        repaired.with(updated, timeMs),
        key,
        work,
        failedMs);
  }

  Hold ofJob(String name) {
    return new Hold(
        dataset, window, run, name, phase, triggers, sinceUpdate, repaired, key, work, failedMs);
  }

  public Hold failedAt(long timeMs, long workHash) {
    return new Hold(
        dataset, window, run, job, phase, triggers, sinceUpdate, repaired, key, workHash, timeMs);
  }

  void write(ByteWriter out) {
    boolean plain = key.isEmpty() && work == 0 && failedMs == 0;
    DataWindow.write(window, out.u8(plain ? KIND : WITH_KEY).string(dataset));
    repaired.write(
        out.varint(run).string(job).u8(phase.ordinal()).bool(triggers).zigzag(sinceUpdate));
    if (!plain) {
      out.string(key).i64(work).varint(failedMs);
    }
  }

  static Hold read(ByteReader in, int kind) {
    return new Hold(
        in.word(),
        DataWindow.read(in).orElse(null),
        in.varint(),
        in.word(),
        in.oneOf(Phase.values()),
        in.bool(),
        in.zigzag(),
        Coverage.read(in),
        kind == KIND ? "" : in.string(),
        kind == KIND ? 0 : in.i64(),
        kind == KIND ? 0 : in.varint());
  }

  /** The blocker to report: an active run, which may be a retry, or else the latest failure. */
  public static Optional<Hold> toReport(Stream<Hold> holds) {
    Hold failed = null;
    for (Iterator<Hold> all = holds.iterator(); all.hasNext(); ) {
      Hold hold = all.next();
      if (!hold.hasFailed()) {
        return Optional.of(hold);
      }
      failed = failed == null || hold.run() > failed.run() ? hold : failed;
    }
    return Optional.ofNullable(failed);
  }
}
