package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.text.Times;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

public final class DatasetWaits {
  private DatasetWaits() {}

  static List<String> awaited(Run run) {
    return run.spec().tasks().datasetWaits().stream()
        .flatMap(task -> awaited(run, task).stream())
        .toList();
  }

  /** The dataset that the task's live attempt waits for. */
  public static Optional<String> awaited(Run run, int task) {
    return DatasetUse.awaitedBy(run.taskSpec(task))
        .filter(
            _ -> run.task(task).live().filter(attempt -> !attempt.stop().requested()).isPresent())
        .map(name -> TaskDatasets.fullName(run, task, name));
  }

  /**
   * The time window for which a {@code wait-for} task needs data: the second that starts at the
   * task's {@code at} setting or, without that setting, the run's window.
   */
  static Optional<DataWindow> window(TriggerView state, Run run, int task) {
    if (run.taskSpec(task).get(TaskOption.AWAITS_PREVIOUS)) {
      // No window, so that a change of any window checks the wait again.
      return Optional.empty();
    }
    if (!(run.taskSpec(task).action() instanceof Action.DatasetWait wait) || wait.at().isEmpty()) {
      return state.readinessRules().windowOf(TaskDatasets.params(run, task));
    }
    // No variable lookup is needed, because the run stores the values of its variables.
    var context = new RunContext(state.jobs(), _ -> Optional.empty(), state.rules());
    try {
      return Times.parse(context.resolver(run, task).text(wait.at()), ZoneOffset.UTC).stream()
          .mapToObj(ms -> new DataWindow(new Tick(ms + 1_000, ms, 0)))
          .findFirst();
    } catch (ExpressionException _) {
      return Optional.empty();
    }
  }

  private static Optional<Blocker> blocker(TriggerView state, Run run, int task, String dataset) {
    return run.taskSpec(task).get(TaskOption.AWAITS_PREVIOUS)
        ? previousWrite(state, run, task, dataset)
        : Readiness.ofTask(state, run, task, dataset);
  }

  /**
   * An unfinished or failed write of an earlier window, unless a window between the two is
   * complete. A window that no run has been started for blocks nothing.
   */
  private static Optional<Blocker> previousWrite(
      TriggerView state, Run run, int task, String dataset) {
    DataWindow own = state.readinessRules().windowOf(TaskDatasets.params(run, task)).orElse(null);
    if (own == null) {
      return Optional.empty();
    }
    // A manual run comes after the scheduled run whose window it has.
    boolean isLater = run.submission().origin().impliedWindow();
    long endMs = isLater ? own.tick().toMs() : own.tick().fromMs();
    Coverage coverage = state.datasets().coverage(dataset);
    return Hold.toReport(
            state
                .datasets()
                .holds()
                .on(dataset, TaskDatasets.key(run, task), null)
                .filter(
                    hold -> {
                      DataWindow written = hold.window();
                      return written != null
                          && written.tick().toMs() <= endMs
                          && (!written.overlaps(own) || hold.run() < run.id().value())
                          && !hold.repaired().covers(written)
                          && DataWindow.of(new Tick(endMs, written.tick().toMs(), 0))
                              .filter(coverage::overlaps)
                              .isEmpty();
                    }))
        .map(hold -> Blocker.of(hold, dataset, hold.window()));
  }

  private static boolean hasTime(Run run, int task) {
    return run.taskSpec(task).action() instanceof Action.DatasetWait wait && !wait.at().isEmpty();
  }

  /** Ends the wait if its dataset is ready. The latest update's fields become the outputs. */
  static void check(Step<? extends TriggerView> step, TaskRef ref) {
    TriggerView state = step.state();
    Run run = state.run(new RunId(ref.run())).orElse(null);
    String name = run == null ? null : awaited(run, ref.task()).orElse(null);
    if (run == null || name == null) {
      return;
    }
    if (hasTime(run, ref.task()) && window(state, run, ref.task()).isEmpty()) {
      Outcome invalid =
          Outcome.failed(
              ErrorCode.TASK_WAIT_INVALID, "its \"at\" is not a time such as 2026-01-31T09:00Z");
      step.rulesOf(run.id()).attemptEnded(ref.task(), invalid.silently(), 0);
      return;
    }
    Optional<Blocker> blocker = blocker(state, run, ref.task(), name);
    if (blocker.isPresent()) {
      if (run.submission().origin().version() > 0
          && state.jobs().get(run.spec().name()).isPresent()) {
        long sinceMs = window(state, run, ref.task()).map(own -> own.tick().toMs()).orElse(0L);
        BlockedWaits.alert(
            step,
            run.spec().name(),
            "",
            List.of(blocker.get()),
            Math.max(sinceMs, run.createdMs()));
      }
      return;
    }
    end(step, run, ref.task(), "");
  }

  /** Ends a task's wait, with a note if its dataset is not ready. */
  static void end(Step<? extends TriggerView> step, Run run, int task, String note) {
    TriggerView state = step.state();
    DataWindow window = window(state, run, task).orElse(null);
    String key = TaskDatasets.key(run, task);
    Map<String, String> fields =
        awaited(run, task).flatMap(state.datasets()::get).stream()
            .flatMap(dataset -> dataset.updates().reversed().stream())
            .filter(each -> key.isEmpty() || each.key().isEmpty() || each.key().equals(key))
            .map(DatasetUpdate::content)
            .filter(
                each ->
                    window == null
                        || each.window() == null
                        || window.includes(each.window())
                        || each.window().includes(window))
            .findFirst()
            .map(Announcement::fields)
            .orElse(Map.of());
    awaited(run, task)
        .filter(_ -> !run.taskSpec(task).get(TaskOption.AWAITS_PREVIOUS))
        .ifPresent(dataset -> RunStarts.read(step, run, dataset));
    RunRules rules = step.rulesOf(run.id());
    rules.attemptStarted(task, state.clockMs());
    rules.attemptEnded(task, Outcome.exited(0).with(fields).withMessage(note).silently(), 0);
  }

  public static Optional<String> describe(
      TriggerView state, Run run, int task, Predicate<String> visible) {
    return awaited(run, task)
        .flatMap(name -> blocker(state, run, task, name))
        .map(
            blocker ->
                "waits for "
                    + (run.submission().origin().version() > 0
                        ? blocker.explain(run.spec().name(), state, visible)
                        : blocker.describe(state.lineage(), visible)));
  }

  /**
   * The failure message for a scheduled run that would otherwise wait forever, because its window
   * starts before the dataset's first window.
   */
  static Optional<String> tooEarly(TriggerView state, String dataset, Tick tick) {
    DataWindow window = DataWindow.of(tick).orElse(null);
    if (window == null) {
      return Optional.empty();
    }
    return state
        .datasets()
        .coverage(dataset)
        .startsAfter(window)
        .filter(
            _ ->
                !Completeness.has(state, dataset, "", window, 0)
                    && Completeness.offTimes(state, dataset).stream()
                        .noneMatch(OffTimes::isIncomplete))
        .map(
            first ->
                "dataset "
                    + dataset
                    + " has no data before "
                    + first.start()
                    + "; backfill its producer, and retry this run");
  }
}
