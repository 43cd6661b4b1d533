package dev.signalbox.core.state;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.RunLimits.WhenFull;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.QueuePosition;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Generates random commands. Most are valid in the current state; some are stale, repeated or
 * invalid.
 */
final class RandomHistory {
  private static final String[] QUEUES = {JobSpec.QUEUE_DEFAULT, "etl", "ml"};
  private static final String[] TEXTS = {
    "", "x", "é€𝄞", "a\nb\0c", "a much longer text ".repeat(9)
  };

  final Random random;
  final State state = new State();
  final List<Entry> entries = new ArrayList<>();

  /** The log index of each entry. The indexes have gaps. */
  final List<Long> indexes = new ArrayList<>();

  private long index;
  private long timeMs = 1_700_000_000_000L;

  RandomHistory(long seed) {
    random = new Random(seed);
  }

  /** Generates and applies {@code count} log entries. */
  RandomHistory go(int count) {
    for (int i = 0; i < count; i++) {
      List<Command> commands = new ArrayList<>();
      index += 1 + random.nextInt(3);
      timeMs += random.nextInt(20) == 0 ? -500 : random.nextInt(2_000);
      for (int n = random.nextInt(4); n >= 0; n--) {
        Command command = command();
        commands.add(command);
        state.apply(index, timeMs, command);
      }
      indexes.add(index);
      entries.add(new Entry(timeMs, commands));
      Scenarios.record(state, index, entries.getLast(), true);
    }
    return this;
  }

  Command command() {
    return switch (random.nextInt(28)) {
      case 0, 1, 2, 3 -> new RunCommand.SubmitRun(submission());
      case 4 ->
          random.nextBoolean()
              ? new RunCommand.CancelRun(anyRun(), anyCause(), text())
              : new RunCommand.MarkTask(anyRun(), "t0", TaskState.SKIPPED, text());
      case 5, 6, 7, 8, 9, 10 -> assign();
      case 11, 12 ->
          new AttemptCommand.ReportStarted(anyKey(), state.clockMs() + random.nextInt(200) - 100);
      case 13, 14, 15, 16 ->
          new AttemptCommand.ReportEnded(
              anyKey(),
              outcome(),
              random.nextBoolean() ? 0 : state.clockMs() - random.nextInt(50),
              random.nextDouble());
      case 17 ->
          random.nextInt(3) == 0
              ? new ClusterCommand.SetClock(random.nextInt(7_200_000) - 3_600_000L)
              : new ClusterCommand.PassTime();
      case 18 ->
          random.nextInt(3) == 0
              ? new AttemptCommand.LoseWorker(anyWorker(), random.nextDouble())
              : new QueueCommand.RegisterWorker(anyWorker(), random.nextInt(6));
      case 19 ->
          random.nextBoolean()
              ? new QueueCommand.ConfigureQueue(pick(QUEUES), random.nextInt(6))
              : new QueueCommand.SetQueue(pick(QUEUES), random.nextInt(6));
      case 20 -> new RegistryCommand.ChangeJobs(List.of(change()), text());
      case 21 -> new RegistryCommand.PauseJob(job(), random.nextBoolean());
      case 22 -> ticks();
      case 23 -> new ScheduleCommand.BeginBackfill(backfill());
      case 24 ->
          new ScheduleCommand.ControlBackfill(
              1 + random.nextInt(Math.max(1, state.backfills().all().size())),
              pick(Backfill.Action.values()));
      case 25 ->
          new ValueCommand.ShareValue(
              pick(new SharedValue.Kind[] {SharedValue.Kind.SECRET, SharedValue.Kind.VARIABLE}),
              "value" + random.nextInt(3),
              random.nextInt(3) == 0 ? null : text(),
              text());
      case 26 ->
          random.nextInt(4) == 0
              ? AlertsTest.channels(AlertsTest.OPS)
              : new AlertCommand.AlertTried(
                  "ops", state.timeMs(), random.nextBoolean() ? "" : text());
      case 27 ->
          new QueueCommand.WeighNamespace(
              random.nextBoolean() ? "team" : "a", 1 + random.nextInt(3));
      default -> throw new AssertionError();
    };
  }

  private String job() {
    return pick(new String[] {"job0", "team/job1", "job2"});
  }

