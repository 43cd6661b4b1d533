package dev.signalbox.core.state;

import dev.signalbox.core.schedule.TimeZones;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.openlineage.LineageOutbox;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.queue.Placement;
import dev.signalbox.core.queue.QueueLine;
import dev.signalbox.core.queue.TaskRef;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.schedule.Delay;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Plans;
import dev.signalbox.core.schedule.Tick;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Everything the cluster agrees on: live runs, queues, workers, request ids. One thread applies
 * commands; the live runs may be read by others at any time, since they are immutable values in a
 * map made for that.
 *
 * <p>What is looked up (lines, timers, who holds what) is a function of the runs alone: {@link
 * RunIndexes} keeps it, and a restored state makes it anew.
 */
public final class State {
  /** More live runs are refused. */
  public static final int LIVE_RUNS_MAX = 1_000_000;

  private static final int DEFAULT_CONCURRENCY = 1_000;

  private final ReadyQueues lines = new ReadyQueues(this::limits);
  private final LiveRuns runs = new LiveRuns(lines.quotas(), this::level);
  private final RunIndexes indexes = new RunIndexes(lines, this::held);
  private final Requests requests = new Requests();
  private final ForwardedOutcomes forwarded = new ForwardedOutcomes();
  private final Plans plans =
      new Plans(
          runs.all()::containsKey,
          this::level,
          (name, tick) -> DatasetWaits.lacks(this, name, tick));
  private final TimeZones zones = new TimeZones();
  private final Datasets datasets = new Datasets();
  private final LineageOutbox lineageOutbox = new LineageOutbox();
  private final JobResults results = new JobResults();
  private final TaskStates taskStates = new TaskStates();
  private final RunNotes notes = new RunNotes();
  private volatile JobRegistry jobs = JobRegistry.NONE;
  private volatile Backfills backfills = Backfills.NONE;
  private volatile SharedValues values = SharedValues.NONE;
  private volatile Alerts alerts = Alerts.NONE;
  private volatile AuthState auth = AuthState.NONE;
  private volatile LevelHistory levels;
  private long index;
  private long timeMs;
  private long aheadMs;
  private long nextRun = 1;
  private long nextFence = 1;

  public State() {
    this(FeatureLevel.CURRENT);
  }

  /** The empty state of a log that starts at this level. */
  public State(FeatureLevel first) {
    levels = LevelHistory.startingAt(first);
    lines.configure(JobSpec.QUEUE_DEFAULT, DEFAULT_CONCURRENCY, false);
  }

  /** A state with nothing in it, not even the default queue: to be filled from a snapshot. */
  static State blank(LevelHistory levels) {
    State state = new State();
    state.levels = levels;
    state.lines.configure(JobSpec.QUEUE_DEFAULT, 0, false);
    return state;
  }

  /**
   * Applies one command of an entry.
   *
   * @param entryIndex the entry's index in the log
   * @param entryMs the leader's time when it made the entry; the state's own never goes back
   */
  public Decision apply(long entryIndex, long entryMs, Command command) {
    index = entryIndex;
    timeMs = Math.max(timeMs, entryMs);
    return StateMachine.decide(this, command);
  }

  /** The active feature level. May be read by any thread, like {@link #levels}. */
  public FeatureLevel level() {
    return levels.active();
  }

  public LevelHistory levels() {
    return levels;
  }

  public Optional<Run> run(RunId id) {
    return Optional.ofNullable(runs.all().get(id.value()));
  }

  /** The live runs by number. May be read by any thread. */
  public NavigableMap<Long, Run> runs() {
    return runs.all();
  }

  /** The jobs that are kept. May be read by any thread. */
  public JobRegistry jobs() {
    return jobs;
  }

  public TaskStates taskStates() {
    return taskStates;
  }

  public RunNotes notes() {
    return notes;
  }

  public TimeZones zones() {
    return zones;
  }

  public Datasets datasets() {
    return datasets;
  }

