package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunKind;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns in a run where releases 0.5 and 0.6 decide differently: of 0.6's result if the job may be
 * from 0.5, and of the hazard of 0.5's result if the job keeps that. See {@link JobOrigin}.
 */
final class OriginWarnings {
  private static final int WARNINGS_MAX = 10;

  private OriginWarnings() {}

  private static boolean isUnknown(TriggerView state, JobSpec job) {
    return state.readinessRules().warnsOfOrigins() && state.originOf(job) == JobOrigin.UNKNOWN;
  }

  /** Call this once {@link RunStarts} has prepared the run. */
  static Submission atStart(TriggerView state, RegisteredJob job, Submission run) {
    if (run.origin().version() == 0 || !isUnknown(state, run.spec())) {
      return run;
    }
    RunDetails details = run.origin().details();
    List<String> differences = new ArrayList<>();
    if (details.inputs().waiting()) {
      differences.add("this retry waits for its inputs; in release 0.5, it started at once");
    }
    if (run.cause() == Cause.BACKFILL
        && details.inputs().sharesState()
        && !details.inputs().repairs()) {
      differences.add(
          "this backfill changes the task state of scheduled runs, because the job appends; in release 0.5, it worked on a copy");
    }
    if (Versions.isAfterItself(job)
        && state
            .backfills()
            .get(run.origin().backfill())
            .map(Backfill::order)
            .filter(
                order ->
                    !order.repairs()
                        && !order.ignoresInputs()
                        && (order.continuesOnFailure() || order.atMost() > 1))
            .isPresent()) {
      differences.add(
          "each run of this backfill waits until the previous window has succeeded; in release 0.5, it did not");
    }
    state
        .windowOf(run)
        .ifPresent(
            window -> {
              overtaken(state, job, run, window)
                  .map(
                      "this run goes before the one for %s, which still waits; in release 0.5, they ran in order"
                          ::formatted)
                  .ifPresent(differences::add);
              pausedUpstream(state, job, run, window)
                  .map(
                      "the paused backfill %s has yet to write this run's input; in release 0.5, the run waited for it"
                          ::formatted)
                  .ifPresent(differences::add);
            });
    Submission warned = run;
    for (String difference : differences) {
      warned = RunMetadata.warned(warned, changed(difference));
    }
    return warned;
  }

  /**
   * Sets {@code run.latest} for a run whose job has run a later window. Release 0.5 looked only at
   * the job's schedule.
   */
  static Submission afterLaterWindow(TriggerView state, Submission run) {
    RunDetails old = ScheduleDecisions.withLatest(state, run).origin().details();
    boolean ofBackfill = run.cause() == Cause.BACKFILL || old.trigger() == RunKind.BACKFILL;
    boolean differs =
        Objects.requireNonNullElse(old.latest(), !ofBackfill && old.kind() != RunKind.BACKFILL)
            && run.spec().tasks().stream().anyMatch(OriginWarnings::mayReadLatest);
    if (old.inputs().repairs() || !run.spec().keepsRelease05()) {
      Submission outdated = RunMetadata.outdated(run);
      return differs && !old.inputs().repairs() && isUnknown(state, run.spec())
          ? RunMetadata.warned(
              outdated,
              changed(
                  "run.latest is false, because a later window has run; in release 0.5, it was true"))
          : outdated;
    }
    return differs
        ? RunMetadata.warned(
            run,
            WarningCode.RELEASE_KEPT_RESULT.of(
                "as in release 0.5, run.latest is true, although a later window has run"))
        : run;
  }

  private static boolean mayReadLatest(TaskSpec task) {
    return Stream.of(References.expressions(task), References.inSql(task))
            .flatMap(List::stream)
            .anyMatch(each -> each.path().equals("run.latest"))
        || !task.files().sqlFile().isEmpty()
        || task.action() instanceof Action.JobCall;
  }

  /** An earlier time of the run's schedule or backfill that has been deferred. */
  private static Optional<DataWindow> overtaken(
      TriggerView state, RegisteredJob job, Submission run, DataWindow window) {
    Stream<DataWindow> waiting =
        run.cause() == Cause.SCHEDULE
            ? state
                .datasets()
                .inbox(job.name())
                .scheduled()
                .flatMap(entry -> Stream.ofNullable(entry.window()))
            : state.backfills().get(run.origin().backfill()).stream()
                .filter(each -> run.cause() == Cause.BACKFILL && isLastStuck(state, job, each))
                .flatMap(each -> DataWindow.of(each.order().ticks().getLast()).stream());
    return waiting.filter(each -> each.tick().timeMs() < window.tick().timeMs()).findFirst();
  }