  private JobChange change() {
    JobSpec spec = submission().spec();
    int version =
        state.jobs().get(spec.name()).map(job -> job.latest().number()).orElse(0)
            + (random.nextInt(5) == 0 ? 1 : 0);
    boolean away = random.nextInt(4) == 0;
    return new JobChange(
        spec.name(),
        version,
        away ? null : new JobDefinition(spec, 3, schedule(), text(), "/jobs"));
  }

  private Schedule schedule() {
    return random.nextBoolean()
        ? Schedule.NONE
        : new Schedule(
                List.of(),
                1_000,
                "UTC",
                0,
                Long.MAX_VALUE,
                pick(Schedule.CatchUp.values()),
                5_000,
                pick(Schedule.Overlap.values()))
            .about(Window.OF_TICKS, after());
  }

  private After after() {
    return random.nextInt(3) > 0
        ? After.NOTHING
        : new After(List.of(job()), random.nextInt(2) * 2_000L);
  }

  /** Computes scheduled times for a job that needs more, or for "job0" if none does. */
  private Command ticks() {
    List<Plan> withoutTicks = state.plans().needsTicks(1);
    String job = withoutTicks.isEmpty() ? "job0" : withoutTicks.getFirst().job();
    long afterMs = withoutTicks.isEmpty() ? 0 : withoutTicks.getFirst().knownMs();
    List<Tick> ticks = new ArrayList<>();
    for (int i = 1; i <= random.nextInt(4); i++) {
      ticks.add(new Tick(afterMs + i * 1_000L, afterMs + (i - 1) * 1_000L, 0));
    }
    return new ScheduleCommand.PlanTicks(job, afterMs, ticks, afterMs + 4_000);
  }

  private BackfillOrder backfill() {
    List<Tick> ticks = new ArrayList<>();
    long firstMs = random.nextInt(50) * 1_000L;
    for (int i = 0; i <= random.nextInt(5); i++) {
      ticks.add(new Tick(firstMs + i * 1_000L, firstMs, firstMs + 500, 3_600, 7_200 * i, 3_600));
    }
    String queue = random.nextBoolean() ? "" : pick(QUEUES);
    return new BackfillOrder(
        text(), job(), queue, 1 + random.nextInt(3), random.nextBoolean(), ticks);
  }

  Submission submission() {
    int tasks = random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(6);
    List<TaskSpec> specs = new ArrayList<>();
    for (int i = 0; i < tasks; i++) {
      specs.add(task(i));
    }
    if (random.nextInt(4) == 0) {
      String job = job();
      specs.add(TaskSpec.of("sub", new Action.NestedJob(job, Map.of())).withNeeds("t0"));
    }
    if (random.nextInt(4) == 0) {
      specs.add(TaskSpec.of("wait", new Action.Probe("/" + text(), "", "", 1_000)));
    }
    Map<String, String> params = random.nextBoolean() ? Map.of() : Map.of("b", text(), "a", "1");
    JobSpec spec =
        new JobSpec(
            job(),
            params,
            pick(QUEUES),
            random.nextInt(3) == 0 ? 1 + random.nextInt(20_000) : 0,
            specs);
    int atMost = random.nextInt(4);
    RunLimits limits =
        new RunLimits(random.nextBoolean() ? "" : "${params.p}", atMost, pick(WhenFull.values()));
    return new Submission(
        atMost == 0 ? spec : spec.withLimits(limits),
        random.nextBoolean() ? Map.of() : Map.of("p", text()),
        random.nextInt(201) - 100,
        random.nextInt(3) == 0 ? random.nextInt(10_000) : 0,
        pick(Cause.values()),
        random.nextInt(3) == 0 ? "request" + random.nextInt(30) : "",
        random.nextBoolean() ? Origin.NONE : Origin.ofVersion(1 + random.nextInt(3)));
  }

