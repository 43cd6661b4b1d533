package dev.signalbox.core.state;

import dev.signalbox.core.dataset.DatasetRecord;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.JobChanges;
import dev.signalbox.core.dataset.UnregisteredJob;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.taskstate.TaskStateStored;
import dev.signalbox.core.taskstate.TaskStates;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Expires the task state, failures and datasets that deleted jobs and ad hoc runs have left. */
final class Leftovers {
  /** An entry ends its work after about this many records. The next entry continues. */
  private static final int RECORDS_MAX = 1_000;

  private final Step<State> step;
  private final State state;
  private final Datasets datasets;
  private int room = RECORDS_MAX;

  Leftovers(Step<State> step) {
    this.step = step;
    this.state = step.state();
    this.datasets = state.datasets();
  }

  void registered(String job) {
    datasets.unregistered(job).ifPresent(old -> DatasetsChanged.remove(step, old));
  }

  void deleted(String job, JobRegistry before) {
    boolean renamed = !state.jobs().currentName(job).equals(job);
    track(
        job,
        before.datasets().ofJob(job).stream()
            .map(DatasetEdge::dataset)
            .filter(name -> !renamed && FullName.sameNamespace(job).test(name))
            .filter(
                name ->
                    datasets.get(name).isPresent()
                        || datasets.profile(name).isPresent()
                        || !datasets.forgotten(false, name).isEmpty())
            .distinct()
            .toList());
  }

  /** A name that is still used for ad hoc runs keeps its state. */
  void ran(String job) {
    if (state.jobs().get(job).isEmpty()) {
      datasets
          .unregistered(job)
          .ifPresentOrElse(
              known -> {
                if (known.sinceMs() + DataWindow.DAY_MS <= state.timeMs()) {
                  renew(known);
                }
              },
              () -> track(job, List.of()));
    }
  }

  /** Finds what was left at earlier feature levels. A name with "#" is a run's copy of a state. */
  void upgraded() {
    Stream.concat(
            state.taskStates().all().stream().map(each -> each.key().job()), datasets.writers())
        .filter(job -> !job.contains("#"))
        .distinct()
        .toList()
        .forEach(this::ran);
  }

  private void track(String job, List<String> named) {
    if (state.readinessRules().boundsGrowth()
        && (!named.isEmpty()
            || state.taskStates().hasJob(job)
            || datasets.formerInputs(job).isPresent()
            || datasets.formerSchedule(job).isPresent()
            || datasets.writtenBy(job).findAny().isPresent()
            || datasets.holds().failuresOf(job).findAny().isPresent())) {
      DatasetsChanged.store(step, new UnregisteredJob(job, state.timeMs(), named));
    }
  }

  private void renew(UnregisteredJob job) {
    DatasetsChanged.store(step, new UnregisteredJob(job.name(), state.timeMs(), job.datasets()));
  }

  void passTime() {
    while (room > 0 && datasets.nextExpiryMs() <= state.timeMs()) {
      UnregisteredJob job = datasets.oldestUnregistered();
      List<TaskStates.Stored> stored = state.taskStates().ofJob(job.name());
      room--;
      if (!state.runsOf(job.name()).isEmpty()
          || stored.stream().anyMatch(each -> isLater(each.timeMs(), job))) {
        renew(job);
      } else {
        expire(job, stored);
      }
    }
  }

  private boolean isLater(long clockMs, UnregisteredJob job) {
    return clockMs - state.aheadMs() > job.sinceMs() + DataWindow.DAY_MS;
  }

  private void expire(UnregisteredJob job, List<TaskStates.Stored> stored) {
    // All at once, so that a job that is applied again finds all of its state or none.
    stored.forEach(each -> step.emit(new TaskStateStored(each.deleted())));
    room -= stored.size() + JobChanges.removeRuns(step, job.name());
    datasets.formerSchedule(job.name()).ifPresent(this::remove);
    List<Hold> failures = datasets.holds().failuresOf(job.name()).toList();
    Set<String> names = new TreeSet<>(job.datasets());
    datasets.writtenBy(job.name()).forEach(names::add);
    for (Hold hold : failures) {
      if (!hold.dataset().isEmpty()) {
        names.add(hold.dataset());
      } else if (room > 0) {
        remove(hold);
      }
    }
    for (String name : names) {
      if (room <= 0) {
        return;
      }
      if (!isInUse(name, job)) {
        room -= JobChanges.deleteDataset(step, name);
      } else if (!datasets.parts().isKeyed(name)) {
        // The record of the whole dataset has the same windows. The failures keep blocking.
        datasets.parts().share(name, "", job.name()).ifPresent(this::remove);
      }
    }
    if (room > 0) {
      remove(job);
    }
  }

  private boolean isInUse(String dataset, UnregisteredJob job) {
    return state.lineage().ofDataset(dataset).findAny().isPresent()
        || datasets.unregisteredUsers(dataset) > (job.datasets().contains(dataset) ? 1 : 0)
        || datasets.get(dataset).filter(own -> isLater(own.last().timeMs(), job)).isPresent()
        || !state.waitingFor(dataset).isEmpty()
        || datasets
            .holds()
            .begunOn(dataset, "", null)
            .anyMatch(hold -> !hold.hasFailed() || isLater(hold.failedMs(), job));
  }

  private void remove(DatasetRecord record) {
    DatasetsChanged.remove(step, record);
    room--;
  }
}
