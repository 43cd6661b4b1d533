package dev.signalbox.core.state;

import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.failure.FailuresChanged;
import dev.signalbox.core.failure.WorkAlerts;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the unresolved failures, and has {@link WorkAlerts} report them. A failure stays while a
 * dataset has its unfinished write, so that the list of runs never shows less than the datasets.
 */
record FailureDecisions(Step<State> step) {
  private State state() {
    return step.state();
  }

  private Failures failures() {
    return state().failures();
  }

  /** Call this after the run's end has changed the datasets. */
  void ended(Run run) {
    if (!state().alertRules().tracksFailures()) {
      return;
    }
    String job = state().jobs().currentName(run.spec().name());
    var alerts = new WorkAlerts(step, job);
    if (run.submission().origin().version() > 0) {
      if (run.state() == RunState.SUCCEEDED) {
        succeeded(run, job, alerts);
      } else if (run.state() == RunState.FAILED
          || hasFailedWrites(run.id().value())
          || Work.of(run).effects().hasTakenData()) {
        failed(run, job, alerts);
      }
      state()
          .backfills()
          .get(run.submission().origin().backfill())
          .filter(backfill -> backfill.phase().ended())
          .ifPresent(backfill -> alerts.backfillEnded(backfill.number()));
    }
    if (run.state() != RunState.CANCELLED && !state().alerts().outboxes().isEmpty()) {
      alerts.warned(run);
    }
  }

  private void succeeded(Run run, String job, WorkAlerts alerts) {
    if (failures().count(job) == 0) {
      alerts.succeeded(run, "", List.of());
      return;
    }
    Work work = Work.of(run);
    List<Failure> resolved = new ArrayList<>();
    for (Failure failure : failures().redoneBy(job, work)) {
      if (hasFailedWrites(failure.run())) {
        store(failure.with(Failure.Status.REDONE));
      } else {
        remove(failure);
        resolved.add(failure);
      }
    }
    alerts.succeeded(run, WorkAlerts.series(run, work), resolved);
  }

  /** A cancelled run supersedes no failure, and causes no alert. */
  private void failed(Run run, String job, WorkAlerts alerts) {
    Work work = Work.of(run);
    boolean cancelled = run.state() == RunState.CANCELLED;
    List<Failure> superseded = cancelled ? List.of() : failures().redoneBy(job, work);
    superseded.forEach(this::remove);
    long firstRun =
        superseded.stream().mapToLong(Failure::firstRun).reduce(work.id().value(), Math::min);
    String series = WorkAlerts.series(run, work);
    var failure = new Failure(job, work, firstRun, run.endedMs(), series, Failure.Status.OPEN);
    superseded.stream().filter(each -> !each.series().equals(series)).forEach(alerts::forgotten);
    store(failure);
    if (failures().all().size() > Failures.COUNT_MAX) {
      Failure oldest = failures().all().iterator().next();
      step.emit(new FailuresChanged(oldest.job(), failures().withForgotten(oldest.run())));
      forget(oldest);
    }
    if (!cancelled) {
      alerts.failed(run, failure, superseded.isEmpty());
    }
  }

  /** Call this when a dataset's consumers have stopped waiting for a failed write. */
  void writeEnded(Hold hold) {
    Failure failure = failures().of(hold.run()).orElse(null);
    if (failure == null || hasFailedWrites(hold.run())) {
      return;
    }
    if (failure.status() == Failure.Status.REDONE) {
      remove(failure);
      new WorkAlerts(step, failure.job()).resolved(failure, "is repaired");
    } else {
      store(failure.with(Failure.Status.PASSED));
    }
  }

  /** Also ends the writes of the runs that it has superseded, which no list shows. */
  void dismissed(long run) {
    Failure failure = failures().of(run).orElse(null);
    if (failure == null) {
      return;
    }
    remove(failure);
    List<Hold> own = state().datasets().holds().ofRun(run);
    if (failure.firstRun() < run) {
      state()
          .datasets()
          .holds()
          .failuresOf(failure.job())
          .filter(hold -> hold.run() >= failure.firstRun() && hold.run() < run && !hold.isMerged())
          .filter(hold -> failures().of(hold.run()).isEmpty())
          .filter(
              hold ->
                  own.stream()
                      .anyMatch(
                          last -> last.key().equals(hold.key()) && last.work() == hold.work()))
          .toList()
          .forEach(hold -> DatasetsChanged.remove(step, hold));
    }
    new WorkAlerts(step, failure.job()).resolved(failure, Incident.DISMISSED);
  }

  void expired(List<Long> runs) {
    runs.stream()
        .filter(run -> !hasFailedWrites(run))
        .flatMap(run -> failures().of(run).stream())
        .forEach(this::forget);
  }

  private void forget(Failure failure) {
    remove(failure);
    new WorkAlerts(step, failure.job()).forgotten(failure);
  }

  private boolean hasFailedWrites(long run) {
    return state().datasets().holds().hasFailed(run);
  }

  private void store(Failure failure) {
    step.emit(new FailuresChanged(failure.job(), failures().with(failure)));
  }

  private void remove(Failure failure) {
    step.emit(new FailuresChanged(failure.job(), failures().without(failure.run())));
  }
}