  public Lineage lineage() {
    return datasets.lineage(jobs);
  }

  public LineageOutbox lineageOutbox() {
    return lineageOutbox;
  }

  public JobResults results() {
    return results;
  }

  /** The schedules of kept jobs, at work. */
  public Plans plans() {
    return plans;
  }

  /** What keeps a job's schedule from starting runs on time. */
  public Delay delay(String job) {
    return ScheduleCommands.delay(this, job, clockMs());
  }

  /** Runs for past ticks. May be read by any thread. */
  public Backfills backfills() {
    return backfills;
  }

  /** Secrets and variables. May be read by any thread. */
  public SharedValues values() {
    return values;
  }

  /** What people are told. May be read by any thread. */
  public Alerts alerts() {
    return alerts;
  }

  /** Tokens, identities and policies. May be read by any thread. */
  public AuthState auth() {
    return auth;
  }

  public int liveRuns() {
    return runs.count();
  }

  /** What the live runs take in memory, roughly. */
  public long liveBytes() {
    return runs.bytes();
  }

  /** Queues, namespaces and workers: who is next. */
  public ReadyQueues lines() {
    return lines;
  }

  public Collection<QueueLine> queues() {
    return lines.queues();
  }

  public Optional<QueueLine> queue(String name) {
    return lines.queue(name);
  }

  /** Whether runs may wait in this queue. May be called by any thread. */
  public boolean hasQueue(String name) {
    return queue(name).filter(queue -> queue.concurrency() > 0).isPresent();
  }

  public Collection<WorkerSlots> workers() {
    return lines.workers();
  }

  public Optional<WorkerSlots> worker(WorkerId id) {
    return lines.worker(id);
  }

  /** Whether the worker is known just so. */
  public boolean registered(Command.RegisterWorker worker) {
    return worker(worker.worker())
        .filter(known -> known.offers(worker.slots(), worker.labels()))
        .isPresent();
  }

  /**
   * For which labels a run waits that no worker has; as in {@code task "train" waits for a worker
   * with gpu}.
   */
  public Optional<String> lacking(Run run) {
    return Reasons.lacking(run, lines);
  }

  /** Whether a worker could take something now, if it were let. */
  public boolean placeable() {
    return Placement.nextExcept(lines, Set.of()).isPresent();
  }

  /** When the next thing is due, by the time of entries. */
  public OptionalLong nextDueMs() {
    return Timer.nextDueMs(this);
  }

  /** The index of the last entry. */
  public long index() {
    return index;
  }

  /** The time of the last entry: it only goes on, as leaders' monotonic clocks do. */
  public long timeMs() {
    return timeMs;
  }

  /** How far the wall clock is ahead of the time of entries. */
  public long aheadMs() {
    return aheadMs;
  }

  /**
   * What the wall clock said at the last entry, milliseconds since 1970: the time of all in runs.
   */
  public long clockMs() {
    return timeMs + aheadMs;
  }

