package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.RecordingRules;
import dev.signalbox.core.dataset.SameWork;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules for waiting on datasets. Subclasses override them for older feature levels. */
public class ReadinessRules extends RecordingRules {
  /** Whether an update without a key starts the {@linkplain KeylessUpdates further keys}. */
  public boolean startsFurtherKeys() {
    return true;
  }

  /** Whether the advice for a wait, which alerts store, names a repair or a discard. */
  public boolean advisesOnRecovery() {
    return true;
  }

  /** Describes the input that the job's next scheduled run waits for. */
  public Optional<String> waitOf(
      TriggerView state, Plan plan, Predicate<String> visible, boolean advice) {
    if (plan.schedule().after().jobs().isEmpty() && plan.schedule().datasets().after().isEmpty()) {
      return Optional.empty();
    }
    RegisteredJob job = state.jobs().get(plan.job()).orElseThrow();
    return state.describe(
        job, Readiness.ofTick(state, job, plan.ticks().getFirst()), visible, advice);
  }

  /** Describes the input that the backfill's next run waits for. */
  public Optional<String> waitOf(
      TriggerView state,
      RegisteredJob job,
      Backfill backfill,
      Predicate<String> visible,
      boolean advice) {
    return backfill
        .next()
        .flatMap(
            _ ->
                state.describe(
                    job,
                    Readiness.ofBackfill(state, job, backfill, backfill.begun()),
                    visible,
                    advice));
  }

  /**
   * Describes the data that the dataset lacks for a scheduled run. Always empty here, because
   * {@link Wakeups} checks the inputs instead; older feature levels override this method.
   */
  public Optional<String> lacks(TriggerView state, String dataset, Tick tick) {
    return Optional.empty();
  }

  /** Whether the candidate run can start. Alerts if a failed run blocks it. */
  public boolean isReady(Step<? extends TriggerView> step, RegisteredJob job, Match match) {
    List<Blocker> blockers = BlockedWaits.ofPending(step.state(), job, match);
    BlockedWaits.alert(step, job.name(), match.key(), blockers, match.sinceMs(step.state(), job));
    return blockers.isEmpty();
  }

  /** Whether an unfinished run matters for a time that its job has completed before. */
  public boolean concernsExistingData(Hold hold) {
    return hold.phase() != Hold.Phase.FAILED_EARLY;
  }

  /** Called before an ended task updates its datasets. */
  public void taskEnded(Step<? extends TriggerView> step, Run run, int task) {}

  /** Called after an update is stored. {@code run} is null for an update from outside. */
  public void updated(Step<? extends TriggerView> step, DatasetUpdate update, @Nullable Run run) {
    HoldDecisions.updated(
        step,
        update,
        hold -> {
          if (SameWork.ends(step.state(), hold, update, run)) {
            return true;
          }
          boolean ends =
              SameWork.endsWithAnyWork(
                  step.state(), hold, run != null && run.spec().keepsRelease05());
          if (run != null) {
            OriginWarnings.afterOtherWork(step, run, hold, ends);
          }
          return ends;
        });
    KeyBatches.outdate(step, update);
  }

  /** Whether the unfinished write still counts after an update without a common window. */
  public boolean outlastsUpdates(Hold hold) {
    return hold.hasFailed();
  }

  /** Whether consumers wait for the times that the backfill has not started. */
  public boolean delaysConsumers(Backfill backfill) {
    return backfill.phase() == Backfill.Phase.RUNNING || backfill.order().keepsRelease05();
  }

  /** Whether an upgrade to this level predicts the writes of live runs again. */
  public boolean renewsHolds() {
    return false;
  }

  /** Whether only the changed inboxes of a job are checked while its quota is exhausted. */
  public boolean skipsInboxesAtQuota() {
    return true;
  }

  /** Whether the rules of {@link Followers} apply. */
  public boolean tracksFollowers() {
    return true;
  }

  /** Whether runs get {@link OriginWarnings}. */
  public boolean warnsOfOrigins() {
    return true;
  }

  /** A job's pending updates, in the order in which they are dropped at the limit. */
  public Stream<Inbox.Entry> oldestFirst(Inbox inbox) {
    return inbox.entries().all().withWindow();
  }

  /**
   * The datasets that OpenLineage events list as a run's outputs before the run has written them.
   * There are none: OpenLineage backends merge all events of a run, so a listed output would remain
   * even if it was never written.
   */
  public List<String> presumedOutputs(DatasetUse declared) {
    return List.of();
  }

  /** Whether updates of declared datasets are recorded for OpenLineage. */
  public boolean reportsUpdates() {
    return true;
  }
}
