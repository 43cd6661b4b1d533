package dev.signalbox.core.dataset;

import java.util.Collections;
import java.util.List;

/**
 * A change that concerns too many keys for one log entry, with the keys that it has yet to reach.
 *
 * @param number orders the changes
 * @param job the job whose keys change; empty for {@link Kind#WRITE}
 * @param update names the dataset and the window
 * @param detail depends on the kind
 * @param keys sorted
 */
public record DeferredKeys(
    long number, Kind kind, String job, Pending update, long detail, List<String> keys)
    implements DatasetRecord {

  /** Ordinals are part of the disk format. */
  public enum Kind {
    /** Records an update from outside in the dataset's keys. */
    WRITE,
    /**
     * Completes the window as empty. {@code detail} is the run of the loop that lacked the keys, or
     * 0 for a user.
     */
    COMPLETE,
    /**
     * Marks the job's runs as outdated. If {@code detail} is not 0, the windows are those of all
     * updates from that number on.
     */
    OUTDATE,
    /** Delivers the update. {@code detail} is the dataset's earlier {@link Coverage#wholeMs}. */
    TRIGGER,
    /** Like {@link #TRIGGER}, for an update that only unblocks others. */
    RECHECK,
    /** Like {@link #RECHECK}, for an update that the job's own run has led to. */
    IGNORE,
    /** Delivers a window without data. */
    TRIGGER_EMPTY;

    public boolean writes() {
      return this == WRITE || this == COMPLETE;
    }

    public boolean delivers() {
      return !writes() && this != OUTDATE;
    }
  }

  public DeferredKeys {
    keys = List.copyOf(keys);
  }

  public DeferredKeys(Kind kind, String job, Pending update, long detail, List<String> keys) {
    this(0, kind, job, update, detail, keys);
  }

  @Override
  public String name() {
    return kind.writes() ? update.dataset() : job;
  }

  /** The empty key stands for any. */
  public boolean concerns(String key) {
    return key.isEmpty() || Collections.binarySearch(keys, key) >= 0;
  }

  public DeferredKeys with(long otherNumber, List<String> otherKeys) {
    return new DeferredKeys(otherNumber, kind, job, update, detail, otherKeys);
  }

  DeferredKeys ofJob(String other) {
    return new DeferredKeys(number, kind, other, update, detail, keys);
  }
}