  /** A backfill moves the times that it defers to its end. */
  private static boolean isLastStuck(TriggerView state, RegisteredJob job, Backfill backfill) {
    return !backfill.order().ignoresInputs()
        && Readiness.ofBackfill(state, job, backfill, backfill.count() - 1).stream()
            .anyMatch(Blocker::isStuck);
  }

  private static Optional<String> pausedUpstream(
      TriggerView state, RegisteredJob job, Submission run, DataWindow window) {
    boolean waited = List.of(Cause.SCHEDULE, Cause.DATASET, Cause.BACKFILL).contains(run.cause());
    return state.backfills().live().stream()
        .filter(each -> waited && !state.readinessRules().delaysConsumers(each))
        .filter(each -> FullName.sameNamespace(job.name()).test(each.job()))
        .filter(
            each ->
                !each.job().equals(job.name())
                    && state
                        .lineage()
                        .upstreamOf(job.awaitedDatasets().datasets(), "")
                        .contains(each.job()))
        .filter(
            each ->
                each.notStarted().stream()
                    .anyMatch(tick -> DataWindow.of(tick).filter(window::overlaps).isPresent()))
        .map(Backfill::id)
        .findFirst();
  }

  /** For the run of a scheduled time that has left its schedule to wait for its inputs. */
  static Submission afterDeferral(TriggerView state, RegisteredJob job, Submission run) {
    Schedule schedule = job.schedule();
    boolean differs =
        schedule.catchUp() != Schedule.CatchUp.ALL
            || schedule.after().timeoutMs() > 0
            || schedule.overlap() == Schedule.Overlap.SKIP
            || schedule.overlap() == Schedule.Overlap.CANCEL;
    return differs && job.keys().isNone() && isUnknown(state, run.spec())
        ? RunMetadata.warned(
            run,
            changed(
                "this time has waited apart from later ones; in release 0.5, catchup, overlap or the timeout could drop it"))
        : run;
  }

  /** Call this before a task that wrote nothing completes its window. */
  static void beforeEmptyWindow(Step<? extends TriggerView> step, Run run, int task, Hold hold) {
    TriggerView state = step.state();
    if (isUnknown(state, run.spec())
        && isAwaited(state, hold.dataset())
        && !Completeness.has(state, hold.dataset(), hold.key(), hold.window(), 0)) {
      add(
          step,
          run,
          changed(
              "task %s wrote nothing, so dataset %s counts as empty for this window; in release 0.5, its consumers kept waiting"
                  .formatted(run.taskSpec(task).name(), hold.dataset())));
    }
  }

  /** The run has updated a dataset that {@code failed} left unfinished, and did other work. */
  static void afterOtherWork(Step<? extends TriggerView> step, Run run, Hold failed, boolean ends) {
    TriggerView state = step.state();
    if (!isAwaited(state, failed.dataset())) {
      return;
    }
    String failure = "the failed write of r%d to %s".formatted(failed.run(), failed.dataset());
    if (ends && failed.phase() == Hold.Phase.FAILED) {
      add(
          step,
          run,
          WarningCode.RELEASE_KEPT_RESULT.of(
              "as in release 0.5, this run counts as the repair of %s, although it did not repeat that work; check that the data is complete"
                  .formatted(failure)));
    } else if (!ends && isUnknown(state, run.spec())) {
      add(
          step,
          run,
          changed(
              "%s still blocks consumers, because this run did not repeat that work; in release 0.5, any update ended it"
                  .formatted(failure)));
    }
  }

  private static boolean isAwaited(TriggerView state, String dataset) {
    return state.lineage().ofDataset(dataset).anyMatch(edge -> edge.kind().waits());
  }

  private static Warning changed(String difference) {
    return WarningCode.RELEASE_CHANGED_RESULT.of(JobOrigin.warning(difference));
  }

  private static void add(Step<? extends TriggerView> step, Run run, Warning warning) {
    step.state()
        .run(run.id())
        .filter(now -> RunMetadata.of(now).carryover().ofWholeRun().size() < WARNINGS_MAX)
        .map(
            now ->
                RunMetadata.warned(
                    now.submission(), warning.withText(Bounds.message(warning.text()))))
        .ifPresent(next -> step.emit(new RunEvent.InputsRead(run.id(), next.origin().details())));
  }
}
