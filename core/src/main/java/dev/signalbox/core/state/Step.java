package dev.signalbox.core.state;

import dev.signalbox.core.access.Bindings;
import dev.signalbox.core.dataset.DatasetRecord;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.queue.TaskRef;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.Decision.Reason;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One command at work: its events change the state at once, so that the next rule sees them. */
final class Step {
  /** Bounds the work of one command. The rest is due when time passes. */
  private static final int TRIGGERED_RUNS_MAX = 1_000;

  final State state;
  private final List<Event> events = new ArrayList<>(4);
  private final List<Effect> effects = new ArrayList<>(2);
  private final List<Run> ended = new ArrayList<>(1);

  private final List<TaskRef> waits = new ArrayList<>(0);
  private boolean triggersDue;
  private @Nullable TaskRef reporter;
  private DatasetReport report = DatasetReport.NONE;

  public Step(State state) {
    this.state = state;
  }

  void emit(Event event) {
    events.add(event);
    state.evolve(event);
  }

  /** Gives the run after the event. */
  Run emit(RunEvent event) {
    events.add(new Event.OfRun(event));
    Run run = state.evolve(event);
    Effect.of(event, run)
        .filter(_ -> !run.taskSpec(RunEvolution.taskOf(event)).startsRun())
        .ifPresent(effects::add);
    if (event instanceof RunEvent.AttemptEnded end) {
      TaskStateCommands.after(state, run, end.task(), end.outcome())
          .ifPresent(next -> emit(new Event.TaskStateStored(next)));
    }
    if (event instanceof RunEvent.AttemptEnded end
        && end.outcome().state() == AttemptState.SUCCEEDED
        && !reportOf(run, end.task()).isNone()) {
      DatasetCommands.reported(this, run, end.task(), report);
      OpenLineageCommands.reported(this, run, end.task(), report);
    }
    if (event instanceof RunEvent.TaskEnded end) {
      DatasetCommands.taskEnded(this, run, end.task(), reportOf(run, end.task()));
    }
    OpenLineageCommands.after(this, event, run);
    if (run.state().terminal()) {
      ended.add(run);
      DatasetCommands.runEnded(this, run);
    }
    return run;
  }

  /**
   * The datasets of the attempt that is about to end. They count only if its recorded outcome is a
   * success.
   */
  void report(TaskRef task, DatasetReport datasets) {
    reporter = task;
    report = datasets;
  }

  private DatasetReport reportOf(Run run, int task) {
    return new TaskRef(run.id().value(), task).equals(reporter) ? report : DatasetReport.NONE;
  }

  void store(DatasetRecord record) {
    triggersDue |= record instanceof Inbox;
    emit(new Event.DatasetsChanged(record, false));
  }

  void remove(DatasetRecord record) {
    emit(new Event.DatasetsChanged(record, true));
  }

  /** Has {@link #settle} check a task that waits for a dataset. */
  void checkWait(TaskRef task) {
    waits.add(task);
  }

  /** Has {@link #settle} check the triggers that are due. */
  void checkTriggers() {
    triggersDue = true;
  }

  /**
   * Adds what follows from datasets to the command's decision, which shares this step's lists. It
   * comes last, so that the rules of a run are not entered twice, and one task's updates start one
   * run.
   */
  Decision settle(Decision decision) {
    // A scheduled run that waits for a quota gets the free place before any submission can.
    if (!ended.isEmpty() && ended.stream().anyMatch(state.lines().quotas()::limitsRunsOf)) {
      ScheduleCommands.passTicks(this);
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

  /** What a run of this finds in its namespace. */
  Variables variables(Submission submission) {
    return context().variablesOf(submission);
  }

  RunContext context() {
    return new RunContext(state.jobs(), state.values()::variable, state.level());
  }

  /** Begins a run. What its tasks' conditions say at once is decided with it. */
  RunId submit(Submission submission, Variables variables) {
    return submit(submission, variables, id -> {});
  }

  /**
   * The same for a run that begins by itself. If it lacks a variable, it fails.
   *
   * @param begun is told of the run before it can end, which may be at once
   */
  RunId submit(Submission submission, Consumer<RunId> begun) {
    return submit(submission, variables(submission), begun);
  }

  private RunId submit(Submission submission, Variables variables, Consumer<RunId> begun) {
    RunId id = new RunId(state.nextRun());
    Submission whole = ScheduleCommands.withZone(state, ScheduleCommands.withLatest(state, submission)).withVariables(variables);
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

  /** Tells the world something that does not follow from an event. */
  void tell(Effect effect) {
    effects.add(effect);
  }

  RunRules rulesOf(RunId run) {
    return new RunRules(
        state.run(run).orElseThrow(),
        state.clockMs(),
        context(),
        event -> emit(event instanceof RunEvent.TasksMade made ? withEngines(made) : event));
  }

  /** The new tasks only: the others stay where they are, also if the default has changed. */
  private RunEvent withEngines(RunEvent.TasksMade made) {
    Run run = state.run(made.run()).orElseThrow();
    int before = run.tasks().size();
    JobSpec placed = state.lines().engines().applyTo(made.spec(), before);
    return new RunEvent.TasksMade(
        made.run(),
        Bindings.apply(placed, before, run.submission().params(), state.values(), state.level()));
  }

  Decision accepted() {
    return new Decision.Accepted(events, effects, null, ended);
  }

  /** The run that the command was about is told as it is now, or as it ended. */
  Decision accepted(RunId id) {
    @Nullable Run run = state.run(id).orElseGet(() -> ended.isEmpty() ? null : ended.getLast());
    return new Decision.Accepted(events, effects, run, ended);
  }

  static Decision rejected(Reason reason, String detail) {
    return new Decision.Rejected(reason, detail);
  }

  static Decision rejected(ErrorCode code, String text) {
    return rejected(Reason.CODED, code.message(text));
  }
}
