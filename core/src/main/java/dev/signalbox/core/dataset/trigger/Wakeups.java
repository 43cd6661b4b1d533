package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Dataset;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.DeletedDataset;
import dev.signalbox.core.dataset.Forgotten;
import dev.signalbox.core.dataset.FormerInputs;
import dev.signalbox.core.dataset.FormerSchedule;
import dev.signalbox.core.dataset.Freshness;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Profile;
import dev.signalbox.core.dataset.ReportedUse;
import dev.signalbox.core.dataset.SameWork;
import dev.signalbox.core.dataset.ScheduleChange;
import dev.signalbox.core.dataset.TriggeredRuns;
import dev.signalbox.core.dataset.UnregisteredJob;
import dev.signalbox.core.dataset.WindowCompleted;
import dev.signalbox.core.dataset.WindowIndex;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleEvent;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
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

  /** Since feature level 7, the most inboxes that one command checks, with or without a run. */
  private static final int CHECKS_MAX = 100;

  /** The most waits of a backfill that are examined to find a time that can start. */
  private static final int DEFERRED_MAX = 200;

  /**
   * A changed time range. {@code incomplete} also rechecks updates that wait for data. The empty
   * key stands for all.
   */
  private record Change(DataWindow.Range times, boolean incomplete, String key) {
    static final Change ANYTHING = new Change(DataWindow.Range.ALL, true, "");

    static Change of(@Nullable DataWindow window, boolean incomplete, String key) {
      return new Change(window == null ? DataWindow.Range.ALL : window.range(1), incomplete, key);
    }
  }

  private final Step<? extends TriggerView> step;
  private final TriggerView state;
  private final List<TaskRef> tasks = new ArrayList<>(0);
  private final Map<Change, Set<String>> changedDatasets = new LinkedHashMap<>(0);
  private final TreeSet<String> scheduledJobs = new TreeSet<>();

  /** The jobs whose queued scheduled times may wait for a job that has changed. */
  private final TreeSet<String> followers = new TreeSet<>();

  /** The ids of the inboxes that have changed, or whose inputs have, since they were checked. */
  private final NavigableSet<String> changedInboxes = new TreeSet<>();

  private boolean triggersDue;
  private int runs;
  private int checks;

  public Wakeups(Step<? extends TriggerView> step) {
    this.step = step;
    this.state = step.state();
  }

  public void checkTriggers() {
    triggersDue = true;
  }

  /** Rechecks the waits for which a time has come. */
  public void passTime() {
    Optional<Inbox> next = state.datasets().nextWake();
    for (;
        next.isPresent() && next.get().wakeMs() <= state.clockMs();
        next = state.datasets().nextWake()) {
      Inbox inbox = next.get();
      DatasetsChanged.store(step, inbox.withWake(0).reopened(inbox.entries().all().withWindow()));
      scheduledJobs.add(inbox.name());
      state
          .lineage()
          .ofJob(inbox.name())
          .filter(edge -> edge.kind() == DatasetEdge.Kind.WAIT_FOR)
          .forEach(edge -> tasks.addAll(state.waitingFor(edge.dataset())));
    }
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
        workChanged(e.job(), Change.of(DataWindow.of(tick).orElse(null), findsGaps(), ""));
        followersChanged(e.job(), findsGaps());
      }
      case ScheduleEvent.TickQueued e ->
          workChanged(e.job(), Change.of(DataWindow.of(e.tick()).orElse(null), true, ""));
      case ScheduleEvent.TicksFound e
          when findsGaps() && state.plans().get(e.job()).orElseThrow().ticks().isEmpty() ->
          jobChanged(e.job());
      case ScheduleEvent.TickDismissed e -> jobChanged(e.job());
      case RegistryEvent.TickReplaced e -> followersChanged(e.job(), findsGaps());
      case WindowCompleted e -> changed(List.of(e.dataset()), Change.of(e.window(), true, e.key()));
      case ScheduleEvent.TickWaits e -> scheduledJobs.add(e.job());
      case ScheduleEvent.TickHeld e when e.held() -> scheduledJobs.add(e.job());
      case ScheduleEvent.BackfillBegun e -> scheduledJobs.add(e.order().job());
      case ScheduleEvent.BackfillRan e -> {
        Backfill backfill = state.backfills().get(e.backfill()).orElseThrow();
        scheduledJobs.add(backfill.job());
        workChanged(
            backfill.job(),
            Change.of(
                backfill.next().flatMap(DataWindow::of).orElse(null), false, backfill.nextKey()));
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
        if (hold.phase() == Hold.Phase.WAITING && !change.removed()) {
          scheduledJobs.add(hold.job());
        }
        if (change.removed()
            || hold.hasFailed()
            || (hold.phase() == Hold.Phase.RUNNING && hold.sinceUpdate() < 0)) {
          changed(
              hold,
              (hold.hasFailed() && !change.removed()) || (findsGaps() && hold.window() != null));
        }
      }
      case Dataset dataset -> {
        DataWindow window = dataset.last().content().window();
        changed(List.of(dataset.name()), Change.of(window, false, dataset.last().key()));
      }
      case OffTimes times -> before(times, change.removed());
      case ReportedUse use -> jobChanged(use.name());
      case Inbox inbox -> before(inbox);
      case DeferredKeys done when change.removed() && done.kind().writes() ->
          changed(List.of(done.name()), Change.ANYTHING);
      case DeferredKeys done when change.removed() -> workChanged(done.job(), Change.ANYTHING);
      case Freshness _,
          Profile _,
          Parts _,
          ScheduleChange _,
          Forgotten _,
          FormerInputs _,
          FormerSchedule _,
          DeletedDataset _,
          UnregisteredJob _,
          DeferredKeys _ -> {}
    }
  }

  private void before(OffTimes times, boolean removed) {
    List<DataWindow> old =
        state.datasets().offTimes(times.name()).map(OffTimes::spans).orElse(List.of());
    boolean completes =
        findsGaps()
            && !times.isIncomplete()
            && state.datasets().offTimes(times.name()).filter(OffTimes::isIncomplete).isPresent();
    boolean same = !removed && old.equals(times.spans()) && !completes;
    workChanged(
        times.name(), same ? new Change(new DataWindow.Range(0, 0), false, "") : Change.ANYTHING);
  }

  private void before(Inbox inbox) {
    changedInboxes.add(inbox.id());
    Inbox old = state.datasets().inbox(inbox.name(), inbox.key());
    if (inbox.size() < old.size()) {
      List<TriggeredRuns.Started> started = inbox.runs().started();
      boolean ran = started.size() > old.runs().started().size();
      workChanged(
          inbox.name(),
          Change.of(ran ? started.getLast().window() : null, !ran && findsGaps(), inbox.key()));
      if (findsGaps() && !state.backfills().live().isEmpty()) {
        scheduledJobs.add(inbox.name());
      }
    }
  }

  /** Whether a wait for data must also be rechecked when the work on that data disappears. */
  private boolean findsGaps() {
    return state.readinessRules().recordsVersions();
  }

  private void followersChanged(String job, boolean changed) {
    if (changed) {
      scheduledJobs.addAll(state.plans().followersOf(job));
      followers.addAll(state.plans().followersOf(job));
    }
  }

  /** Rechecks downstream jobs and the job's backfills, which may have waited for the run. */
  public void runEnded(Run run) {
    if (run.submission().origin().version() > 0 && state.readinessRules().tracksWork()) {
      String job = SameWork.job(state, run);
      followersChanged(job, true);
      if (run.submission().cause() == Cause.BACKFILL) {
        scheduledJobs.add(job);
        // The failure may have paused the backfill, whose other times then block nothing.
        if (findsGaps() && run.state() != RunState.SUCCEEDED) {
          workChanged(job, Change.ANYTHING);
        }
      }
    }
  }

  private void jobChanged(String job) {
    workChanged(job, Change.ANYTHING);
    if (state.plans().get(job).filter(Plan::waits).isPresent()
        || !state.backfills().live().isEmpty()
        || state.datasets().holds().waiting(job).findAny().isPresent()) {
      scheduledJobs.add(job);
    }
    followersChanged(job, true);
  }

  private void workChanged(String job, Change change) {
    if (!state.datasets().isEmpty()) {
      changed(state.lineage().outputsOf(job), change);
    }
  }

  private void changed(Hold hold, boolean incomplete) {
    if (hold.dataset().isEmpty()) {
      followersChanged(hold.job(), true);
    } else {
      changed(List.of(hold.dataset()), Change.of(hold.window(), incomplete, hold.key()));
    }
  }

  private void changed(Collection<String> datasets, Change change) {
    for (String dataset : datasets) {
      // A write to these kinds matters for other windows than its own.
      Change own =
          state.lineage().kindOf(dataset).catchesUp()
              ? new Change(DataWindow.Range.ALL, true, change.key())
              : change;
      changedDatasets.computeIfAbsent(own, _ -> new TreeSet<>()).add(dataset);
    }
  }

  /** Performs the collected rechecks, which may end waits and start runs. */
  public void settle() {
    runs = 0;
    do {
      startTriggered();
      while (!scheduledJobs.isEmpty()) {
        String job = scheduledJobs.removeFirst();
        RunStarts.check(step, job);
        state.jobs().get(job).ifPresent(this::checkTimes);
      }
    } while (findsGaps() && !(changedDatasets.isEmpty() && tasks.isEmpty() && followers.isEmpty()));
  }

  private void startTriggered() {
    String inbox = "";
    while (!changedDatasets.isEmpty() || !tasks.isEmpty() || !followers.isEmpty() || triggersDue) {
      if (!changedDatasets.isEmpty()) {
        Change change = changedDatasets.keySet().iterator().next();
        wakeDownstream(Objects.requireNonNull(changedDatasets.remove(change)), change);
        inbox = "";
      } else if (!followers.isEmpty()) {
        for (Inbox waiting :
            state.datasets().waitingInboxes(followers.removeFirst(), "").toList()) {
          if (waiting.scheduled().anyMatch(Inbox.Entry::isSetAside)) {
            DatasetsChanged.store(step, waiting.reopened(waiting.scheduled()));
            inbox = "";
          }
        }
      } else if (!tasks.isEmpty()) {
        DatasetWaits.check(step, tasks.removeLast());
      } else {
        Inbox next = nextToCheck(inbox).orElse(null);
        if (next == null
            || runs == TRIGGERED_RUNS_MAX
            || (checks >= CHECKS_MAX && state.readinessRules().boundsGrowth())) {
          triggersDue = false;
        } else if (DatasetTriggers.startNext(step, next)) {
          runs++;
          checks++;
        } else {
          inbox = next.id();
          changedInboxes.remove(inbox);
          // An inbox that stays due must not use up the checks of those after it.
          checks += state.datasets().inbox(next.name(), next.key()).due() ? 0 : 1;
        }
      }
    }
  }

  /**
   * At a quota, an unchanged inbox can neither start a run nor have a new reason for an alert. A
   * key that an update has yet to reach waits with all later ones, or it would run twice.
   */
  private Optional<Inbox> nextToCheck(String after) {
    Datasets datasets = state.datasets();
    Optional<Inbox> due = datasets.dueAfter(after);
    while (due.isPresent()) {
      Inbox inbox = due.get();
      String endOfJob = inbox.name() + "!";
      if (datasets.isDeferred(DeferredKeys.Kind::delivers, inbox.name(), inbox.key())) {
        due = datasets.dueFrom(endOfJob);
      } else if (state.readinessRules().skipsInboxesAtQuota()
          && !changedInboxes.contains(inbox.id())
          && state.readyQueues().quotas().lacksForRun(inbox.name()).isPresent()) {
        NavigableSet<String> changed = changedInboxes.subSet(inbox.id(), false, endOfJob, false);
        due = datasets.dueFrom(changed.isEmpty() ? endOfJob : changed.first());
      } else {
        break;
      }
    }
    return due;
  }

  /** Wakes whatever waits for these datasets, or for those that triggered jobs derive from them. */
  private void wakeDownstream(Set<String> changed, Change change) {
    Lineage lineage = state.lineage();
    Set<String> datasets = new TreeSet<>(changed);
    Set<String> triggered = new TreeSet<>();
    Set<String> queued = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(changed);
    // Behind a job without keys, each key depends on all keys of its inputs.
    Set<String> merged = new TreeSet<>();
    while (!open.isEmpty()) {
      String dataset = open.remove();
      tasks.addAll(state.waitingFor(dataset));
      for (DatasetEdge edge : lineage.jobs().datasets().ofDataset(dataset)) {
        if (edge.kind() == DatasetEdge.Kind.AFTER) {
          scheduledJobs.add(edge.job());
          queued.add(edge.job());
        } else if (edge.kind() == DatasetEdge.Kind.ON && triggered.add(edge.job())) {
          scheduledJobs.add(edge.job());
          Set<String> outputs = lineage.outputsOf(edge.job());
          outputs.stream().filter(datasets::add).forEach(open::add);
          if (!change.key().isEmpty()
              && (merged.contains(dataset)
                  || state.jobs().get(edge.job()).orElseThrow().keys().isNone())) {
            merged.addAll(outputs);
          }
        }
      }
    }
    queued.removeIf(job -> !state.datasets().hasPending(job));
    queued.addAll(triggered);
    // A pending run also waits for upstream windows that extend beyond its own (see Readiness). So
    // add a margin to the changed time range, to recheck the runs of neighboring windows too.
    long marginMs = queued.isEmpty() ? 0 : 2 * longestWindowMs(state.datasets(), datasets);
    var times =
        new DataWindow.Range(change.times().from() - marginMs, change.times().to() + marginMs);
    for (String job : queued) {
      boolean all = !merged.isEmpty() && !Collections.disjoint(merged, lineage.inputsOf(job));
      for (Inbox inbox : state.datasets().waitingInboxes(job, all ? "" : change.key()).toList()) {
        reopen(inbox, times, change.incomplete());
      }
    }
  }

  private void reopen(Inbox inbox, DataWindow.Range times, boolean incomplete) {
    changedInboxes.add(inbox.id());
    Inbox woken =
        inbox.reopened(
            Stream.concat(
                inbox.entries().held().near(times),
                incomplete ? inbox.entries().aside().near(times) : Stream.empty()));
    if (woken.due() && !(inbox.due() && woken.entries().equals(inbox.entries()))) {
      DatasetsChanged.store(step, woken);
    }
  }

  /**
   * The length of the longest window of these datasets, plus slack because daily windows match by
   * local date even if their exact times differ.
   */
  static long longestWindowMs(Datasets datasets, Collection<String> names) {
    long longestMs =
        names.stream().mapToLong(name -> datasets.coverage(name).longestMs()).max().orElse(0);
    return longestMs + Math.min(WindowIndex.DATE_SLACK_MS, 3 * longestMs);
  }

  /** Unblocks a ready scheduled run. Backfills only get alerts: the timer advances them. */
  private void checkTimes(RegisteredJob job) {
    BlockedWaits.waitingTick(state, job.name())
        .ifPresent(
            tick -> {
              List<Blocker> blockers = Readiness.ofTick(state, job, tick);
              BlockedWaits.alert(step, job.name(), "", blockers, tick.needsUntilMs());
              Plan plan = state.plans().get(job.name()).orElseThrow();
              if (plan.waiting().held()
                  && (blockers.isEmpty() || state.plans().lacks(plan).isPresent())) {
                step.emit(new ScheduleEvent.TickHeld(job.name(), false));
              }
            });
    for (Backfill backfill : BlockedWaits.waitingBackfills(state, job.name())) {
      checkBackfill(job, backfill);
    }
  }

  /** Moves the times that are stuck to the end, so that the others can run. */
  private void checkBackfill(RegisteredJob job, Backfill backfill) {
    boolean defers =
        findsGaps()
            && backfill.order().rules() != JobRules.V0_4
            && !backfill.order().keepsRelease05()
            && !job.dependsOnPast();
    int end = Math.min(backfill.count(), backfill.begun() + (defers ? DEFERRED_MAX : 1));
    for (int index = backfill.begun(); index < end; index++) {
      List<Blocker> blockers = Readiness.ofBackfill(state, job, backfill, index);
      BlockedWaits.alert(step, job.name(), "", blockers, backfill.beganMs());
      if (blockers.stream().noneMatch(Blocker::isStuck)) {
        if (index > backfill.begun()) {
          step.emit(
              new ScheduleEvent.BackfillDeferred(backfill.number(), index - backfill.begun()));
        }
        return;
      }
    }
  }
}
