package dev.signalbox.core.run;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.text.Times;
import java.time.Instant;
import java.time.ZoneOffset;

/** When a run takes longer than its job expects, or misses its deadline. */
public final class Lateness {
  public static final long NEVER = Long.MAX_VALUE;

  private Lateness() {}

  /** As {@link Run#isLate}, but also for a run whose message a reader has set to why it waits. */
  public static boolean isReported(Run run) {
    return run.isLate() && run.message().startsWith(FrozenText.LATE);
  }

  /** When it will be late, by the wall clock. Never, if it is known to be, or is being stopped. */
  public static long dueMs(Run run) {
    return run.spec().limits().isNone() || run.isLate() || run.stop().requested()
        ? NEVER
        : Math.min(expectedMs(run), deadlineMs(run));
  }

  /** What to say of it then. */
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

  /** A run of a schedule may have waited before it began; one for a past time was not due then. */
  private static long fromMs(Run run) {
    return run.submission().cause() == Cause.SCHEDULE
        ? Times.parse(run.submission().params().getOrDefault("tick", ""), ZoneOffset.UTC)
            .orElse(run.createdMs())
        : run.createdMs();
  }
}