  /** With {@link #evolve(RunEvent)} the only place where state changes. */
  void evolve(Event event) {
    switch (event) {
      case Event.OfRun(RunEvent ofRun) -> evolve(ofRun);
      case Event.WorkerRegistered e -> lines.register(e.worker(), e.slots(), e.labels());
      case Event.WorkerLost(WorkerId worker) -> lines.remove(worker);
      case Event.CapabilitiesChanged e -> lines.configure(e.worker(), e.capabilities());
      case Event.OutputExpired e -> lines.quotas().stored().expire(e.expiry());
      case Event.PolicyChanged e -> lines.configure(e.policy());
      case Event.LevelRaised(FeatureLevel level) -> {
        relist(jobs, levels.raised(level, nextRun));
        plans.reconsider();
        setAuth(auth);
      }
      case Event.ClockSet(long ahead) -> setClock(ahead);
      case Event.QueueConfigured e -> lines.configure(e.name(), e.concurrency(), e.own());
      case Event.PoolConfigured e -> lines.pools().configure(e.name(), e.slots());
      case Event.TaskStateStored e -> taskStates.put(e.state());
      case Event.EnginesConfigured e -> lines.configure(e.engines());
      case Event.NamespaceWeighed e -> lines.namespaces().weigh(e.name(), e.weight());
      case Event.JobsChanged e -> changeJobs(e.jobs(), e.gone());
      case Event.TicksFound e -> plans.learn(e.job(), e.ticks(), e.untilMs());
      case Event.TickDecided(String job, long run) -> plans.decided(job, run);
      case Event.TickReplaced(String job, long tickMs) -> plans.done(job, tickMs);
      case Event.TicksSkipped(String job) -> plans.skipUntil(job, clockMs());
      case Event.TickWaits(String job, long deadlineMs) -> plans.waits(job, deadlineMs);
      case Event.TickLate(String job, String why) -> {
        plans.waits(job, Plan.NEVER);
        alerts = alerts.late(jobs.get(job).orElseThrow(), why, timeMs, clockMs());
      }
      case Event.TimeZoneSet e -> zones.put(e.zone());
      case Event.BackfillBegun e -> backfills = backfills.begin(e.order(), clockMs());
      case Event.BackfillRan(long backfill, long run) -> backfills = backfills.began(backfill, run);
      case Event.BackfillChanged(long backfill, Backfill.Action action) ->
          backfills = backfills.change(backfill, action, clockMs());
      case Event.ValueShared(SharedValue value) -> values = values.with(value);
      case Event.ValueGone(SharedValue gone) -> values = values.without(gone.kind(), gone.name());
      case Event.AuthChanged e -> setAuth(auth.changed(e.removed(), e.added()));
      case Event.AlertsChanged(Alerts after) -> alerts = after;
      case Event.DatasetsChanged e -> {
        datasets.change(e.record(), e.removed());
        plans.datasetChanged(e.record().name());
      }
      case Event.NoteChanged e -> notes.change(e.note());
      case Event.LineageOutboxChanged e -> lineageOutbox.change(e.change());
      case Event.RequestRecorded e -> requests.remember(e, timeMs, level());
      case Event.RequestsForgotten(long nowMs) -> requests.forgetOld(nowMs);
    }
  }

  /** Gives the run after the event. */
  Run evolve(RunEvent event) {
    if (event instanceof RunEvent.RunSubmitted(Run submitted)) {
      admit(submitted);
      return submitted;
    }
    return evolveRun(event);
  }

  private void setAuth(AuthState other) {
    auth = other;
    lines.quotas().configure(other, level());
  }

  private void changeJobs(List<RegisteredJob> changed, List<String> gone) {
    if (gone.isEmpty() && changed.stream().allMatch(jobs::placesRunsAs)) {
      jobs = jobs.with(changed, gone);
    } else {
      relist(jobs.with(changed, gone), levels);
    }
    changed.forEach(job -> plans.change(job, clockMs(), level()));
    gone.forEach(plans::remove);
    gone.forEach(results::remove);
    alerts = alerts.without(gone);
    gone.forEach(job -> backfills = backfills.without(job, clockMs()));
  }

  private void admit(Run run) {
    runs.add(run);
    results.record(run, this);
    nextRun = run.id().value() + 1;
    requests.remember(run, timeMs, level());
    indexes.enlist(run);
  }

