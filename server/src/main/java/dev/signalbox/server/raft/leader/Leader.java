package dev.signalbox.server.raft.leader;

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
  /** A wall clock that is less off, as after a leap second, is not worth an entry. */
  private static final long CLOCK_OFF_MS = 1_000;

  /** What is due within it shares an entry. */
  private static final long MOMENT_MS = 5;

  /** How many schedules are read at a time: each takes some microseconds, with the lock held. */
  private static final int PLANS_MAX = 500;

  /** How many of a schedule's ticks are found at a time. */
  private static final int TICKS_AHEAD = 8;

  private final State state;
  private final Proposer proposer;
  private final NodeClock clock;
  private final NodeSettings settings;
  private final Consumer<Command> lost;
  private final FetchLeases fetchLeases = new FetchLeases();
  private final WorkerLeases workerLeases;
  private final LeaseLength leaseLength;
  private final FillCommands fillCommands;
  private boolean timePasses;
  private boolean findingOffTimes;

  /** What is due could not be done: there was no place for it, say. */
  private boolean inVain;

  private boolean settingClock;
  private boolean settingLease;
  private boolean filling;
  private boolean configured;

  /** The jobs whose next ticks are on their way into the state. */
  private final Set<String> finding = new HashSet<>();

  /** Workers whose loss is proposed. A new lease would let one start attempts that others get. */
  private final Set<WorkerId> losing = new HashSet<>();

  /**
   * @param lost is told of commands that may not have made it; hands them to {@link #lost} with the
   *     lock held
   */
  public Leader(
      State state,
      Proposer proposer,
      NodeClock clock,
      NodeSettings settings,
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
    // Before anything that gets a time.
    setClock();
    state.runs().values().forEach(this::beginLease);
    configure();
  }

  // ---- what comes of its commands ------------------------------------------------------------

  public void applied(Command command, Decision decision) {
    switch (command) {
      case ClusterCommand.PassTime passed -> {
        timePasses = false;
        inVain = decision instanceof Decision.Accepted accepted && accepted.events().isEmpty();
      }
      case ClusterCommand.SetClock set -> settingClock = false;
      case QueueCommand.SetLease set -> settingLease = false;
      case AttemptCommand.FillSlots _, AttemptCommand.FillSlotsExcept _ -> filling = false;
      case AttemptCommand.LoseWorker loss -> losing.remove(loss.worker());
      case QueueCommand.RegisterWorker worker -> fillCommands.registered(worker.worker());
      case ScheduleCommand.PlanTicks plan -> finding.remove(plan.job());
      case ChangeDatasets(DatasetRequest.RecordOffTimes _) -> findingOffTimes = false;
      // Before the client gets its response, and so before any run that it asks for.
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

  /** A proposal did not make it, or we cannot know: the next tick proposes what is still due. */
  public void lost(Command command) {
    switch (command) {
      case AttemptCommand.FillSlots _, AttemptCommand.FillSlotsExcept _ -> filling = false;
      case ClusterCommand.PassTime passed -> timePasses = false;
      case ClusterCommand.SetClock set -> settingClock = false;
      case QueueCommand.SetLease set -> settingLease = false;
      // The lease told of its end only once: it begins anew, and tells again.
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

  // ---- what becomes due ----------------------------------------------------------------------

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

  /** For how long nothing will be due, but not longer than this; at least a moment. */
  public long idleMs(long maxMs) {
    if (!state.plans().wanting(1).isEmpty()
        || state.datasets().incompleteOffTimes().findAny().isPresent()) {
      return MOMENT_MS;
    }
    OptionalLong due = state.nextDueMs();
    if (due.isEmpty() || inVain) {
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

  /** The state runs short of ticks: what its rules mean in times is asked of a library, here. */
  private void findTicks() {
    long nowMs = clock.leader().millis() + clock.leader().aheadMs();
    for (Plan plan : state.plans().wanting(PLANS_MAX)) {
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

  /** What goes last into every entry of this term. May be called by any thread. */
  public Command closing() {
    return fillCommands.current();
  }

  /** Entries close with it; this is for what none of them has: the disk was full, say. */
  private void fill() {
    if (!filling && proposer.accepting() && state.placeable()) {
      filling = true;
      propose(fillCommands.current());
    }
  }

  /** Says what the configuration wants; what is so already changes nothing. */
  private void configure() {
    configured = true;
    settings
        .queues()
        .forEach(
            (name, concurrency) -> propose(new QueueCommand.ConfigureQueue(name, concurrency)));
    state.queues().stream()
        .filter(queue -> !settings.queues().containsKey(queue.name()))
        .forEach(queue -> propose(new QueueCommand.ConfigureQueue(queue.name(), 0)));
    if (!state.lines().engines().equals(settings.engines())) {
      propose(new QueueCommand.ConfigureEngines(settings.engines()));
    }
    register(settings.worker());
    recordZones(state.plans().all().stream().map(Plan::schedule));
  }

  /** The state has no time zone database, because those of two servers can differ. */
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

  /**
   * Lets a worker go on for another lease.
   *
   * @return false if it is not registered yet, or its loss is being recorded: it asks again in a
   *     moment
   */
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

  /** No entry from now on assigns a task to the worker, until it asks for new ones again. */
  public void signOff(WorkerId worker) {
    workerLeases.signOff(worker);
    chooseWorkers(clock.nanos());
  }

  /** For how long a worker has not been heard of; empty if it is not known. */
  public OptionalLong silentNs(WorkerId worker) {
    return workerLeases.silentNs(worker, clock.nanos());
  }

  /** May be called by any thread. */
  public void fetched(RunId run) {
    fetchLeases.renew(run, clock.nanos());
  }
}
