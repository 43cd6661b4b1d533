package dev.signalbox.core.state;

import dev.signalbox.core.access.Bindings;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.FormerSchedule;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.JobChanges;
import dev.signalbox.core.dataset.Profile;
import dev.signalbox.core.dataset.ReplicaTasks;
import dev.signalbox.core.dataset.ReplicaWarnings;
import dev.signalbox.core.dataset.ScheduleChange;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.dataset.WithheldUpdates;
import dev.signalbox.core.dataset.trigger.DatasetDecisions;
import dev.signalbox.core.dataset.trigger.Deliveries;
import dev.signalbox.core.dataset.trigger.Followers;
import dev.signalbox.core.dataset.trigger.HoldDecisions;
import dev.signalbox.core.dataset.trigger.InputChanges;
import dev.signalbox.core.dataset.trigger.ReadinessRules;
import dev.signalbox.core.dataset.trigger.RunStarts;
import dev.signalbox.core.dataset.trigger.Wakeups;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.ClusterEvent;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.openlineage.LineageDecisions;
import dev.signalbox.core.queue.AwaitedRuns;
import dev.signalbox.core.queue.UnmetRequests;
import dev.signalbox.core.queue.WorkerAccess;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.report.DatasetReport;
import dev.signalbox.core.report.Inspection;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.schedule.ScheduleEvent;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.SeparateRuns;
import dev.signalbox.core.taskstate.TaskStateDecisions;
import dev.signalbox.core.taskstate.TaskStateStored;
import dev.signalbox.core.taskstate.WorkingCopies;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the events of one command, and lets each feature react to those of the others. */
final class CommandStep implements Step<State> {
  private final State state;
  private final List<Event> events = new ArrayList<>(4);
  private final List<Effect> effects = new ArrayList<>(2);
  private final List<Run> ended = new ArrayList<>(1);

  private final Wakeups wakeups;
  private @Nullable AttemptKey reporter;
  private DatasetReport report = DatasetReport.NONE;

  CommandStep(State state) {
    this.state = state;
    this.wakeups = new Wakeups(this);
  }

  @Override
  public State state() {
    return state;
  }

  @Override
  public void emit(Event event) {
    JobRegistry before = state.jobs();
    ReadinessRules rules = state.readinessRules();
    if (event instanceof RegistryEvent.JobsChanged changed) {
      changed.jobs().forEach(job -> ScheduleChange.record(this, job));
      FormerSchedule.record(this, changed);
    }
    events.add(event);
    wakeups.before(event);
    state.evolve(event);
    if (event instanceof RegistryEvent.JobsChanged(List<RegisteredJob> jobs, List<String> gone)) {
      jobsChanged(jobs, gone, before);
    } else if (event instanceof RegistryEvent.JobRenamed(String from, String to)) {
      TaskStateDecisions.renameJob(this, from, to);
      FormerSchedule.rename(this, from, to);
    } else if (event instanceof ScheduleEvent.BackfillChanged changed) {
      state
          .backfills()
          .get(changed.backfill())
          .map(Backfill::job)
          .ifPresent(this::discardWorkingCopies);
    } else if (event instanceof ClusterEvent.LevelRaised && state.readinessRules().tracksWork()) {
      List.copyOf(state.runs().values())
          .forEach(run -> new HoldDecisions(this, run).upgraded(rules));
      if (!rules.recordsVersions()) {
        Versions.upgraded(this);
      }
      if (!rules.boundsGrowth()) {
        new Leftovers(this).upgraded();
      }
    } else if (event instanceof DatasetsChanged(Hold hold, boolean removed) && removed) {
      new FailureDecisions(this).writeEnded(hold);
    } else if (event instanceof ScheduleEvent.TickQueued(String job, Tick tick)) {
      Deliveries.queue(this, job, tick);
    } else if (event instanceof ScheduleEvent.TicksFound found && !found.ticks().isEmpty()) {
      ScheduleChange.continued(this, found.job());
    }
  }

  @Override
  public Run emit(RunEvent given) {
    RunEvent event =
        given instanceof RunEvent.InputsRead(RunId id, RunDetails details)
            ? new RunEvent.InputsRead(id, state.rules().flow().stored(details))
            : given;
    events.add(new Event.OfRun(event));
    int tasksBefore =
        event instanceof RunEvent.TasksExpanded
            ? state.run(event.run()).orElseThrow().tasks().size()
            : 0;
    Run run = state.evolve(event);
    Effect.of(event, run)
        .filter(_ -> !run.taskSpec(RunEvolution.taskOf(event)).startsRun())
        .ifPresent(effects::add);
    if (event instanceof RunEvent.AttemptEnded end) {
      attemptEnded(run, end);
    }
    if (event instanceof RunEvent.TaskEnded end) {
      List<String> updated =
          DatasetDecisions.taskEnded(this, run, end.task(), reportOf(run, end.task()));
      LineageDecisions.updated(
          this,
          run,
          updated.stream().map(name -> TaskDatasets.fullName(run, end.task(), name)).toList());
    }
    if (run.state().terminal()) {
      LineageDecisions.updated(this, run, DatasetDecisions.produceDelegated(this, run));
    }
    if (state.readinessRules().tracksWork()) {
      updateHolds(event, run, tasksBefore);
    }
    LineageDecisions.after(this, event, run);
    if (run.state().terminal()) {
      ended.add(run);
      DatasetDecisions.runEnded(this, run);
      new FailureDecisions(this).ended(run);
      wakeups.runEnded(run);
      discardWorkingCopies(run.spec().name());
      new Leftovers(this).ran(run.spec().name());
    }
    return run;
  }