  private Run evolveRun(RunEvent event) {
    Run before = run(event.run()).orElseThrow();
    int task = RunEvolution.taskOf(event);
    Run after = RunEvolution.evolve(before, event);
    if (event instanceof RunEvent.AttemptAssigned assigned) {
      nextFence = assigned.fence() + 1;
    }
    lines.namespaces().happens(event, before);
    if (task == RunEvolution.WHOLE_RUN) {
      indexes.delist(before);
    } else {
      indexes.delist(before, task);
    }
    runs.change(before, after, event);
    if (event instanceof RunEvent.RunLate) {
      alerts = alerts.late(after, jobs, timeMs, clockMs());
    }
    if (after.state().terminal()) {
      lines.ended(after);
      results.record(after, this);
      alerts = alerts.ended(after, jobs, timeMs, level());
      if (after.submission().cause() == Cause.SCHEDULE) {
        plans.ended(after.spec().name());
      }
      if (after.state() == RunState.SUCCEEDED && after.submission().origin().completesTick()) {
        Tick.timeMsOf(after.submission().params()).ifPresent(ms -> done(after.spec().name(), ms));
      }
      long backfill = after.submission().origin().backfill();
      if (backfill > 0) {
        boolean succeeded = after.state() == RunState.SUCCEEDED;
        backfills = backfills.ended(backfill, after.id().value(), succeeded, clockMs());
      }
      return after;
    }
    if (task == RunEvolution.WHOLE_RUN) {
      indexes.enlist(after);
    } else {
      indexes.enlist(after, task);
    }
    return after;
  }

  private void done(String job, long tickMs) {
    plans.done(job, tickMs);
    backfills = backfills.done(job, tickMs);
  }

  /** Whatever waits for a time, or is about to, moves with the clock. */
  private void setClock(long ahead) {
    long byMs = ahead - aheadMs;
    aheadMs = ahead;
    if (byMs < 0) {
      plans.setBack(clockMs());
    }
    TreeSet<Long> waiting = new TreeSet<>();
    indexes.timers().forEach(timer -> waiting.add(timer.run()));
    lines.workers().forEach(worker -> worker.held().forEach(ref -> waiting.add(ref.run())));
    for (long id : waiting) {
      Run run = run(new RunId(id)).orElseThrow();
      indexes.delist(run);
      Run moved = RunEvolution.moved(run, byMs);
      runs.replace(moved);
      indexes.enlist(moved);
    }
  }

  /** Changes the jobs and the level, which decide where runs wait. */
  private void relist(JobRegistry newJobs, LevelHistory newLevels) {
    List<Run> moving =
        runs.all().values().stream()
            .filter(
                run ->
                    held(run) != JobLimits.holds(newJobs, run)
                        || !limits(run.submission())
                            .equals(JobLimits.of(run.submission(), newJobs, newLevels.active())))
            .toList();
    moving.forEach(indexes::delist);
    jobs = newJobs;
    levels = newLevels;
    moving.forEach(indexes::enlist);
    moving.forEach(lines::ended);
  }

  private RunLimits limits(Submission run) {
    return JobLimits.of(run, jobs, level());
  }

  /** Whether the run waits because its job is paused. */
  public boolean held(Run run) {
    return JobLimits.holds(jobs, run);
  }

  // ---- for the machine and the codec ---------------------------------------------------------

  Run run(TaskRef ref) {
    return run(new RunId(ref.run())).orElseThrow();
  }

  RunIndexes indexes() {
    return indexes;
  }

  Requests requests() {
    return requests;
  }

  ForwardedOutcomes forwarded() {
    return forwarded;
  }

  public long nextRun() {
    return nextRun;
  }

  long nextFence() {
    return nextFence;
  }

  /** Sets the counters of a restored state. */
  void counters(long restoredIndex, long restoredMs, long restoredRun, long restoredFence) {
    index = restoredIndex;
    timeMs = restoredMs;
    nextRun = restoredRun;
    nextFence = restoredFence;
  }

  /** Before the runs, which depend on them. */
  void restore(List<RegisteredJob> kept) {
    jobs = jobs.with(kept, List.of());
  }

  void restore(Backfill backfill) {
    backfills = backfills.with(backfill);
  }

  void restoreAhead(long restoredMs) {
    aheadMs = restoredMs;
  }

  /** Puts a run of a restored state in its place; queues and workers are there already. */
  void restore(Run run) {
    runs.add(run);
    indexes.enlist(run);
  }
}
