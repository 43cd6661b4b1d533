package dev.signalbox.core.state;

import dev.signalbox.core.access.Bindings;
import dev.signalbox.core.dataset.DatasetDecisions;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.dataset.DatasetTriggers;
import dev.signalbox.core.dataset.DatasetWaits;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.openlineage.LineageDecisions;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.schedule.ScheduleEvent;
import dev.signalbox.core.taskstate.TaskStateDecisions;
import dev.signalbox.core.taskstate.TaskStateStored;
import dev.signalbox.core.taskstate.WorkingCopies;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies the events of one command, and lets each feature react to those of the others. */
final class CommandStep implements Step<State> {
  /** The most dataset-triggered runs that one command starts. The rest start when time passes. */
  private static final int TRIGGERED_RUNS_MAX = 1_000;

  private final State state;
  private final List<Event> events = new ArrayList<>(4);
  private final List<Effect> effects = new ArrayList<>(2);
  private final List<Run> ended = new ArrayList<>(1);

  private final List<TaskRef> waits = new ArrayList<>(0);
  private boolean triggersDue;
  private @Nullable AttemptKey reporter;
  private DatasetReport report = DatasetReport.NONE;

  CommandStep(State state) {
    this.state = state;
  }

  @Override
  public State state() {
    return state;
  }

  @Override
  public void emit(Event event) {
    JobRegistry before = state.jobs();
    events.add(event);
    state.evolve(event);
    if (event instanceof RegistryEvent.JobsChanged(List<RegisteredJob> jobs, List<String> gone)) {
      jobs.forEach(job -> DatasetDecisions.jobChanged(this, job.name(), before));
      gone.forEach(job -> DatasetDecisions.jobChanged(this, job, before));
      gone.forEach(this::discardWorkingCopies);
      jobs.forEach(
          job ->
              TaskStateDecisions.renameTasks(
                  this,
                  job.name(),
                  () -> before.renamesTo(job.spec(), job.metadata().renamedFrom())));
    } else if (event instanceof RegistryEvent.JobRenamed(String from, String to)) {
      TaskStateDecisions.renameJob(this, from, to);
    } else if (event instanceof ScheduleEvent.BackfillChanged changed) {
      state
          .backfills()
          .get(changed.backfill())
          .map(Backfill::job)
          .ifPresent(this::discardWorkingCopies);
    } else if (event instanceof DatasetsChanged(Inbox _, boolean removed) && !removed) {
      triggersDue = true;
    }
  }

  @Override
  public Run emit(RunEvent event) {
    events.add(new Event.OfRun(event));
    Run run = state.evolve(event);
    Effect.of(event, run)
        .filter(_ -> !run.taskSpec(RunEvolution.taskOf(event)).startsRun())
        .ifPresent(effects::add);
    if (event instanceof RunEvent.AttemptEnded end) {
      TaskStateDecisions.after(state, run, end.task(), end.outcome())
          .forEach(next -> emit(new TaskStateStored(next)));
    }
    if (event instanceof RunEvent.AttemptEnded end
        && end.outcome().state() == AttemptState.SUCCEEDED
        && !reportOf(run, end.task()).isNone()) {
      DatasetDecisions.reported(this, run, end.task(), report);
      LineageDecisions.reported(this, run, end.task(), report);
    }
    if (event instanceof RunEvent.TaskEnded end) {
      DatasetDecisions.taskEnded(this, run, end.task(), reportOf(run, end.task()));
    }
    LineageDecisions.after(this, event, run);
    if (run.state().terminal()) {
      ended.add(run);
      DatasetDecisions.runEnded(this, run);
      discardWorkingCopies(run.spec().name());
    }
    return run;
  }

  private void discardWorkingCopies(String job) {
    WorkingCopies.discard(
        this,
        job,
        number -> state.backfills().get(number).filter(each -> !each.phase().ended()).isPresent());
  }

  /**
   * Sets the dataset report of the attempt that is about to end. It counts only if the recorded
   * outcome is a success.
   */
  void report(AttemptKey attempt, DatasetReport datasets) {
    reporter = attempt;
    report = datasets;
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
    waits.add(task);
  }

  /** Makes {@link #settle} check the dataset triggers that are due. */
  void checkTriggers() {
    triggersDue = true;
  }

  /**
   * Adds the consequences of dataset updates to the command's decision, which shares this step's
   * lists. It runs last, so that a run's rules are not re-entered, and one task's updates start one
   * run.
   */
  Decision settle(Decision decision) {
    // A scheduled run that waits for a quota gets the freed capacity before any submission can.
    if (!ended.isEmpty() && ended.stream().anyMatch(state.lines().quotas()::limitsRunsOf)) {
      ScheduleDecisions.passTicks(this);
    }
    int runs = 0;
    String job = "";
    while (!waits.isEmpty() || triggersDue) {
      if (!waits.isEmpty()) {
        DatasetWaits.check(this, waits.removeLast());
        continue;
      }
      String next = state.datasets().dueAfter(job).orElse(null);
      if (next == null || runs == TRIGGERED_RUNS_MAX) {
        triggersDue = false;
      } else if (DatasetTriggers.startNext(this, next)) {
        runs++;
      } else {
        job = next;
      }
    }
    return decision;
  }

  @Override
  public RunContext context() {
    return new RunContext(state.jobs(), state.values()::variable, state.level());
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
        ScheduleDecisions.withZone(state, ScheduleDecisions.withLatest(state, submission))
            .withVariables(variables);
    Run run = Run.submitted(id, whole, state.index(), state.clockMs());
    DefaultEngines engines = state.lines().engines();
    if (engines.concern(run.spec().queue())) {
      run = run.with(engines.applyTo(run.spec(), 0));
    }
    emit(new RunEvent.RunSubmitted(Bindings.apply(run, state.values(), state.level())));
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
        event -> emit(event instanceof RunEvent.TasksMade made ? withEngines(made) : event));
  }

  /** Applies default engines to new tasks only. Others keep theirs, even if the default changed. */
  private RunEvent withEngines(RunEvent.TasksMade made) {
    Run run = state.run(made.run()).orElseThrow();
    int before = run.tasks().size();
    JobSpec placed = state.lines().engines().applyTo(made.spec(), before);
    return new RunEvent.TasksMade(
        made.run(),
        Bindings.apply(placed, before, run.submission().params(), state.values(), state.level()));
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
