package dev.signalbox.core.run;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.text.Times;
import java.time.Instant;
import java.time.ZoneOffset;

/** Computes when a run exceeds its expected duration or misses its deadline. */
public final class Lateness {
  public static final long NEVER = Long.MAX_VALUE;

  private Lateness() {}

  /**
   * Whether the run's message says that it is late. {@link Run#isLate} takes any message on a live
   * run as lateness, which is wrong for a copy whose message explains what it waits for.
   */
  public static boolean isReported(Run run) {
    return run.isLate() && run.message().startsWith(FrozenText.LATE);
  }

  /** The wall time at which the run becomes late. NEVER if it already is, or is being stopped. */
  public static long dueMs(Run run) {
    return run.spec().limits().isNone() || run.isLate() || run.stop().requested()
        ? NEVER
        : Math.min(expectedMs(run), deadlineMs(run));
  }

  /** The message for a run that has become late. */
  public static String text(Run run) {
    return expectedMs(run) <= deadlineMs(run)
        ? FrozenText.LATE
            + "it was expected to take "
            + Spans.text(run.spec().limits().expectedMs())
        : FrozenText.LATE + "its deadline was " + Instant.ofEpochMilli(deadlineMs(run));
  }

  private static long expectedMs(Run run) {
    long expected = run.spec().limits().expectedMs();
    return expected == 0 || run.startedMs() == 0 ? NEVER : run.startedMs() + expected;
  }

  private static long deadlineMs(Run run) {
    long deadline = run.spec().limits().deadlineMs();
    return deadline == 0 ? NEVER : fromMs(run) + deadline;
  }

  /**
   * When the deadline starts counting: the scheduled time for a scheduled run, even if it waited.
   * Other runs, such as backfills of past times, count from their creation.
   */
  private static long fromMs(Run run) {
    return run.submission().cause() == Cause.SCHEDULE
        ? Times.parse(run.submission().params().getOrDefault("tick", ""), ZoneOffset.UTC)
            .orElse(run.createdMs())
        : run.createdMs();
  }
}
