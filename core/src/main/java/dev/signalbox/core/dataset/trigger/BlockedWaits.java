package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.FreshnessAlerts;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillDecisions;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Alerts about runs and tasks that wait for a failed run or a gap, and lets a user unblock them.
 */
public final class BlockedWaits {
  private static final long HOUR_MS = 3_600_000;

  private BlockedWaits() {}

  /**
   * Alerts once for each failed run and each gap that blocks this job. Data from another system is
   * a gap a day after {@code sinceMs}.
   */
  static void alert(
      Step<? extends TriggerView> step,
      String job,
      String key,
      List<Blocker> blockers,
      long sinceMs) {
    TriggerView state = step.state();
    // Whole hours limit how often a job with many waits is checked.
    long lateMs = Math.ceilDiv(sinceMs + DataWindow.DAY_MS, HOUR_MS) * HOUR_MS;
    for (Blocker blocker : blockers) {
      Inbox inbox = state.datasets().inbox(job);
      if (!blocker.isStuck() || inbox.alerted().contains(blocker.run())) {
        continue;
      }
      if (blocker.needsUser() || lateMs <= state.clockMs()) {
        Predicate<String> visible = FullName.sameNamespace(job);
        String late =
            "; it is a day late. When the data is there, run: " + blocker.command(job, visible);
        DatasetsChanged.store(step, inbox.withAlerted(blocker.run()));
        FreshnessAlerts.alert(
            step,
            AlertEvent.BLOCKED,
            job,
            "waits for "
                + blocker.advise(job, state.lineage(), visible)
                + (blocker.needsUser() ? repair(state, blocker, visible) : late));
      } else {
        Inbox own = state.datasets().inbox(job, key);
        if (own.wakingBy(lateMs).wakeMs() != own.wakeMs()) {
          DatasetsChanged.store(step, own.wakingBy(lateMs));
        }
      }
    }
  }

  /** Advises a repair of the job whose failed run blocks, and counts its other failed runs. */
  private static String repair(TriggerView state, Blocker blocker, Predicate<String> visible) {
    if (blocker.kind() != Blocker.Kind.FAILED
        || !visible.test(blocker.job())
        || !state.readinessRules().advisesOnRecovery()) {
      return "";
    }
    long others = Math.max(0, state.failures().count(blocker.job()) - 1);
    String count = " and " + others + " other failed run" + (others == 1 ? "" : "s");
    return "; to repair it"
        + (others == 0 ? "" : count)
        + ", run: signalbox repair "
        + blocker.job();
  }

  /**
   * What blocks pending updates. A window that begins before an input's first data, such as the
   * first month of a roll-up, gets the advice to discard it. Its id does not change as the rest of
   * the window arrives, so it alerts once.
   */
  public static List<Blocker> ofPending(TriggerView state, RegisteredJob job, Match match) {
    List<Blocker> blockers = Readiness.ofMatch(state, job, match);
    DataWindow window = match.window();
    if (window == null || !state.readinessRules().advisesOnRecovery()) {
      return blockers;
    }
    return blockers.stream()
        .map(
            each ->
                each.isBeforeHistory(state, window)
                    ? each.discardable(job.name(), match.key())
                    : each)
        .toList();
  }

  /** Describes the most urgent blocker, naming only jobs in this job's namespace. */
  static Optional<String> describe(TriggerView state, String job, List<Blocker> blockers) {
    return mostUrgent(blockers)
        .map(each -> each.describe(state.lineage(), FullName.sameNamespace(job)));
  }

  static Optional<Blocker> mostUrgent(List<Blocker> blockers) {
    return blockers.stream()
        .filter(each -> each.kind() == Blocker.Kind.FAILED)
        .findFirst()
        .or(() -> blockers.stream().filter(Blocker::needsUser).findFirst())
        .or(() -> blockers.stream().findFirst());
  }

  /** The job's next scheduled time, if it is due but its run cannot start yet. */
  static Optional<Tick> waitingTick(TriggerView state, String job) {
    return state
        .plans()
        .get(job)
        .filter(
            plan -> plan.waits() && !plan.paused() && plan.schedule().datasets().keys().isNone())
        .flatMap(plan -> plan.ticks().stream().findFirst());
  }

  /** The job's backfills whose next time could start if its inputs were ready. */
  static List<Backfill> waitingBackfills(TriggerView state, String job) {
    return state.backfills().live().stream()
        .filter(
            each ->
                each.job().equals(job) && each.next().isPresent() && !each.order().ignoresInputs())
        .filter(
            each ->
                each.order().rules() != JobRules.V0_4
                    || state.waitOf(each, _ -> true, false).isPresent())
        .toList();
  }

  /** A blocked run or task, with the action that releases it. */
  private record Wait(
      DatasetCondition need,
      List<Blocker> blockers,
      Consumer<Step<? extends TriggerView>> release) {
    Wait(List<Blocker> blockers, Consumer<Step<? extends TriggerView>> release) {
      this(DatasetCondition.NONE, blockers, release);
    }

    /**
     * Whether failed upstream runs are the only reason that the run or task still waits. {@code
     * need} says which input datasets suffice; if it is unset, all are required.
     */
    boolean isOnlyForFailures() {
      List<String> otherwise =
          blockers.stream()
              .filter(each -> each.kind() != Blocker.Kind.FAILED)
              .map(Blocker::dataset)
              .toList();
      return otherwise.size() < blockers.size()
          && (otherwise.isEmpty()
              || (!need.isNone() && need.holds(name -> !otherwise.contains(name))));
    }
  }

