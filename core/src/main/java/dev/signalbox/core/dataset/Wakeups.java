package dev.signalbox.core.dataset;

import dev.signalbox.core.machine.Event;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleEvent;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects one command's changes, then rechecks the runs and tasks that they may unblock. This
 * happens last, so that {@code RunRules} is not re-entered, and all of a task's updates trigger a
 * single run.
 */
public final class Wakeups {
  /** The most dataset-triggered runs that one command starts. The timer starts the rest later. */
  private static final int TRIGGERED_RUNS_MAX = 1_000;

  /** A changed time range. {@code incomplete} also rechecks updates that wait for data. */
  private record Change(DataWindow.Range times, boolean incomplete) {
    static final Change ANYTHING = new Change(DataWindow.Range.ALL, true);

    static Change of(@Nullable DataWindow window, boolean incomplete) {
      return new Change(window == null ? DataWindow.Range.ALL : window.range(1), incomplete);
    }
  }

  private final Step<? extends DatasetView> step;
  private final DatasetView state;
  private final List<TaskRef> tasks = new ArrayList<>(0);
  private final Map<Change, Set<String>> changedDatasets = new LinkedHashMap<>(0);
  private final TreeSet<String> scheduledJobs = new TreeSet<>();
  private boolean triggersDue;

  public Wakeups(Step<? extends DatasetView> step) {
    this.step = step;
    this.state = step.state();
  }

  public void checkTriggers() {
    triggersDue = true;
  }

  /**
   * Rechecks a task that began to wait. Also rechecks the jobs that wait for its run, because they
   * may produce the data that the task needs.
   */
  public void checkTask(TaskRef task) {
    tasks.add(task);
    state.datasets().holds().ofRun(task.run()).forEach(hold -> changed(hold, false));
  }

  /** Records what to recheck because of the event. Call this before applying the event. */
  public void before(Event event) {
    triggersDue |= event instanceof DatasetsChanged(Inbox _, boolean removed) && !removed;
    if (!state.readinessRules().tracksWork()) {
      return;
    }
    switch (event) {
      case DatasetsChanged change -> before(change);
      case ScheduleEvent.TickDecided e -> {
        Tick tick = state.plans().get(e.job()).orElseThrow().ticks().getFirst();
        workChanged(e.job(), Change.of(DataWindow.of(tick).orElse(null), false));
      }
      case ScheduleEvent.TickWaits e -> scheduledJobs.add(e.job());
      case ScheduleEvent.TickHeld e when e.held() -> scheduledJobs.add(e.job());
      case ScheduleEvent.BackfillBegun e -> scheduledJobs.add(e.order().job());
      case ScheduleEvent.BackfillRan e -> {
        Backfill backfill = state.backfills().get(e.backfill()).orElseThrow();
        scheduledJobs.add(backfill.job());
        workChanged(
            backfill.job(), Change.of(backfill.next().flatMap(DataWindow::of).orElse(null), false));
      }
      case ScheduleEvent.BackfillChanged e ->
          state.backfills().get(e.backfill()).map(Backfill::job).ifPresent(this::jobChanged);
      case RegistryEvent.JobsChanged e -> {
        e.jobs().forEach(job -> jobChanged(job.name()));
        e.gone().forEach(this::jobChanged);
      }
      default -> {}
    }
  }

  private void before(DatasetsChanged change) {
    switch (change.record()) {
      case Hold hold -> {
        if (change.removed()
            || hold.hasFailed()
            || (hold.phase() == Hold.Phase.RUNNING && hold.sinceUpdate() < 0)) {
          changed(hold, hold.hasFailed() && !change.removed());
        }
      }
      case Dataset dataset -> {
        DataWindow window = dataset.last().content().window();
        changed(List.of(dataset.name()), Change.of(window, false));
      }
      case OffTimes times -> {
        List<DataWindow> old =
            state.datasets().offTimes(times.name()).map(OffTimes::spans).orElse(List.of());
        boolean same = !change.removed() && old.equals(times.spans());
        workChanged(
            times.name(), same ? new Change(new DataWindow.Range(0, 0), false) : Change.ANYTHING);
      }
      case ReportedUse use -> jobChanged(use.name());
      case Inbox inbox -> {
        Inbox old = state.datasets().inbox(inbox.name());
        if (inbox.size() < old.size()) {
          List<TriggeredRuns.Started> started = inbox.runs().started();
          boolean ran = started.size() > old.runs().started().size();
          workChanged(inbox.name(), Change.of(ran ? started.getLast().window() : null, false));
        }
      }
      case Freshness _, Profile _ -> {}
    }
  }

  /** Rechecks downstream jobs and the job's backfills, which may have waited for the run. */
  public void runEnded(Run run) {
    if (run.submission().origin().version() > 0 && state.readinessRules().tracksWork()) {
      scheduledJobs.addAll(state.plans().followersOf(run.spec().name()));
      if (run.submission().cause() == Cause.BACKFILL) {
        scheduledJobs.add(run.spec().name());
      }
    }
  }

