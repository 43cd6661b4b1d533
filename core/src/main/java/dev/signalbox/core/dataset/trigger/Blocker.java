package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.Quoting;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Why one input of a job is not ready for a time window.
 *
 * @param dataset the input dataset; empty if the input is a job
 * @param job the awaited job; empty if a dataset has no data, and no job is working on it
 * @param run that job's active or failed run, or 0. A negative number identifies a gap
 * @param detail describes the awaited window or run
 */
public record Blocker(
    Kind kind, String dataset, String job, long run, String detail, Gaps.Gap gap) {
  Blocker(Kind kind, String dataset, String job, long run, String detail) {
    this(kind, dataset, job, run, detail, Gaps.Gap.NONE);
  }

  /** Whether only a user can end the wait. */
  public boolean needsUser() {
    return kind == Kind.FAILED || gap.outlook() == Gaps.Outlook.NEVER;
  }

  /** Whether Signalbox knows of nothing that will end the wait. */
  boolean isStuck() {
    return needsUser() || gap.outlook() == Gaps.Outlook.UNKNOWN;
  }

  public enum Kind {
    /** The input does not cover the window. */
    NO_DATA,
    /** A run that will change the input is live. */
    ACTIVE,
    /** A run that will change the input is due, triggered or in a backfill, but not submitted. */
    PENDING,
    FAILED
  }

  /** A phrase to follow "waits for" in a message. It names only {@code visible} jobs. */
  public String describe(Lineage lineage, Predicate<String> visible) {
    if (dataset.isEmpty()) {
      return detail + (kind == Kind.FAILED ? ", but it has failed" : "");
    }
    String whose =
        visible.test(job)
            ? " of " + job + (lineage.jobs().isPaused(job) ? " (paused)" : "")
            : " in another namespace";
    String which = visible.test(job) && run > 0 ? "r" + run : "a run";
    return detail
        + switch (kind) {
          case NO_DATA -> lineage.producedBy(dataset, visible);
          case ACTIVE -> ", which " + which + whose + " will still change";
          case PENDING -> ", which a pending run" + whose + " will still change";
          case FAILED -> ", which " + which + whose + " has failed to complete";
        };
  }

  /** Like {@link #describe}, plus advice on how to resolve a failure or a gap. */
  public String advise(String consumer, Lineage lineage, Predicate<String> visible) {
    if (gap.outlook() == Gaps.Outlook.NEVER) {
      return describe(lineage, visible)
          + "; nothing will end this wait, so run: "
          + command(consumer, visible);
    }
    return describe(lineage, visible)
        + (kind == Kind.FAILED
            ? "; retry that run, or run: signalbox job release " + consumer
            : "");
  }

  /** Like {@link #advise}, but also says what to do if retention has deleted the failed run. */
  public String explain(String consumer, TriggerView state, Predicate<String> visible) {
    return advise(consumer, state.lineage(), visible)
        + ((gap.outlook() == Gaps.Outlook.UNKNOWN && visible.test(gap.subject()))
            ? gap.ifEmpty()
            : "")
        + ((kind == Kind.FAILED && visible.test(job) && state.readinessRules().advisesOnRecovery())
            ? "; if that run has expired, run: signalbox repair " + job
            : "");
  }

  String command(String consumer, Predicate<String> visible) {
    return visible.test(gap.subject())
        ? gap.command() + gap.ifEmpty()
        : "signalbox job release --force " + consumer;
  }

  /** Whether the missing input has data, but only from later than the window's start. */
  boolean isBeforeHistory(TriggerView state, DataWindow window) {
    return kind == Kind.NO_DATA
        && (gap.isBeforeHistory() || gap.outlook() == Gaps.Outlook.UNKNOWN)
        && state
            .datasets()
            .coverage(gap.subject())
            .first()
            .filter(first -> first.tick().fromMs() > window.tick().fromMs())
            .isPresent();
  }

  Blocker discardable(String consumer, String key) {
    String advice =
        gap.ifEmpty()
            + "; to skip that window, drop all pending runs after its end with: signalbox dataset discard "
            + consumer;
    var longer =
        new Gaps.Gap(gap.outlook(), gap.subject(), gap.command(), gap.isBeforeHistory(), advice);
    return new Blocker(kind, dataset, job, gapId(dataset + " " + key, 0), detail, longer);
  }

  static Blocker of(Hold hold, String input, @Nullable DataWindow window) {
    return new Blocker(
        hold.hasFailed() ? Kind.FAILED : Kind.ACTIVE,
        input,
        hold.job(),
        hold.run(),
        detail(input, hold.key(), window));
  }

  static String detail(String dataset, String key, @Nullable DataWindow window) {
    return "dataset "
        + dataset
        + (key.isEmpty() ? "" : " with key " + Quoting.quote(key))
        + (window == null ? "" : " for " + window);
  }

  static long gapId(String subject, long sinceMs) {
    return -1 - ((subject.hashCode() * 1_000_003L + sinceMs) >>> 1);
  }
}
