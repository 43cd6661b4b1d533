package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.Repair;
import dev.signalbox.core.retry.RetryFamily;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.value.Values;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Runs job files on the state machine. To test serialization, it encodes every command and restores
 * the state from a snapshot after each step.
 */
final class JobDriver {
  private static final WorkerId WORKER = new WorkerId("n1");
  private final Map<RunId, Run> ended = new TreeMap<>();
  State state;
  boolean restores = true;
  RunId current = new RunId(1);
  private long nowMs = Instant.parse("2026-03-01T10:00:00Z").toEpochMilli();

  JobDriver() {
    this(FeatureLevel.CURRENT);
  }

  JobDriver(FeatureLevel level) {
    state = new State(level);
    apply(new QueueCommand.RegisterWorker(WORKER, 100));
  }

  static JobFile.Result read(String text) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", ""));
  }

  static JobSpec parse(String text) {
    JobFile.Result result = read(text);
    assertThat(result).isInstanceOf(JobFile.Result.Good.class);
    return ((JobFile.Result.Good) result).spec();
  }

  Decision apply(Command command) {
    Decision decision = applyOne(command);
    AssignmentPlanner.assignAll(
        state, new AttemptCommand.FillSlots(List.of(WORKER)), this::applyOne);
    if (!restores) {
      return decision;
    }
    try {
      var bytes = new ByteArrayOutputStream();
      StateCodec.copy(state).write(bytes);
      state = StateCodec.read(new ByteArrayInputStream(bytes.toByteArray()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return decision;
  }

  private Decision applyOne(Command command) {
    Decision decision =
        state.apply(state.index() + 1, nowMs, Entry.decodeCommand(Entry.encode(command)));
    if (decision instanceof Decision.Accepted accepted) {
      accepted.ended().forEach(run -> ended.put(run.id(), run));
    }
    return decision;
  }

  void register(String text) {
    assertThat(change(text)).isInstanceOf(Decision.Accepted.class);
  }

  Decision change(String text, JobChange... more) {
    JobSpec job = parse(text);
    var file = (JobFile.Result.Good) read(text);
    int version = state.jobs().get(job.name()).map(now -> now.latest().number()).orElse(0);
    var definition =
        new JobDefinition(job, 0, file.schedule(), file.alerts(), text, "", "", file.metadata());
    List<JobChange> changes = new ArrayList<>(List.of(more));
    changes.add(new JobChange(job.name(), version, definition));
    return apply(new RegistryCommand.ChangeJobs(changes, "test"));
  }

  /** Starts a backfill of the last {@code days} days, one run at a time. */
  void backfill(String job, int days) {
    long dayMs = 86_400_000;
    List<Tick> ticks =
        IntStream.range(-days, 0)
            .mapToObj(day -> new Tick(nowMs + day * dayMs, nowMs + (day - 1) * dayMs, 0))
            .toList();
    current = new RunId(state.nextRun());
    apply(
        new ScheduleCommand.BeginBackfill(
            new BackfillOrder("", job, "", 1, false, ticks, "", Map.of())));
  }

  void set(String variable, String value) {
    apply(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, variable, value, "test"));
  }

  RunId submit(String text) {
    return submit(Submission.of(parse(text)));
  }

  RunId submit(Submission submission) {
    current = new RunId(state.nextRun());
    assertThat(apply(new RunCommand.SubmitRun(submission))).isInstanceOf(Decision.Accepted.class);
    return current;
  }

  RetryPlanner.Plan plan(Selection selection, Map<String, String> params) {
    return plan(Submission.of(run().submission().spec()).withParams(params), selection);
  }

  RetryPlanner.Plan plan(Submission next, Selection selection) {
    var context = new RunContext(state.jobs(), state.values()::variable, state.rules());
    return RetryPlanner.plan(next, List.of(run()), selection, context);
  }

  PlannedRetry retry(Selection selection) {
    return retry(selection, Map.of());
  }

  PlannedRetry retry(Selection selection, Map<String, String> params) {
    return retry(run(), run().submission().spec(), selection, params);
  }

  /**
   * Plans a retry of the run {@code before}, and submits it unless the plan conflicts with another
   * retry of the same original run.
   */
  PlannedRetry retry(Run before, JobSpec job, Selection selection, Map<String, String> params) {
    Values values =
        ValueNames.withoutVariables(before.submission().values()).with(Values.of(params));
    int version =
        job.equals(before.submission().spec()) ? before.submission().origin().version() : 0;
    Submission next =
        RunMetadata.repeating(
            before,
            new Submission(job, values, 0, 0, Cause.RETRY, "", new Origin(version, before.id())),
            state.rules());
    List<Run> others =
        ended.values().stream()
            .filter(run -> !run.id().equals(before.id()) && first(run).equals(first(before)))
            .toList();
    var context = new RunContext(state.jobs(), state.values()::variable, state.rules());
    var planned =
        PlannedRetry.of(
            next, new RetryFamily(List.of(before), others), selection, context, state.taskStates());
    assertThat(planned.plan().problems()).isEmpty();
    if (planned.conflict().isEmpty()) {
      submit(planned.submission());
    }
    return planned;
  }

  private RunId first(Run run) {
    RunId retried = run.submission().origin().retried();
    return retried == null ? run.id() : first(Objects.requireNonNull(ended.get(retried)));
  }

  static Work work(Run run) {
    return Work.of(run);
  }

  Repair repair(Run run) {
    return Repair.of(
        work(run),
        ended.values().stream()
            .filter(each -> each.id().compareTo(run.id()) > 0)
            .map(JobDriver::work)
            .iterator());
  }

  Run run() {
    return state.run(current).orElseGet(() -> Objects.requireNonNull(ended.get(current)));
  }

  List<Run> ended() {
    return List.copyOf(ended.values());
  }

  Task task(String name) {
    return run().task(run().spec().indexOf(name));
  }

  List<String> running() {
    return run().spec().tasks().stream()
        .map(TaskSpec::name)
        .filter(name -> task(name).live().isPresent())
        .toList();
  }

  AttemptKey key(String task) {
    return run().key(run().spec().indexOf(task), task(task).live().orElseThrow());
  }

  void end(String task, Outcome outcome) {
    apply(new AttemptCommand.ReportEnded(key(task), outcome, nowMs, 0));
  }

  void exit(String task, int code) {
    end(task, Outcome.exited(code));
  }

  void succeed(String... tasks) {
    List.of(tasks).forEach(task -> exit(task, 0));
  }

  void output(String task, String name, String value) {
    end(task, Outcome.exited(0).with(Map.of(name, value)));
  }

  void pass(long ms) {
    nowMs += ms;
    apply(new ClusterCommand.PassTime());
  }

  /** Runs the attempt for {@code ms}, and then stops it as a worker would. */
  void timeOut(String task, long ms) {
    apply(new AttemptCommand.ReportStarted(key(task), nowMs));
    pass(ms);
    assertThat(task(task).live().orElseThrow().stop()).isEqualTo(StopCause.TIMEOUT);
    end(task, new Outcome(AttemptState.TIMED_OUT, -1, 0, ""));
  }

  /** The task's resolved command arguments. Asserts that a remote worker gets the same ones. */
  List<String> arguments(String name) throws ExpressionException {
    int task = run().spec().indexOf(name);
    Action here = run().resolver(task).task(run().taskSpec(task)).action();
    Run sent = RunCodec.decode(RunCodec.encode(run().only(task)));
    assertThat(sent.resolver(0).task(sent.taskSpec(0)).action()).isEqualTo(here);
    return ((Action.Command) here).argv().stream().skip(1).toList();
  }
}