  private TaskSpec task(int index) {
    List<String> needs = new ArrayList<>();
    for (int i = 0; i < index; i++) {
      if (random.nextInt(3) == 0) {
        needs.add("t" + i);
      }
    }
    boolean plain = random.nextBoolean();
    TriggerRule rule = needs.isEmpty() ? TriggerRule.ALL_SUCCEEDED : pick(TriggerRule.values());
    return new TaskSpec(
            "t" + index,
            needs,
            action(),
            plain ? Map.of() : Map.of("ENV", text()),
            plain ? "" : "/tmp",
            plain
                ? RetryPolicy.NONE
                : new RetryPolicy(random.nextInt(4), random.nextInt(3_000), 2, 0, 0.5),
            random.nextInt(3) == 0 ? 1 + random.nextInt(5_000) : 0,
            random.nextInt(10_000),
            plain ? ResourceLimits.NONE : new ResourceLimits(1L << 40, 10, 100, 5, "0027"),
            random.nextInt(5) == 0)
        .withWhen(new Trigger(rule, random.nextInt(5) == 0 ? condition() : ""));
  }

  /** A random condition. One of the choices fails to evaluate. */
  private String condition() {
    return pick(new String[] {"true", "1 > 2", "params.unknown == 1", "true"});
  }

  private Action action() {
    return switch (random.nextInt(5)) {
      case 0 -> new Action.Command(List.of("echo", text()));
      case 1 -> new Action.Script(text());
      case 2 -> new Action.Sql(text(), "default");
      case 3 -> new Action.Sql(text(), "default", text());
      default -> new Action.Fake(text());
    };
  }

  private Command assign() {
    if (random.nextInt(4) == 0) {
      var fill = new AttemptCommand.FillSlots(List.of(anyWorker(), anyWorker()));
      return AssignmentPlanner.plan(state, fill).<Command>map(plan -> plan).orElse(fill);
    }
    if (!state.readyQueues().ready().isEmpty() && random.nextBoolean()) {
      QueuePosition place = state.readyQueues().ready().first();
      return assign(state.run(new RunId(place.run())).orElseThrow(), place.task());
    }
    RunId id = anyRun();
    if (state.run(id).isEmpty()) {
      return new AttemptCommand.AssignAttempt(id, 0, 1, anyWorker());
    }
    Run run = state.run(id).orElseThrow();
    return assign(run, random.nextInt(run.tasks().size()));
  }

  private Command assign(Run run, int task) {
    int number = run.task(task).attempts().size() + (random.nextInt(20) == 0 ? 0 : 1);
    return new AttemptCommand.AssignAttempt(run.id(), task, number, anyWorker());
  }

  private Outcome outcome() {
    AttemptState[] ends = {
      AttemptState.SUCCEEDED,
      AttemptState.SUCCEEDED,
      AttemptState.FAILED,
      AttemptState.LOST,
      AttemptState.CANCELLED,
      AttemptState.TIMED_OUT
    };
    Outcome outcome = new Outcome(pick(ends), random.nextInt(257) - 1, random.nextInt(20), text());
    Outcome told = random.nextBoolean() ? outcome.silently() : outcome;
    return random.nextBoolean() ? told.with(Map.of("value", text())) : told;
  }

  private RunId anyRun() {
    if (state.runs().isEmpty() || random.nextInt(20) == 0) {
      return new RunId(1 + random.nextInt(1_000));
    }
    List<Long> ids = List.copyOf(state.runs().keySet());
    return new RunId(ids.get(random.nextInt(ids.size())));
  }

  private AttemptKey anyKey() {
    List<AttemptKey> keys = new ArrayList<>();
    for (WorkerSlots worker : state.workers()) {
      for (TaskRef ref : worker.held()) {
        Run run = state.run(ref);
        keys.add(run.key(ref.task(), run.liveAttempt(ref.task())));
      }
    }
    if (keys.isEmpty()) {
      return new AttemptKey(anyRun(), "t0", 1, 1 + random.nextInt(10));
    }
    AttemptKey key = keys.get(random.nextInt(keys.size()));
    return random.nextInt(10) > 0
        ? key
        : new AttemptKey(key.run(), key.task(), key.number(), key.fence() + 1);
  }

  private WorkerId anyWorker() {
    return new WorkerId("w" + random.nextInt(3));
  }

  private StopCause anyCause() {
    return pick(new StopCause[] {StopCause.CANCEL, StopCause.NOT_FETCHED, StopCause.AT_ONCE});
  }

  private String text() {
    return pick(TEXTS);
  }

  private <T> T pick(T[] values) {
    return values[random.nextInt(values.length)];
  }
}
