package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.Quoting;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides whether anything will write a window that is missing, and has no work on its way. */
public record Gaps(DatasetFacts state, String key, DataWindow window) {
  private static final int DEPTH_MAX = 50;

  /** From best to worst. */
  public enum Outlook {
    EXPECTED,
    /** It depends on a user or another system. */
    UNKNOWN,
    NEVER
  }

  /**
   * An outlook, with the command that fills the gap.
   *
   * @param subject the job or dataset that the command names
   * @param isBeforeHistory whether only a repair with an earlier start fills the gap
   * @param ifEmpty a clause to append, with other commands that end the wait; or empty
   */
  public record Gap(
      Outlook outlook, String subject, String command, boolean isBeforeHistory, String ifEmpty) {
    static final Gap NONE = new Gap(Outlook.EXPECTED, "", "");
    static final Comparator<Gap> ORDER = Comparator.comparing(Gap::outlook);

    Gap(Outlook outlook, String subject, String command) {
      this(outlook, subject, command, false, "");
    }

    static Gap ofPaused(String job) {
      return new Gap(Outlook.NEVER, job, "signalbox job resume " + job);
    }
  }

  static Gap ofShare(
      TriggerView state, String dataset, Completeness.Share share, DataWindow window) {
    Gap gap = new Gaps(state, share.key(), window).of(dataset, share.writer(), share.coverage(), 0);
    boolean mayBeEmpty =
        state.recordingRules().marksPresumedParts()
            && !share.key().isEmpty()
            && state.lineage().expectedKeys(share.writer()).values().isEmpty();
    if (!mayBeEmpty || gap.outlook() == Outlook.EXPECTED) {
      return gap;
    }
    // Empty windows pass downstream, so the first dataset that lacks them is the one to name.
    boolean upstream =
        gap.outlook() == Outlook.NEVER && state.datasets().get(gap.subject()).isPresent();
    String command = declareEmpty(upstream ? gap.subject() : dataset, window);
    return new Gap(
        gap.outlook(),
        gap.subject(),
        gap.command(),
        gap.isBeforeHistory(),
        "; if the missing keys have no data, run: " + command);
  }

  public static String declareEmpty(String dataset, DataWindow window) {
    return "signalbox dataset update %s --window %s/%s --empty"
        .formatted(dataset, window.start(), window.end());
  }

  public Gap of(String dataset) {
    return of(dataset, 0);
  }

  private Gap of(String dataset, int depth) {
    if (state.datasets().isDeferred(DeferredKeys.Kind::writes, dataset, key)) {
      return Gap.NONE;
    }
    List<Coverage> seen = Completeness.coverages(state, dataset, key);
    return state.lineage().producersOf(dataset).stream()
        .flatMap(name -> state.jobs().get(name).stream())
        .flatMap(job -> seen.stream().map(coverage -> of(dataset, job, coverage, depth)))
        .min(Gap.ORDER)
        .orElseGet(() -> unknown(dataset));
  }

  /** The outlook if only this job can fill the gap. */
  public Gap of(String dataset, RegisteredJob job, Coverage coverage, int depth) {
    if (state.datasets().isDeferred(DeferredKeys.Kind::writes, dataset, key)) {
      return Gap.NONE;
    }
    if (job.paused()) {
      return window.tick().toMs() > state.clockMs() ? Gap.NONE : Gap.ofPaused(job.name());
    }
    if (isScheduled(dataset, job, coverage)) {
      return Gap.NONE;
    }
    DatasetCondition trigger = job.schedule().datasets().trigger();
    Gaps own = job.keys().isNone() ? new Gaps(state, "", window) : this;
    Optional<Gap> upstream =
        (trigger.isNone() || depth > DEPTH_MAX)
            ? Optional.empty()
            : trigger.missing(name -> Completeness.has(state, name, own.key, window, 0)).stream()
                .filter(name -> !name.equals(dataset))
                .map(name -> own.of(name, depth + 1))
                .max(Gap.ORDER);
    if (upstream.isPresent()) {
      return upstream.get();
    }
    if (state.datasets().isDeferred(DeferredKeys.Kind::delivers, job.name(), key)
        || state
            .datasets()
            .waitingInboxes(job.name(), key)
            .anyMatch(inbox -> inbox.overlapping(window).findAny().isPresent())) {
      return Gap.NONE;
    }
    return (job.schedule().isNone() && !TriggerWindows.applyTo(job.schedule()))
        ? unknown(dataset)
        : repair(dataset, coverage);
  }

  /** A repair begins with the dataset's first window, unless it is given an earlier one. */
  private Gap repair(String dataset, Coverage coverage) {
    boolean earlier =
        coverage.first().filter(first -> first.tick().fromMs() <= window.tick().fromMs()).isEmpty();
    String command = "signalbox repair " + dataset + (earlier ? " --from " + window.start() : "");
    return new Gap(Outlook.NEVER, dataset, command, earlier, "");
  }

  private boolean isScheduled(String dataset, RegisteredJob job, Coverage coverage) {
    List<OffTimes> offTimes = Completeness.offTimes(state, Completeness.sourcesOf(state, job));
    return offTimes.stream().anyMatch(OffTimes::isIncomplete)
        || state
            .plan(job.name())
            .filter(plan -> plan.ticks().isEmpty() && plan.needsTicks())
            .isPresent()
        || Completeness.nextWindow(state, job.name())
            .filter(
                next ->
                    state.lineage().kindOf(dataset).catchesUp()
                        || coverage.isContinuedBy(next, window, offTimes))
            .isPresent();
  }

  private Gap unknown(String dataset) {
    boolean keyed = !key.isEmpty() && state.datasets().parts().isKeyed(dataset);
    DataWindow missing =
        state.recordingRules().marksPresumedParts() ? firstMissing(dataset) : window;
    return new Gap(
        Outlook.UNKNOWN,
        dataset,
        "signalbox dataset update %s --window %s/%s%s"
            .formatted(
                dataset,
                missing.start(),
                missing.end(),
                keyed ? " --key " + Quoting.quote(key) : ""));
  }

  /** One update for a weekly reader's whole window would start only one run of a daily one. */
  private DataWindow firstMissing(String dataset) {
    return Versions.whole(state, dataset).log().usual().stream()
        .flatMap(sample -> window.splitLike(sample, BackfillOrder.TICKS_MAX).stream())
        .filter(each -> !Completeness.has(state, dataset, key, each, 0))
        .findFirst()
        .orElse(window);
  }
}
