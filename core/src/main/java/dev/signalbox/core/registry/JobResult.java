package dev.signalbox.core.registry;

/**
 * How the runs of a registered job have ended. Times are wall time, milliseconds since 1970.
 *
 * @param succeededMs when the last successful run ended; 0 if none is recorded
 * @param attemptedMs when the first run since then was submitted or failed; 0 if there is none
 * @param failures runs that have failed since the last success
 */
public record JobResult(long succeededMs, long attemptedMs, long failures) {
  public static final JobResult NONE = new JobResult(0, 0, 0);

  JobResult attempted(long nowMs) {
    return attemptedMs == 0 ? new JobResult(succeededMs, nowMs, failures) : this;
  }

  JobResult failed(long nowMs) {
    return new JobResult(succeededMs, attempted(nowMs).attemptedMs, failures + 1);
  }
}
