package dev.signalbox.core.state;

import dev.signalbox.core.access.AccessRules;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.ValueEvent;
import dev.signalbox.core.alert.AlertRules;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.AlertsChanged;
import dev.signalbox.core.attempt.AttemptView;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.WindowCompleted;
import dev.signalbox.core.dataset.trigger.ReadinessRules;
import dev.signalbox.core.dataset.trigger.TriggerView;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.failure.FailuresChanged;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterEvent;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.machine.ForwardedOutcomes;
import dev.signalbox.core.machine.LevelHistory;
import dev.signalbox.core.note.NoteChanged;
import dev.signalbox.core.note.RunNotes;
import dev.signalbox.core.openlineage.LineageOutbox;
import dev.signalbox.core.openlineage.LineageOutboxChanged;
import dev.signalbox.core.openlineage.LineageView;
import dev.signalbox.core.queue.EligibleWorkers;
import dev.signalbox.core.queue.Placement;
import dev.signalbox.core.queue.PlacementRules;
import dev.signalbox.core.queue.QueueEvent;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.registry.AdmissionRules;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobResults;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.request.RequestEvent;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.FrozenRuns;
import dev.signalbox.core.run.RuleSet;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.schedule.Delay;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Plans;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.schedule.ScheduleEvent;
import dev.signalbox.core.schedule.ScheduleRules;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.schedule.TimeZones;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.SettingView;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.core.setting.SettingsChanged;
import dev.signalbox.core.taskstate.TaskStateStored;
import dev.signalbox.core.taskstate.TaskStates;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

// Exempt from file-length: it owns every part of the state, and applies each event to them.
/**
 * The replicated state of all features. One thread applies commands. Other threads need its lock,
 * except where a view says that any thread may read.
 *
 * <p>The queues of ready tasks and the timers are derived from the live runs by {@link RunIndexes},
 * so a snapshot does not have them.
 */
public final class State implements AttemptView, TriggerView, LineageView, SettingView {
  private static final int DEFAULT_CONCURRENCY = 1_000;