  /**
   * Describes what each run or task that the request would unblock is waiting for, without
   * unblocking it. The caller must hold the state's lock.
   */
  public static List<String> preview(
      TriggerView state, DatasetRequest.Release request, Predicate<String> visible) {
    return selected(state, request).stream()
        .map(wait -> mostUrgent(wait.blockers()).orElseThrow().describe(state.lineage(), visible))
        .distinct()
        .toList();
  }

  static Decision release(Step<? extends TriggerView> step, DatasetRequest.Release request) {
    TriggerView state = step.state();
    String job = request.job();
    if (state.jobs().get(job).isEmpty()) {
      return Step.rejected(Decision.Reason.UNKNOWN_JOB, job);
    }
    Optional<String> quota = state.readyQueues().quotas().lacksForRun(job);
    if (quota.isPresent()) {
      return Step.rejected(
          ErrorCode.QUOTA_REACHED, "there is no " + quota.get() + "; release the job later");
    }
    selected(state, request).forEach(wait -> wait.release().accept(step));
    return step.accepted();
  }

  private static List<Wait> selected(TriggerView state, DatasetRequest.Release request) {
    RegisteredJob job = state.jobs().get(request.job()).orElse(null);
    if (job == null) {
      return List.of();
    }
    DataWindow only = request.window();
    Predicate<Tick> inWindow =
        tick -> only == null || DataWindow.of(tick).filter(only::overlaps).isPresent();
    List<Wait> waits = new ArrayList<>();
    waitingTick(state, job.name())
        .filter(inWindow)
        .ifPresent(
            tick ->
                waits.add(
                    new Wait(
                        Readiness.ofTick(state, job, tick),
                        step -> ScheduleDecisions.release(step, job))));
    for (Backfill backfill :
        job.paused() ? List.<Backfill>of() : waitingBackfills(state, job.name())) {
      backfill
          .next()
          .filter(inWindow)
          .ifPresent(
              _ ->
                  waits.add(
                      new Wait(
                          Readiness.ofBackfill(state, job, backfill, backfill.begun()),
                          step -> BackfillDecisions.release(step, backfill.number()))));
    }
    state
        .datasets()
        .waitingInboxes(job.name(), "")
        .forEach(inbox -> waits.addAll(ofUpdates(state, job, inbox, only)));
    for (Run run : RunStarts.waiting(state, job.name())) {
      if (only == null || state.windowOf(run.submission()).filter(only::overlaps).isPresent()) {
        waits.add(
            new Wait(
                RunStarts.blockers(state, job, run.submission()),
                step -> RunStarts.release(step, job, run.id())));
      }
    }
    waits.addAll(ofTasks(state, job.name(), only));
    waits.removeIf(wait -> request.force() ? wait.blockers().isEmpty() : !wait.isOnlyForFailures());
    return waits;
  }

  private static List<Wait> ofUpdates(
      TriggerView state, RegisteredJob job, Inbox inbox, @Nullable DataWindow only) {
    List<Wait> waits = new ArrayList<>();
    for (Inbox.Entry entry : only == null ? inbox.byArrival() : inbox.overlapping(only).toList()) {
      // A snapshot that is only joined with other data is no reason for a run.
      if (entry.window() == null
          && Completeness.isLookup(
              state, job.schedule().datasets().trigger(), entry.pending().dataset())) {
        continue;
      }
      Match match =
          entry.window() == null
              ? Match.withoutWindow(state, job, inbox).orElseThrow()
              : Match.of(state, job, inbox.key(), entry);
      waits.add(
          new Wait(
              match.need(),
              Readiness.ofMatch(state, job, match),
              step ->
                  DatasetsChanged.store(
                      step,
                      step.state()
                          .datasets()
                          .inbox(job.name(), inbox.key())
                          .changed(Stream.of(entry.in(Inbox.Status.RELEASED))))));
    }
    return waits;
  }

  private static List<Wait> ofTasks(TriggerView state, String job, @Nullable DataWindow only) {
    List<Wait> waits = new ArrayList<>();
    for (Run run : state.runsOf(job)) {
      if (run.submission().origin().version() == 0
          || (only != null
              && DataWindow.of(run.submission().params()).filter(only::overlaps).isEmpty())) {
        continue;
      }
      for (int task : IntStream.range(0, run.tasks().size()).toArray()) {
        List<Blocker> blockers =
            DatasetWaits.awaited(run, task)
                .flatMap(name -> Readiness.ofTask(state, run, task, name))
                .stream()
                .toList();
        String note =
            describe(state, job, blockers)
                .map(text -> RunMetadata.releaseWarning(text).text())
                .orElse("");
        waits.add(
            new Wait(
                blockers,
                step ->
                    step.state()
                        .run(run.id())
                        .filter(now -> DatasetWaits.awaited(now, task).isPresent())
                        .ifPresent(now -> DatasetWaits.end(step, now, task, note))));
      }
    }
    return waits;
  }
}
