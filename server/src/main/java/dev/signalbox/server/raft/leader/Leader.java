package dev.signalbox.server.raft.leader;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.text.Spans;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.raft.log.Log.Origin;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The duties of the leader. An instance lives for one term. Callers hold the replica's lock, except
 * for {@link #closing} and {@link #fetched}.
 */
public final class Leader {
  /**
   * How far the wall clock must move against the leader's monotonic clock before the new offset is
   * written to the Raft log. Smaller changes, such as a leap second, are ignored.
   */
  private static final long CLOCK_OFF_MS = 1_000;

  /** Timers that are due within this interval share one log entry. */
  private static final long MOMENT_MS = 5;

  /** Schedules planned per tick. Each takes some microseconds, with the state's lock held. */
  private static final int PLANS_MAX = 500;

  /** How many of a schedule's upcoming times are computed at once. */
  private static final int TICKS_AHEAD = 8;

  private final State state;
  private final Proposer proposer;
  private final ServerClocks clock;
  private final ReplicaSettings settings;
  private final Consumer<Command> lost;
  private final FetchLeases fetchLeases = new FetchLeases();
  private final WorkerLeases workerLeases;
  private final LeaseLength leaseLength;
  private final FillCommands fillCommands;
  private boolean timePasses;
  private boolean findingOffTimes;

  /** Whether the last PassTime command changed nothing, for example for lack of capacity. */
  private boolean madeNoProgress;

  private boolean settingClock;
  private boolean settingLease;
  private boolean filling;
  private boolean assigning;
  private boolean configured;

  /** The jobs whose next scheduled times are proposed but not yet applied. */
  private final Set<String> finding = new HashSet<>();

  /**
   * Workers whose LoseWorker command is proposed but not yet applied. They get no new lease, which
   * would let them start task attempts that are being reassigned.
   */
  private final Set<WorkerId> losing = new HashSet<>();

  /**
   * Creates the leader for one Raft term.
   *
   * @param lost receives each command whose proposal failed or has an unknown outcome; it must take
   *     the replica's lock and call {@link #lost}
   */
  public Leader(
      State state,
      Proposer proposer,
      ServerClocks clock,
      ReplicaSettings settings,
      Consumer<Command> lost) {
    this.state = state;
    this.proposer = proposer;
    this.clock = clock;
    this.settings = settings;
    this.lost = lost;
    this.workerLeases =
        new WorkerLeases(
            settings.lease().toNanos(),
            state.workers().stream().map(WorkerSlots::id).toList(),
            clock.nanos());
    this.leaseLength = new LeaseLength(state, settings.lease(), clock.nanos());
    this.fillCommands = new FillCommands(state, settings.workerId());
  }

  public void begin(boolean raiseLevel) {
    clock.leader().begin(state.timeMs(), state.aheadMs());
    if (raiseLevel) {
      propose(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    }
    // The clock must be set before any command that records a time.
    setClock();
    state.runs().values().forEach(this::beginLease);
    configure();
  }

  // ---- command outcomes ----------------------------------------------------------------------

  public void applied(Command command, Decision decision) {
    switch (command) {
      case ClusterCommand.PassTime passed -> {
        timePasses = false;
        madeNoProgress =
            decision instanceof Decision.Accepted accepted && accepted.events().isEmpty();
      }
      case ClusterCommand.SetClock set -> settingClock = false;
      case QueueCommand.SetLease set -> settingLease = false;
      case AttemptCommand.Fill _ -> {
        filling = false;
        assign();
      }
      case AttemptCommand.AssignTasks _ -> assigning = false;
      case AttemptCommand.LoseWorker loss -> losing.remove(loss.worker());
      case QueueCommand.RegisterWorker worker -> fillCommands.registered(worker.worker());
      case ScheduleCommand.PlanTicks plan -> finding.remove(plan.job());
      case ChangeDatasets(DatasetRequest.RecordOffTimes _) -> findingOffTimes = false;
      // Proposes the time zone rules of the changed jobs' schedules now, before the client gets its
      // response. The rules then precede, in the log, any run that the client requests next.
      case RegistryCommand.ChangeJobs change ->
          recordZones(
              change.changes().stream()
                  .flatMap(each -> state.jobs().get(each.job()).stream())
                  .map(RegisteredJob::schedule));
      case ClusterCommand.RaiseLevel _ ->
          recordZones(state.plans().all().stream().map(Plan::schedule));
      case RunCommand.SubmitRun submitted -> {
        if (decision instanceof Decision.Accepted accepted) {
          accepted.events().forEach(this::beginLease);
        }
      }
      default -> {}
    }
    if (decision instanceof Decision.Accepted accepted) {
      accepted.ended().forEach(run -> fetchLeases.end(run.id()));
    }
  }

  private void beginLease(Event event) {
    if (event instanceof Event.OfRun(RunEvent.RunSubmitted submitted)) {
      beginLease(submitted.submitted());
    }
  }

  private void beginLease(Run run) {
    long timeoutMs = run.submission().fetchTimeoutMs();
    if (timeoutMs > 0) {
      fetchLeases.begin(run.id(), timeoutMs, clock.nanos());
    }
  }

  private void propose(Command command) {
    proposer
        .propose(command, Origin.INTERNAL)
        .whenComplete(
            (decision, failure) -> {
              if (failure != null) {
                lost.accept(command);
              }
            });
  }

  /** After a failed or uncertain proposal, lets the next tick propose whatever is still due. */
  public void lost(Command command) {
    switch (command) {
      case AttemptCommand.Fill _ -> filling = false;
      case AttemptCommand.AssignTasks _ -> assigning = false;
      case ClusterCommand.PassTime passed -> timePasses = false;
      case ClusterCommand.SetClock set -> settingClock = false;
      case QueueCommand.SetLease set -> settingLease = false;
      // Restarts the run's lease, so that it expires again and the cancellation is retried.
      case RunCommand.CancelRun cancel -> state.run(cancel.run()).ifPresent(this::beginLease);
      case AttemptCommand.LoseWorker worker -> {
        losing.remove(worker.worker());
        workerLeases.renew(worker.worker(), true, clock.nanos());
      }
      case QueueCommand.RegisterWorker registered -> configured = false;
      case QueueCommand.ConfigureQueue configure -> configured = false;
      case QueueCommand.ConfigureEngines _, ScheduleCommand.SetTimeZone _ -> configured = false;
      case ScheduleCommand.PlanTicks plan -> finding.remove(plan.job());
      case ChangeDatasets(DatasetRequest.RecordOffTimes _) -> findingOffTimes = false;
      default -> {}
    }
  }

  // ---- timers --------------------------------------------------------------------------------

  public void tick() {
    if (!configured) {
      configure();
    }
    setClock();
    findTicks();
    findOffTimes();
    OptionalLong due = state.nextDueMs();
    if (due.isPresent() && !timePasses && due.getAsLong() <= clock.leader().millis()) {
      timePasses = true;
      propose(new ClusterCommand.PassTime());
    }
    long nowNs = clock.nanos();
    for (RunId run : fetchLeases.expired(nowNs)) {
      state.run(run).ifPresent(r -> propose(notFetched(r)));
    }
    expireLeases(nowNs);
    chooseWorkers(nowNs);
    fill();
  }

  private void expireLeases(long nowNs) {
    if (!settingLease) {
      Optional<Command> record = leaseLength.due(nowNs);
      settingLease = record.isPresent();
      record.ifPresent(this::propose);
    }
    if (leaseLength.inheritedMayLast(nowNs)) {
      return;
    }
    for (WorkerId worker : workerLeases.over(nowNs)) {
      if (state.worker(worker).isPresent()) {
        losing.add(worker);
        propose(new AttemptCommand.LoseWorker(worker, 0.5, true));
      }
    }
  }

  private void chooseWorkers(long nowNs) {
    fillCommands.choose(workerLeases.working(nowNs));
  }

  /** The time until the next timer is due, between {@link #MOMENT_MS} and {@code maxMs}. */
  public long idleMs(long maxMs) {
    if (!state.plans().needsTicks(1).isEmpty()
        || state.datasets().incompleteOffTimes().findAny().isPresent()) {
      return MOMENT_MS;
    }
    OptionalLong due = state.nextDueMs();
    if (due.isEmpty() || madeNoProgress) {
      return maxMs;
    }
    return Math.clamp(due.getAsLong() - clock.leader().millis(), MOMENT_MS, maxMs);
  }

  private void setClock() {
    long aheadMs = clock.leader().aheadMs();
    if (!settingClock && Math.abs(aheadMs - state.aheadMs()) >= CLOCK_OFF_MS) {
      settingClock = true;
      propose(new ClusterCommand.SetClock(aheadMs));
    }
  }

  /** The leader computes fire times, so that the state machine needs no cron library. */
  private void findTicks() {
    long nowMs = clock.leader().millis() + clock.leader().aheadMs();
    for (Plan plan : state.plans().needsTicks(PLANS_MAX)) {
      if (finding.add(plan.job())) {
        ScheduleTimes.Found found =
            new ScheduleTimes(plan.schedule()).next(plan, nowMs, TICKS_AHEAD);
        propose(
            new ScheduleCommand.PlanTicks(
                plan.job(), plan.knownMs(), found.ticks(), found.untilMs()));
      }
    }
  }

  private void findOffTimes() {
    if (!findingOffTimes) {
      for (OffTimes known : state.datasets().incompleteOffTimes().limit(1).toList()) {
        RegisteredJob job = state.jobs().get(known.name()).orElseThrow();
        findingOffTimes = true;
        propose(
            new ChangeDatasets(
                new ScheduleTimes(job.schedule()).offTimes(known, job.latest().number())));
      }
    }
  }

  private static Command notFetched(Run run) {
    return new RunCommand.CancelRun(
        run.id(),
        StopCause.NOT_FETCHED,
        "no client fetched the run for " + Spans.text(run.submission().fetchTimeoutMs()));
  }

  /** The task assignment command that ends every log entry of this term. Thread-safe. */
  public Command closing() {
    return fillCommands.current();
  }

  /** Assigns ready tasks that no log entry has assigned, for example because the disk was full. */
  private void fill() {
    if (!filling
        && !assigning
        && proposer.accepting()
        && state.placeable(clock.leader().millis() + clock.leader().aheadMs())) {
      filling = true;
      propose(fillCommands.current());
    }
  }

  /** Proposes the placement of competing tasks, unless the previous one is still in flight. */
  private void assign() {
    if (!assigning && proposer.accepting()) {
      var plan = AssignmentPlanner.plan(state, fillCommands.current());
      assigning = plan.isPresent();
      plan.ifPresent(this::propose);
    }
  }

  /** Proposes the configured settings. Those already in effect change nothing. */
  private void configure() {
    configured = true;
    settings
        .queues()
        .forEach(
            (name, concurrency) -> propose(new QueueCommand.ConfigureQueue(name, concurrency)));
    state.queues().stream()
        .filter(queue -> !settings.queues().containsKey(queue.name()))
        .forEach(queue -> propose(new QueueCommand.ConfigureQueue(queue.name(), 0)));
    if (!state.readyQueues().engines().equals(settings.engines())) {
      propose(new QueueCommand.ConfigureEngines(settings.engines()));
    }
    register(settings.worker());
    recordZones(state.plans().all().stream().map(Plan::schedule));
  }

  /** Writes time zone rules to the log, because the servers' own time zone databases can differ. */
  private void recordZones(Stream<Schedule> schedules) {
    Set<String> seen = new HashSet<>();
    schedules
        .filter(each -> state.level().has(Feature.TYPED_VALUES) && seen.add(each.timezone()))
        .forEach(
            each ->
                ScheduleTimes.zoneRules(each)
                    .filter(zone -> !state.zones().of(each).equals(Optional.of(zone)))
                    .ifPresent(zone -> propose(new ScheduleCommand.SetTimeZone(zone))));
  }

  private void register(QueueCommand.RegisterWorker worker) {
    fillCommands.registering(worker.worker());
    propose(worker.storableAt(state.level()));
  }

  // ---- leases --------------------------------------------------------------------------------

  /** False if the worker is unregistered, or its loss is being recorded. It retries shortly. */
  public boolean renew(QueueCommand.RegisterWorker worker, boolean takesNew) {
    if (losing.contains(worker.worker())) {
      return false;
    }
    if (!state.registered(worker.storableAt(state.level()))) {
      register(worker);
      return false;
    }
    Duration interval =
        worker.labels().contains(Labels.SERVER)
            ? RenewalInterval.SHORTEST
            : RenewalInterval.of(state);
    workerLeases.renew(worker.worker(), takesNew, clock.nanos(), interval);
    return true;
  }

  /** The length of the leases that {@link #renew} grants now. */
  public Duration lease() {
    return leaseLength.granted();
  }

  /** Stops assigning tasks to the worker, until it asks for tasks again. */
  public void signOff(WorkerId worker) {
    workerLeases.signOff(worker);
    chooseWorkers(clock.nanos());
  }

  /** The time since the worker's last lease renewal; empty if the worker is unknown. */
  public OptionalLong silentNs(WorkerId worker) {
    return workerLeases.silentNs(worker, clock.nanos());
  }

  /** Renews the run's lease, because its client has polled it. Thread-safe. */
  public void fetched(RunId run) {
    fetchLeases.renew(run, clock.nanos());
  }
}