  private void attemptEnded(Run run, RunEvent.AttemptEnded end) {
    TaskStateDecisions.after(state, run, end.task(), end.outcome())
        .forEach(next -> emit(new TaskStateStored(next)));
    DatasetReport own = reportOf(run, end.task());
    if (!own.observations().isEmpty()) {
      Profile.record(this, run, end.task(), own.observations());
    }
    if (end.outcome().state() == AttemptState.SUCCEEDED && own.hasUse()) {
      DatasetDecisions.reported(this, run, end.task(), own);
      LineageDecisions.reported(this, run, end.task(), own);
    }
  }

  private void updateHolds(RunEvent event, Run run, int tasksBefore) {
    switch (event) {
      case RunEvent.RunSubmitted _ -> new HoldDecisions(this, run).submitted();
      case RunEvent.TasksExpanded _ -> new HoldDecisions(this, run).expanded(tasksBefore);
      case RunEvent.RunStarted _ -> new HoldDecisions(this, run).progressed();
      case RunEvent.TaskEnded end -> new HoldDecisions(this, run).taskEnded(end.task());
      case RunEvent.RunEnded _ -> new HoldDecisions(this, run).ended();
      default -> {}
    }
  }

  @Override
  public void replaced(RunId run) {
    new HoldDecisions(this, state.run(run).orElseThrow()).replaced();
  }

  private void jobsChanged(List<RegisteredJob> jobs, List<String> gone, JobRegistry before) {
    List<String> names =
        Stream.concat(jobs.stream().map(RegisteredJob::name), gone.stream()).toList();
    names.forEach(job -> JobChanges.changed(this, job, before));
    names.forEach(job -> InputChanges.changed(this, job, before));
    jobs.forEach(job -> Followers.added(this, job.name(), before));
    jobs.forEach(job -> FormerSchedule.resume(this, job));
    gone.forEach(this::discardWorkingCopies);
    jobs.forEach(job -> new Leftovers(this).registered(job.name()));
    gone.forEach(job -> new Leftovers(this).deleted(job, before));
    jobs.forEach(
        job ->
            before.get(job.name()).ifPresent(old -> UnmetRequests.correct(this, job, old.spec())));
    jobs.forEach(
        job ->
            TaskStateDecisions.renameTasks(
                this,
                job.name(),
                () -> before.renamesTo(job.spec(), job.metadata().renamedFrom())));
  }

  private void discardWorkingCopies(String job) {
    // Retries can still make a failed backfill succeed.
    boolean keepsFailed =
        state.rules().flow().retriesShareBackfillState() && state.jobs().get(job).isPresent();
    WorkingCopies.discard(
        this,
        job,
        number ->
            state.backfills().get(number).stream()
                .map(Backfill::phase)
                .anyMatch(
                    phase -> !phase.ended() || (keepsFailed && phase == Backfill.Phase.FAILED)));
  }

  /**
   * Evaluates the data checks of an attempt that is about to end, and saves the dataset updates
   * that it reports. The updates count only if the recorded outcome is a success.
   */
  AttemptCommand.ReportEnded report(AttemptCommand.ReportEnded end) {
    reporter = end.key();
    report = end.datasets();
    Run run = state.run(end.key().run()).orElse(null);
    int task = run == null ? -1 : run.spec().indexOf(end.key().task());
    if (run == null || task < 0 || !state.rules().flow().judgesChecks()) {
      return end;
    }
    boolean knowsReplicas = state.recordingRules().knowsReplicas();
    Outcome outcome = end.outcome();
    List<String> viewed = ViewOrder.answer(state, run, task, outcome.values()).orElse(null);
    if (viewed != null) {
      report = report.withReads(viewed);
      outcome = outcome.with(outcome.values().filter(name -> !name.equals(ViewOrder.OUTPUT)));
    }
    outcome = ReplicaWarnings.addTo(outcome, state, run, task);
    Inspection inspected = Inspection.of(run.taskSpec(task), outcome, knowsReplicas);
    if (!inspected.updates().isEmpty()) {
      report = report.withUpdates(inspected.updates());
    }
    if (!inspected.observations().isEmpty()) {
      report =
          report.with(
              Stream.concat(report.observations().stream(), inspected.observations().stream())
                  .toList());
    }
    boolean checked =
        knowsReplicas && ReplicaTasks.hasPassedChecks(run, task, end.outcome().values());
    return end.with(
        WithheldUpdates.addTo(
            inspected.outcome(), run, task, checked ? List.of() : report.updates()),
        report);
  }