  private final StateBudget budget = new StateBudget(new BudgetLimits());
  private final ReadyQueues readyQueues =
      new ReadyQueues(this::limits, this::placementRules, budget);
  private final LiveRuns runs = new LiveRuns(readyQueues.quotas(), this::rules);
  private final RunIndexes indexes = new RunIndexes(readyQueues, this::held);
  private final Requests requests = new Requests(budget);
  private final ForwardedOutcomes forwarded = new ForwardedOutcomes();
  private final Plans plans =
      new Plans(
          runs.all()::containsKey,
          this::scheduleRules,
          (name, tick) -> readinessRules().lacks(this, name, tick),
          name -> jobs().get(name).filter(scheduleRules()::defers).isPresent());
  private final TimeZones zones = new TimeZones();
  private final Datasets datasets = new Datasets(budget);
  private final LineageOutbox lineageOutbox = new LineageOutbox();
  private final JobResults results = new JobResults();
  private final TaskStates taskStates = new TaskStates(budget);
  private final RunNotes notes = new RunNotes(budget);
  private volatile JobRegistry jobs = JobRegistry.NONE;
  private volatile Backfills backfills = Backfills.NONE;
  private volatile SharedValues values = SharedValues.NONE;
  private volatile Alerts alerts = Alerts.NONE;
  private volatile Failures failures = Failures.NONE;
  private volatile Settings settings = Settings.NONE;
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
    readyQueues.configure(JobSpec.QUEUE_DEFAULT, DEFAULT_CONCURRENCY, false);
  }

  /** A state with nothing in it, not even the default queue: to be filled from a snapshot. */
  static State blank(LevelHistory levels) {
    State state = new State();
    state.levels = levels;
    state.readyQueues.configure(JobSpec.QUEUE_DEFAULT, 0, false);
    return state;
  }

  /** Applies one command of a log entry. The state's time never decreases. */
  public Decision apply(long entryIndex, long entryMs, Command command) {
    index = entryIndex;
    timeMs = Math.max(timeMs, entryMs);
    return StateMachine.decide(this, command);
  }

  @Override
  public FeatureLevel level() {
    return levels.active();
  }

  @Override
  public RuleSet rules() {
    return LevelRules.at(level()).common();
  }

  @Override
  public AdmissionRules admissionRules() {
    return LevelRules.at(level()).admission();
  }

  @Override
  public ScheduleRules scheduleRules() {
    return LevelRules.at(level()).schedules();
  }

  @Override
  public AlertRules alertRules() {
    return LevelRules.at(level()).alerts();
  }

  @Override
  public PlacementRules placementRules() {
    return LevelRules.at(level()).placement();
  }

  @Override
  public AccessRules accessRules() {
    return LevelRules.at(level()).access();
  }

  @Override
  public ReadinessRules readinessRules() {
    return LevelRules.at(level()).readiness();
  }

  @Override
  public ReadinessRules readinessRules(JobRules job) {
    return LevelRules.at(job.limit(level())).readiness();
  }

  @Override
  public Optional<Long> backfillThatFailedIn(List<RunId> failed) {
    return backfills.withFailureOf(failed).map(Backfill::number);
  }

  @Override
  public boolean hasDataset(String name) {
    return datasets.get(name).isPresent();
  }

  @Override
  public JobOrigin originOf(JobSpec job) {
    return levels.originOf(job);
  }

  public LevelHistory levels() {
    return levels;
  }

  @Override
  public NavigableMap<Long, Run> runs() {
    return runs.all();
  }

  @Override
  public List<Run> runsOf(String job) {
    return runs.of(job);
  }

  /** The ids of each job's live runs, as keys. Any thread may read them, while they change. */
  public NavigableMap<String, NavigableMap<Long, Boolean>> runIdsByJob() {
    return runs.idsByJob();
  }

  @Override
  public FrozenRuns frozenRuns() {
    return runs.frozen();
  }

  @Override
  public Optional<Run> awaitedBy(TaskRef task) {
    return runs.awaitedBy(task);
  }

  @Override
  public boolean hasRunsIn(String queue) {
    return runs.anyIn(queue);
  }

  @Override
  public Stream<Run> runsUsing(String pool) {
    return runs.using(pool);
  }

  @Override
  public boolean hasBackfillIn(String queue) {
    return backfills.live().stream().anyMatch(each -> each.order().queue().equals(queue));
  }

  @Override
  public JobRegistry jobs() {
    return jobs;
  }

  @Override
  public TaskStates taskStates() {
    return taskStates;
  }

  public RunNotes notes() {
    return notes;
  }

  @Override
  public TimeZones zones() {
    return zones;
  }

  @Override
  public Datasets datasets() {
    return datasets;
  }

  @Override
  public LineageOutbox lineageOutbox() {
    return lineageOutbox;
  }

  public JobResults results() {
    return results;
  }

  @Override
  public Plans plans() {
    return plans;
  }

  /** What keeps a job's schedule from starting runs on time. */
  public Delay delay(String job) {
    return ScheduleDecisions.delay(this, job, clockMs(), _ -> true);
  }

  @Override
  public Backfills backfills() {
    return backfills;
  }

  @Override
  public SharedValues values() {
    return values;
  }

  @Override
  public Alerts alerts() {
    return alerts;
  }

  @Override
  public Failures failures() {
    return failures;
  }

  @Override
  public Settings settings() {
    return settings;
  }

  @Override
  public List<TaskRef> waitingFor(String dataset) {
    return indexes.waitingFor(dataset);
  }

  /** Tokens, identities and policies. May be read by any thread. */
  public AuthState auth() {
    return auth;
  }

  @Override
  public int liveRuns() {
    return runs.count();
  }

  @Override
  public StateBudget budget() {
    return budget;
  }

  @Override
  public ReadyQueues readyQueues() {
    return readyQueues;
  }

  /** Whether a ready task fits on some worker, if no worker is excluded. */
  public boolean placeable(long nowMs) {
    return Placement.next(
            readyQueues,
            EligibleWorkers.except(readyQueues, List.of()),
            placementRules().reservations(this, nowMs))
        .isPresent();
  }

  /** The next deadline, on the clock of the log's timestamps. */
  public OptionalLong nextDueMs() {
    return StateMachine.nextDueMs(this);
  }

  /** The index of the last entry. */
  public long index() {
    return index;
  }

  @Override
  public long timeMs() {
    return timeMs;
  }

  /** How far the wall clock is ahead of the log's timestamps. */
  public long aheadMs() {
    return aheadMs;
  }

  @Override
  public long clockMs() {
    return timeMs + aheadMs;
  }

  /** Applies an event. Only this method and {@link #evolve(RunEvent)} change the state. */
  void evolve(Event event) {
    switch (event) {
      case Event.OfRun(RunEvent ofRun) -> evolve(ofRun);
      case QueueEvent e -> readyQueues.apply(e);
      case ScheduleEvent e -> evolveSchedules(e);
      case ClusterEvent.LevelRaised(FeatureLevel level) -> {
        ExistingRules.keep(this, runs, level);
        relist(runs.all().values().stream(), jobs, levels.raised(level, nextRun));
        plans.reconsider();
        setSettings(settings);
      }
      case ClusterEvent.ClockSet(long ahead) -> setClock(ahead);
      case TaskStateStored e -> taskStates.put(e.state());
      case RegistryEvent.JobsChanged e -> changeJobs(e.jobs(), e.gone());
      case RegistryEvent.JobRenamed(String from, String to) -> {
        plans.copy(from, to);
        results.copy(from, to);
        failures = failures.renamed(from, to);
      }
      case RegistryEvent.TickReplaced(String job, long tickMs) -> plans.done(job, tickMs);
      case RegistryEvent.TicksSkipped(String job) -> plans.skipUntil(job, clockMs());
      case RegistryEvent.ScheduleMoved e -> plans.continueAfter(e.job(), e.afterMs());
      case ValueEvent.ValueShared(SharedValue value) -> changeValue(value, false);
      case ValueEvent.ValueGone(SharedValue gone) -> changeValue(gone, true);
      case SettingsChanged e -> changeSettings(e);
      case AlertsChanged(Alerts after) -> alerts = after;
      case FailuresChanged e -> failures = e.failures();
      case DatasetsChanged e -> {
        datasets.change(e.record(), e.removed());
        plans.datasetChanged(e.record().name());
      }
      case WindowCompleted _ -> {}
      case NoteChanged e -> notes.change(e.note());
      case LineageOutboxChanged e -> lineageOutbox.change(e.change());
      case RequestEvent.RequestRecorded e -> requests.remember(e, timeMs, rules().limits());
      case RequestEvent.RequestsForgotten(long nowMs) -> requests.forgetOld(nowMs);
      default -> throw new IllegalArgumentException("no feature applies " + event);
    }
  }

  private void evolveSchedules(ScheduleEvent event) {
    switch (event) {
      case ScheduleEvent.TicksFound e -> plans.learn(e.job(), e.ticks(), e.untilMs());
      case ScheduleEvent.TickDecided(String job, long run) -> plans.decided(job, run);
      case ScheduleEvent.TickQueued(String job, Tick tick) -> plans.queued(job, tick);
      case ScheduleEvent.TickDismissed e -> done(e.job(), e.key(), e.timeMs());
      case ScheduleEvent.BackfillDeferred e ->
          setBackfills(backfills.deferred(e.backfill(), e.count()));
      case ScheduleEvent.TickWaits(String job, long deadlineMs) -> plans.waits(job, deadlineMs);
      case ScheduleEvent.TickHeld(String job, boolean held) -> plans.hold(job, held);
      case ScheduleEvent.TickLate(String job, String why) -> {
        plans.waits(job, Plan.NEVER);
        alerts = alerts.late(jobs.get(job).orElseThrow(), why, timeMs, clockMs());
      }
      case ScheduleEvent.TimeZoneSet e -> zones.put(e.zone());
      case ScheduleEvent.BackfillBegun e -> setBackfills(backfills.begin(e.order(), clockMs()));
      case ScheduleEvent.BackfillRan e ->
          setBackfills(backfills.began(e.backfill(), e.run(), clockMs()));
      case ScheduleEvent.BackfillChanged e ->
          setBackfills(backfills.change(e.backfill(), e.action(), clockMs()));
    }
  }

  Run evolve(RunEvent event) {
    if (event instanceof RunEvent.RunSubmitted(Run submitted)) {
      admit(submitted);
      return submitted;
    }
    return evolveRun(event);
  }

  /** Changes settings and raises their version, so commands authorized earlier are rejected. */
  private void changeSettings(SettingsChanged change) {
    Settings after = settings.changed(change.removed(), change.added());
    chargeSettings(change, after);
    setSettings(
        level().has(Feature.SETTINGS_VERSIONS) ? after.withVersion(settings.version() + 1) : after);
  }

  void setSettings(Settings other) {
    auth = new AuthState(other);
    settings = other; // After auth, so a thread that sees the new version also sees its auth.
    readyQueues.quotas().configure(auth, rules().limits());
  }

  private void changeJobs(List<RegisteredJob> changed, List<String> gone) {
    chargeJobs(changed, gone);
    if (gone.isEmpty() && changed.stream().allMatch(jobs::placesRunsAs)) {
      jobs = jobs.with(changed, gone);
    } else {
      Stream<Run> affected =
          Stream.concat(changed.stream().map(RegisteredJob::name), gone.stream())
              .distinct()
              .flatMap(name -> runs.of(name).stream())
              .sorted(Comparator.comparing(Run::id));
      relist(affected, jobs.with(changed, gone), levels);
    }
    changed.forEach(job -> plans.change(job, clockMs()));
    gone.forEach(plans::remove);
    gone.forEach(results::remove);
    alerts = alerts.without(gone);
    gone.forEach(job -> setBackfills(backfills.without(job, clockMs())));
  }

  private void admit(Run run) {
    runs.add(run);
    results.record(run, this);
    nextRun = run.id().value() + 1;
    requests.remember(run, timeMs, rules().limits());
    indexes.enlist(run);
  }

  private Run evolveRun(RunEvent event) {
    Run before = run(event.run()).orElseThrow();
    Run after = RunEvolution.evolve(before, event);
    int task = changedPart(before, after, RunEvolution.taskOf(event));
    if (event instanceof RunEvent.TasksExpanded && !rules().flow().reindexesExpanded(before)) {
      runs.change(before, after, event);
      return after;
    }
    if (event instanceof RunEvent.AttemptAssigned assigned) {
      nextFence = assigned.fence() + 1;
    }
    readyQueues.namespaces().chargeFairShare(event, before);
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
      recordEnd(after);
      return after;
    }
    if (task == RunEvolution.WHOLE_RUN) {
      indexes.enlist(after);
    } else {
      indexes.enlist(after, task);
    }
    return after;
  }

  /** A queued run is indexed as a whole, by what its first tasks need. */
  private int changedPart(Run before, Run after, int task) {
    return (task != RunEvolution.WHOLE_RUN && placementRules().reindexes(before, after, task))
        ? RunEvolution.WHOLE_RUN
        : task;
  }

  private void recordEnd(Run run) {
    String job =
        readinessRules().recordsVersions()
            ? jobs.currentName(run.spec().name())
            : run.spec().name();
    readyQueues.ended(run);
    results.record(run, this);
    if (!alertRules().tracksFailures() || run.submission().origin().version() == 0) {
      alerts = alerts.ended(run, jobs, timeMs, alertRules());
    }
    if (run.submission().cause() == Cause.SCHEDULE) {
      plans.ended(job);
    }
    if (run.state() == RunState.SUCCEEDED && run.submission().origin().completesTick()) {
      run.submission().tickMs().ifPresent(ms -> done(job, RunMetadata.of(run).inputs().key(), ms));
    }
    long backfill = run.submission().origin().backfill();
    if (backfill > 0) {
      boolean succeeded = run.state() == RunState.SUCCEEDED;
      setBackfills(backfills.ended(backfill, run.id().value(), succeeded, clockMs()));
    }
  }

  private void done(String job, String key, long tickMs) {
    plans.done(job, tickMs);
    setBackfills(backfills.done(job, key, tickMs));
  }

  /** Sets the wall clock offset, and shifts the times of runs with timers or live attempts. */
  private void setClock(long ahead) {
    long byMs = ahead - aheadMs;
    aheadMs = ahead;
    if (byMs < 0) {
      plans.setBack(clockMs());
    }
    for (long id : indexes.timedRuns()) {
      Run run = run(new RunId(id)).orElseThrow();
      indexes.delist(run);
      Run moved = RunEvolution.moved(run, byMs);
      runs.replace(moved);
      indexes.enlist(moved);
    }
  }

  /** Replaces the jobs and the feature level, and requeues the affected runs. */
  private void relist(Stream<Run> candidates, JobRegistry newJobs, LevelHistory newLevels) {
    AdmissionRules admission = LevelRules.at(newLevels.active()).admission();
    boolean reordersQueued =
        placementRules().isPlannedByLeader()
            != LevelRules.at(newLevels.active()).placement().isPlannedByLeader();
    boolean movesWaits =
        placementRules().hasPassiveWaits()
            != LevelRules.at(newLevels.active()).placement().hasPassiveWaits();
    List<Run> moving =
        candidates
            .filter(
                run ->
                    held(run) != newJobs.holds(run)
                        || (run.state() == RunState.QUEUED && reordersQueued)
                        || (movesWaits
                            && run.spec().tasks().stream().anyMatch(t -> t.action().onlyWaits()))
                        || !limits(run.submission())
                            .equals(admission.limitsOf(run.submission(), newJobs)))
            .toList();
    moving.forEach(indexes::delist);
    jobs = newJobs;
    levels = newLevels;
    moving.forEach(indexes::enlist);
    moving.forEach(readyQueues::ended);
  }

  private RunLimits limits(Submission run) {
    return admissionRules().limitsOf(run, jobs);
  }

  // Memory accounting for the immutable parts of the state. The mutable parts do their own.

  /** Updates the memory accounting for these jobs. Call before {@code jobs} is replaced. */
  private void chargeJobs(List<RegisteredJob> changed, List<String> gone) {
    gone.forEach(name -> jobs.get(name).ifPresent(old -> charge(old, -1)));
    for (RegisteredJob job : changed) {
      jobs.get(job.name()).ifPresent(old -> charge(old, -1));
      charge(job, 1);
    }
  }

  /** Updates the memory accounting once per setting, although an event can list one twice. */
  private void chargeSettings(SettingsChanged change, Settings after) {
    Set<String> seen = new TreeSet<>();
    Stream.concat(change.removed().stream(), change.added().stream())
        .filter(each -> seen.add(each.kind().tag() + " " + each.key()))
        .forEach(
            each -> {
              settings.get(each.kind(), each.key()).ifPresent(old -> charge(old, -1));
              after.get(each.kind(), each.key()).ifPresent(next -> charge(next, 1));
            });
  }

  private void changeValue(SharedValue value, boolean removed) {
    SharedValues before = values;
    Optional<SharedValue> old = before.get(value.kind(), value.name());
    long bytes = (removed ? 0 : value.bytes()) - old.map(SharedValue::bytes).orElse(0L);
    int added = (removed ? 0 : 1) - (old.isPresent() ? 1 : 0);
    boolean counts = value.kind() != SharedValue.Kind.RETIRED_SECRET;
    budget.charge(value.name(), StateKind.VALUES, bytes, counts ? added : 0);
    values = removed ? before.without(value.kind(), value.name()) : before.with(value);
  }

  /** Redoes the memory accounting of all backfills, which are a few hundred at most. */
  private void setBackfills(Backfills after) {
    if (!after.equals(backfills)) {
      backfills.all().forEach(each -> charge(each, -1));
      after.all().forEach(each -> charge(each, 1));
    }
    backfills = after;
  }

  private void charge(RegisteredJob job, int sign) {
    budget.charge(job.name(), StateKind.JOBS, sign * job.heapBytes(), sign);
  }

  private void charge(Setting setting, int sign) {
    budget.chargeNamespace(setting.owner(), StateKind.TOKENS, sign * Settings.RECORD_BYTES, sign);
  }

  private void charge(Backfill backfill, int sign) {
    budget.charge(backfill.job(), StateKind.BACKFILLS, sign * backfill.order().bytes(), sign);
  }

  private final class BudgetLimits implements StateBudget.Limits {
    private static final long FAILURE_BYTES = 400;

    @Override
    public long clusterBytes() {
      return readyQueues.heaps().smallestBytes();
    }

    @Override
    public long policyBytes(String namespace) {
      return readyQueues.quotas().access().quota(namespace).stateBytesMax();
    }

    @Override
    public long overheadBytes() {
      return FAILURE_BYTES * alerts.failingCount() + failures.bytes() + lineageOutbox.bytes();
    }

    @Override
    public LimitRules rules() {
      return State.this.rules().limits();
    }
  }

  RunIndexes indexes() {
    return indexes;
  }

  @Override
  public Requests requests() {
    return requests;
  }

  ForwardedOutcomes forwarded() {
    return forwarded;
  }

  @Override
  public long nextRun() {
    return nextRun;
  }

  @Override
  public long nextFence() {
    return nextFence;
  }

  void counters(long restoredIndex, long restoredMs, long restoredRun, long restoredFence) {
    index = restoredIndex;
    timeMs = restoredMs;
    nextRun = restoredRun;
    nextFence = restoredFence;
  }

  /** Call before restoring the runs, which depend on the jobs. */
  void restore(List<RegisteredJob> registered) {
    chargeJobs(registered, List.of());
    jobs = jobs.with(registered, List.of());
  }

  void restore(Backfill backfill) {
    setBackfills(backfills.with(backfill));
  }

  void restoreAhead(long restoredMs) {
    aheadMs = restoredMs;
  }

  /** Restores a run. Queues and workers must already be restored. */
  void restore(Run run) {
    runs.add(run);
    indexes.enlist(run);
  }
}
