package dev.signalbox.core.run;

import org.jspecify.annotations.Nullable;

/**
 * What a run was made of.
 *
 * @param version of the job that the cluster keeps under the run's name; 0 if it was made of none
 * @param retried the run whose work it does again; null if there is none
 * @param backfill the number of the backfill that it is a part of, or 0
 * @param scope how much of its job it does
 * @param note of a retry, for people: which part, who asked for it, and why
 * @param impliedWindow nobody named its scheduled time: it got the latest one
 * @param startedBy the authenticated caller that asked for it; empty if there was none
 * @param reuse what it takes from earlier runs; null if it runs all tasks of its job
 * @param ownAssets its submission has the assets, because its version is no longer registered
 * @param details what does not follow from its cause and its parameters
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
    /** Some tasks; earlier runs have done all others. */
    REST,
    /** Some tasks, and others stay undone: its success is not the job's. */
    PART
  }

  /** Of a run that brought all of itself. */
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

  /** Whether its success completes the scheduled time in its parameters, for jobs that wait. */
  public boolean completesTick() {
    return countsForJob() && !impliedWindow;
  }

  /** Whether its success is that of a kept job. */
  public boolean countsForJob() {
    return version > 0 && scope != Scope.PART;
  }

  public static Origin ofVersion(int version) {
    return new Origin(version, null);
  }
}