  private DatasetReport reportOf(Run run, int task) {
    return reporter != null
            && reporter.run().equals(run.id())
            && reporter.task().equals(run.taskSpec(task).name())
        ? report
        : DatasetReport.NONE;
  }

  @Override
  public void checkWait(TaskRef task) {
    wakeups.checkTask(task);
  }

  /** Makes {@link #settle} check the dataset triggers that are due. */
  void checkTriggers() {
    wakeups.passTime();
    wakeups.checkTriggers();
  }

  /**
   * Resumes the tasks and schedules that the command has unblocked. The resulting events appear in
   * {@code decision}, which shares this step's lists.
   */
  Decision settle(Decision decision) {
    int settled = endAwaitingTasks(0);
    // A run that ended may have freed room in its namespace's quota. Start due scheduled runs now,
    // so that they get that room before a later submission can take it.
    if (!ended.isEmpty() && ended.stream().anyMatch(state.readyQueues().quotas()::limitsRunsOf)) {
      ScheduleDecisions.passTicks(this);
    }
    wakeups.settle();
    while (settled < ended.size() && state.rules().flow().repeatsWakeups()) {
      settled = endAwaitingTasks(settled);
      wakeups.settle();
    }
    if (!events.isEmpty()) {
      AwaitedRuns.unblock(this);
    }
    return decision;
  }

  /**
   * Ends the tasks that wait for the runs in {@code ended}, from this index on. That can end
   * further runs, which are handled too. Returns the first index not yet handled.
   */
  private int endAwaitingTasks(int from) {
    for (int i = from; i < ended.size(); i++) {
      SeparateRuns.ended(this, ended.get(i));
    }
    return ended.size();
  }

  @Override
  public RunContext context() {
    return new RunContext(state.jobs(), state.values()::variable, state.rules(), state.budget());
  }

  @Override
  public RunId submit(Submission submission, Variables variables) {
    return submit(submission, variables, id -> {});
  }

  @Override
  public RunId submit(Submission submission, Consumer<RunId> begun) {
    return submit(submission, context().variablesOf(submission), begun);
  }

  private RunId submit(Submission submission, Variables variables, Consumer<RunId> begun) {
    RunId id = new RunId(state.nextRun());
    Submission whole =
        ScheduleDecisions.withZone(
                state, ScheduleDecisions.withLatest(state, RunStarts.prepare(state, submission)))
            .withVariables(variables);
    RunDetails details = state.rules().flow().stored(whole.origin().details());
    if (!details.equals(whole.origin().details())) {
      whole = whole.withOrigin(whole.origin().withDetails(details));
    }
    Run run = Run.submitted(id, whole, state.index(), state.clockMs());
    DefaultEngines engines = state.readyQueues().engines();
    if (engines.appliesTo(run.spec().queue())) {
      run = run.with(engines.applyTo(run.spec(), 0));
    }
    emit(
        new RunEvent.RunSubmitted(
            withDefaultResources(Bindings.apply(run, state.values(), state.rules().values()), 0)));
    begun.accept(id);
    if (variables.problem().isEmpty()) {
      rulesOf(id).begin();
    } else {
      rulesOf(id).stop(StopCause.TIMEOUT, variables.problem());
    }
    return id;
  }

  @Override
  public void tell(Effect effect) {
    effects.add(effect);
  }

  @Override
  public RunRules rulesOf(RunId run) {
    return new RunRules(
        state.run(run).orElseThrow(),
        state.clockMs(),
        context(),
        event ->
            emit(event instanceof RunEvent.TasksExpanded expanded ? withEngines(expanded) : event));
  }

  /**
   * Applies the default engine, namespace bindings and default resources to the tasks that an
   * expansion has added. Existing tasks keep theirs, even if the defaults have changed since.
   */
  private RunEvent withEngines(RunEvent.TasksExpanded expanded) {
    Run run = state.run(expanded.run()).orElseThrow();
    int before = run.tasks().size();
    JobSpec placed = state.readyQueues().engines().applyTo(expanded.spec(), before);
    JobSpec bound =
        Bindings.apply(
            placed, before, run.submission().params(), state.values(), state.rules().values());
    return new RunEvent.TasksExpanded(
        expanded.run(), withDefaultResources(run.with(bound), before).spec());
  }

  private Run withDefaultResources(Run run, int fromTask) {
    WorkerAccess access = state.readyQueues().quotas().access();
    if (!access.hasPolicies()) {
      return run;
    }
    JobSpec job =
        TaskResources.withDefaults(
            run,
            fromTask,
            (name, task) -> state.placementRules().defaults(access.quota(name), task));
    return job.equals(run.spec()) ? run : run.with(job);
  }

  @Override
  public Decision accepted() {
    return new Decision.Accepted(events, effects, null, ended);
  }

  @Override
  public Decision accepted(RunId id) {
    @Nullable Run run = state.run(id).orElseGet(() -> ended.isEmpty() ? null : ended.getLast());
    return new Decision.Accepted(events, effects, run, ended);
  }
}
