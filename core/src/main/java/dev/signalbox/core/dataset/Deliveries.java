package dev.signalbox.core.dataset;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateBudget.Purpose;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Queues a dataset update for each job that it triggers, within size limits. */
final class Deliveries {
  private Deliveries() {}

  /** {@code run} is null for an external update. {@code before} excludes this update. */
  static void deliver(
      Step<? extends DatasetView> step, DatasetUpdate update, @Nullable Run run, Coverage before) {
    DatasetView state = step.state();
    List<String> causes = run == null ? List.of() : RunMetadata.causes(run);
    var shared =
        new Pending(
            update.dataset(),
            update.content().window(),
            List.of(update),
            1,
            causes,
            update.producer().backfill());
    for (String name : state.lineage().jobsOf(update.dataset(), DatasetEdge.Kind.ON)) {
      JobDatasets keys = state.jobs().get(name).orElseThrow().schedule().datasets();
      boolean own =
          run != null && run.submission().origin().version() > 0 && run.spec().name().equals(name);
      boolean cyclic = !own && causes.contains(name);
      boolean triggers = !own && !cyclic && (run == null || RunMetadata.triggers(run));
      // Even an update that does not trigger the job may complete its blocked updates.
      Inbox inbox = state.datasets().inbox(name);
      DataWindow window = update.content().window();
      inbox =
          inbox.reopened(
              (triggers && window != null && !mayCompleteOthers(state, keys))
                  ? inbox.overlapping(window)
                  : inbox.entries().all().near(reach(state, keys, window, before)));
      if (cyclic) {
        inbox =
            inbox.withNotice(
                "ignored update "
                    + update.number()
                    + " of dataset "
                    + update.dataset()
                    + ", because this job's own run led to it");
      } else if (triggers) {
        inbox = add(step, inbox, keys.byWindow() ? shared : shared.withoutWindow());
      }
      DatasetsChanged.store(step, inbox);
    }
  }

  /**
   * Whether an update can unblock pending updates whose windows it does not overlap. This happens
   * if a schedule skips days, or if three inputs have different window lengths.
   */
  private static boolean mayCompleteOthers(DatasetView state, JobDatasets keys) {
    List<String> inputs = keys.trigger().datasets();
    return inputs.size() > 2
        || (inputs.size() > 1
            && inputs.stream()
                .flatMap(name -> Readiness.offTimes(state, name).stream())
                .anyMatch(times -> !times.spans().isEmpty()));
  }

  /** The time range of pending updates to recheck, because this update may unblock their runs. */
  private static DataWindow.Range reach(
      DatasetView state, JobDatasets keys, @Nullable DataWindow window, Coverage before) {
    long marginMs = Wakeups.longestWindowMs(state.datasets(), keys.trigger().datasets());
    if (window != null) {
      return new DataWindow.Range(
          window.tick().fromMs() - marginMs, window.tick().toMs() + marginMs);
    }
    // An update without a window covers all earlier times. The previous such update already covered
    // everything up to wholeMs, so only later times need a recheck.
    return before.wholeMs() == 0
        ? DataWindow.Range.ALL
        : new DataWindow.Range(before.wholeMs() - marginMs, DataWindow.Range.ALL.to());
  }

  private static Inbox add(Step<? extends DatasetView> step, Inbox before, Pending next) {
    // If the consumer's budget is full, store less instead of failing the producer, which may be in
    // another namespace.
    StateBudget budget = step.state().budget();
    boolean hasRoom = budget.fits(before.name(), PendingBudget.ENTRY_BYTES, Purpose.PENDING);
    boolean onlyCounted = !budget.fits(before.name(), PendingBudget.ENTRY_BYTES, Purpose.GROWTH);
    Inbox inbox = before.with(before.entries().add(onlyCounted ? next.onlyCounted() : next));
    if (inbox.size() > Inbox.PENDING_MAX) {
      return notify(
          step,
          inbox.without(step.state().readinessRules().oldestFirst(inbox).limit(1).toList()),
          "has more than " + Inbox.PENDING_MAX + " pending windows, so the oldest are dropped");
    }
    if (!hasRoom && inbox.size() > Math.max(1, before.size())) {
      return notify(
          step,
          inbox.without(inbox.entries().all().withWindow().limit(1).toList()),
          "exceeds its namespace's state budget, so the oldest pending windows are dropped");
    }
    return onlyCounted
        ? notify(
            step, inbox, "exceeds its namespace's state budget, so run.updates omits the new ones")
        : inbox;
  }

  private static Inbox notify(Step<? extends DatasetView> step, Inbox inbox, String notice) {
    if (!inbox.notice().equals(notice)) {
      FreshnessAlerts.alert(step, AlertEvent.STALE, inbox.name(), notice);
    }
    return inbox.withNotice(notice);
  }
}