  private void jobChanged(String job) {
    workChanged(job, Change.ANYTHING);
    if (state.plans().get(job).filter(Plan::waits).isPresent()
        || !state.backfills().live().isEmpty()) {
      scheduledJobs.add(job);
    }
    scheduledJobs.addAll(state.plans().followersOf(job));
  }

  private void workChanged(String job, Change change) {
    if (!state.datasets().isEmpty()) {
      changed(state.lineage().outputsOf(job), change);
    }
  }

  private void changed(Hold hold, boolean incomplete) {
    if (hold.dataset().isEmpty()) {
      scheduledJobs.addAll(state.plans().followersOf(hold.job()));
    } else {
      changed(List.of(hold.dataset()), Change.of(hold.window(), incomplete));
    }
  }

  private void changed(Collection<String> datasets, Change change) {
    if (!datasets.isEmpty()) {
      changedDatasets.computeIfAbsent(change, _ -> new TreeSet<>()).addAll(datasets);
    }
  }

  /** Performs the collected rechecks, which may end waits and start runs. */
  public void settle() {
    int runs = 0;
    String job = "";
    while (!changedDatasets.isEmpty() || !tasks.isEmpty() || triggersDue) {
      if (!changedDatasets.isEmpty()) {
        Change change = changedDatasets.keySet().iterator().next();
        wakeDownstream(Objects.requireNonNull(changedDatasets.remove(change)), change);
        job = "";
      } else if (!tasks.isEmpty()) {
        DatasetWaits.check(step, tasks.removeLast());
      } else {
        String next = state.datasets().dueAfter(job).orElse(null);
        if (next == null || runs == TRIGGERED_RUNS_MAX) {
          triggersDue = false;
        } else if (DatasetTriggers.startNext(step, next)) {
          runs++;
        } else {
          job = next;
        }
      }
    }
    while (!scheduledJobs.isEmpty()) {
      state.jobs().get(scheduledJobs.removeFirst()).ifPresent(this::checkTimes);
    }
  }

  /** Wakes whatever waits for these datasets, or for those that triggered jobs derive from them. */
  private void wakeDownstream(Set<String> changed, Change change) {
    Lineage lineage = state.lineage();
    Set<String> datasets = new TreeSet<>(changed);
    Set<String> triggered = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(changed);
    while (!open.isEmpty()) {
      String dataset = open.remove();
      tasks.addAll(state.waitingFor(dataset));
      for (DatasetEdge edge : lineage.jobs().datasets().ofDataset(dataset)) {
        if (edge.kind() == DatasetEdge.Kind.AFTER) {
          scheduledJobs.add(edge.job());
        } else if (edge.kind() == DatasetEdge.Kind.ON && triggered.add(edge.job())) {
          scheduledJobs.add(edge.job());
          lineage.outputsOf(edge.job()).stream().filter(datasets::add).forEach(open::add);
        }
      }
    }
    // A pending run also waits for upstream windows that extend beyond its own (see Readiness). So
    // add a margin to the changed time range, to recheck the runs of neighboring windows too.
    long marginMs = triggered.isEmpty() ? 0 : 2 * longestWindowMs(state.datasets(), datasets);
    var times =
        new DataWindow.Range(change.times().from() - marginMs, change.times().to() + marginMs);
    for (String job : triggered) {
      Inbox inbox = state.datasets().inbox(job);
      Inbox woken =
          inbox.reopened(
              Stream.concat(
                  inbox.entries().held().near(times),
                  change.incomplete() ? inbox.entries().all().near(times) : Stream.empty()));
      if (woken.due() && !(inbox.due() && woken.entries().equals(inbox.entries()))) {
        DatasetsChanged.store(step, woken);
      }
    }
  }

  /**
   * The length of the longest window of these datasets, plus slack because daily windows match by
   * local date even if their exact times differ.
   */
  static long longestWindowMs(Datasets datasets, Collection<String> names) {
    long longestMs =
        names.stream()
            .flatMap(name -> datasets.coverage(name).series().stream())
            .mapToLong(series -> series.first().lengthMs())
            .max()
            .orElse(0);
    return longestMs + Math.min(WindowIndex.DATE_SLACK_MS, 3 * longestMs);
  }

  /** Unblocks a ready scheduled run. Backfills only get alerts: the timer advances them. */
  private void checkTimes(RegisteredJob job) {
    BlockedWaits.waitingTick(state, job.name())
        .ifPresent(
            tick -> {
              List<Blocker> blockers = Readiness.ofTick(state, job, tick, false);
              BlockedWaits.alert(step, job.name(), blockers);
              Plan plan = state.plans().get(job.name()).orElseThrow();
              if (plan.waiting().held()
                  && (blockers.isEmpty() || state.plans().lacks(plan).isPresent())) {
                step.emit(new ScheduleEvent.TickHeld(job.name(), false));
              }
            });
    for (Backfill backfill : BlockedWaits.waitingBackfills(state, job.name())) {
      BlockedWaits.alert(
          step, job.name(), Readiness.ofTick(state, job, backfill.next().orElseThrow(), true));
    }
  }
}
