package dev.signalbox.core.run;

import org.jspecify.annotations.Nullable;

/**
 * Where a run came from.
 *
 * @param version the registered job's version; 0 for an ad hoc run
 * @param retried the run that it retries, or null
 * @param backfill the number of the backfill that it is a part of, or 0
 * @param scope how much of its job it runs
 * @param note describes a retry to users: which part, who asked for it, and why
 * @param impliedWindow whether the scheduled time was not given, and defaulted to the latest one
 * @param startedBy the authenticated caller that asked for it; empty if there was none
 * @param reuse what it takes from earlier runs; null if it runs all tasks of its job
 * @param ownAssets its submission has the assets, because its version is no longer registered
 * @param details metadata that cannot be derived from its cause and parameters
 */
public record Origin(
    int version,
    @Nullable RunId retried,
    long backfill,
    Scope scope,
    String note,
    boolean impliedWindow,
    String startedBy,
    @Nullable Reuse reuse,
    boolean ownAssets,
    RunDetails details) {
  /** Ordinals are part of the disk format: add at the end only. */
  public enum Scope {
    WHOLE,
    /** The run executes the remaining tasks; earlier runs have completed the others. */
    REST,
    /** The run leaves some tasks undone, so its success does not count for the job. */
    PART
  }

  /** The origin of an ad hoc run, whose submission contains the whole job. */
  public static final Origin NONE = new Origin(0, null);

  public Origin(int version, @Nullable RunId retried) {
    this(version, retried, 0);
  }

  public Origin(int version, @Nullable RunId retried, long backfill) {
    this(version, retried, backfill, Scope.WHOLE, "");
  }

  public Origin(int version, @Nullable RunId retried, long backfill, Scope scope, String note) {
    this(version, retried, backfill, scope, note, false, "", null, false, RunDetails.NONE);
  }

  public Origin withImpliedWindow(boolean implied) {
    return new Origin(
        version, retried, backfill, scope, note, implied, startedBy, reuse, ownAssets, details);
  }

  public Origin withStartedBy(String caller) {
    return new Origin(
        version, retried, backfill, scope, note, impliedWindow, caller, reuse, ownAssets, details);
  }

  public Origin withReuse(@Nullable Reuse other) {
    return new Origin(
        version,
        retried,
        backfill,
        scope,
        note,
        impliedWindow,
        startedBy,
        other,
        ownAssets,
        details);
  }

  public Origin withDetails(RunDetails others) {
    return new Origin(
        version,
        retried,
        backfill,
        scope,
        note,
        impliedWindow,
        startedBy,
        reuse,
        ownAssets,
        others);
  }

  public Origin withScope(Scope other) {
    return new Origin(
        version,
        retried,
        backfill,
        other,
        note,
        impliedWindow,
        startedBy,
        reuse,
        ownAssets,
        details);
  }

  public Origin withOwnAssets(boolean own) {
    return new Origin(
        version, retried, backfill, scope, note, impliedWindow, startedBy, reuse, own, details);
  }

  /** False for a retry that was submitted with only the tasks that run again. */
  public boolean hasWholeJob() {
    return scope == Scope.WHOLE || reuse != null;
  }

  /** Whether the run's success unblocks the jobs that wait for its scheduled time. */
  public boolean completesTick() {
    return countsForJob() && !impliedWindow;
  }

  /** Whether the run's success counts as a success of a registered job. */
  public boolean countsForJob() {
    return version > 0 && scope != Scope.PART;
  }

  public static Origin ofVersion(int version) {
    return new Origin(version, null);
  }
}
