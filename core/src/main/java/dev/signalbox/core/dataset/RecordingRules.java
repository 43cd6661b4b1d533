package dev.signalbox.core.dataset;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Which facts about datasets a feature level records. */
public class RecordingRules {
  /** Whether the parts of datasets have versions, and runs record those that they read. */
  public boolean recordsVersions() {
    return true;
  }

  /** The most series of consecutive windows that a dataset's parts remember. Each gap adds one. */
  public int seriesMax() {
    return 100_000;
  }

  /**
   * Whether failures, keys and the state of deleted jobs are bounded without hiding a problem, and
   * a change of many keys is spread over several log entries.
   */
  public boolean boundsGrowth() {
    return true;
  }

  /** Whether a run warns if it replaces a table that has a later window. */
  public boolean warnsOfOlderData() {
    return true;
  }

  /** Whether each replica's copies and changed rows are followed on their own (adr 63). */
  public boolean knowsReplicas() {
    return true;
  }

  /** Whether a repair runs the windows that have ended between two updates without a window. */
  public boolean repairsSkippedWindows() {
    return true;
  }

  /** Whether a job that waits for its own previous window is outdated by a change of that. */
  public boolean followsOwnWrites() {
    return true;
  }

  /** Whether a deleted job keeps its runs, and jobs remember their {@link FormerInputs}. */
  public boolean tracksFormerInputs() {
    return true;
  }

  /** Whether parts can be {@linkplain Part#isPresumed presumed}, and keys declared empty. */
  public boolean marksPresumedParts() {
    return true;
  }

  public Optional<DataWindow> windowOf(Map<String, String> params) {
    return DataWindow.ofRun(params);
  }

  /** The upstream jobs that this job's alerts may name. */
  public Predicate<String> visibleTo(String job) {
    return FullName.sameNamespace(job);
  }

  /**
   * Whether consumers wait for runs that are still writing a dataset, and are rechecked only after
   * a relevant change.
   */
  public boolean tracksWork() {
    return true;
  }

  /**
   * Whether windows are compared with earlier ones to align runs, recognize backfilled data and
   * find the times that a schedule skips.
   */
  public boolean tracksWindows() {
    return true;
  }
}
