package dev.signalbox.cli.pipeline;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Outbox;
import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.query.TriggerReasons;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.submission.TaskEvent;
import dev.signalbox.core.taskstate.SetTaskState;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.jobfile.testing.JobTest;
import dev.signalbox.jobfile.testing.JobTest.End;
import dev.signalbox.jobfile.testing.Stubs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster around the real state machine. It performs the leader's duties in simulated
 * time, and ends attempts as their stubs specify.
 */
final class TestCluster {
  /** Has the id of the default database's server, where tasks on that database must run. */
  private static final WorkerId WORKER = new WorkerId("n1");

  private static final int PLENTY = 1_000_000;
  private static final int PLANS_MAX = 1_000;
  private static final int TICKS_AHEAD = 8;

  /** The scheduled end of an attempt. */
  private record Ending(long atMs, long order, AttemptKey key, Command report)
      implements Comparable<Ending> {
    @Override
    public int compareTo(Ending other) {
      int byTime = Long.compare(atMs, other.atMs);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final State state = new State();
  private final Stubs stubs;
  private List<Warning> warnings = List.of();
  private final List<JobTest.Case> unusedCases;
  private final PriorityQueue<Ending> endings = new PriorityQueue<>();

  /** Attempts that take simulated time and still need a start report, so they can time out. */
  private final List<AttemptKey> starting = new ArrayList<>();

  private final Map<String, ScheduleTimes> schedules = new HashMap<>();
  private final Coverage coverage;

  /**
   * The scheduled times that started a run, by job. The runs themselves are not stored, because a
   * simulated year can have half a million.
   */
  private final Map<String, List<String>> ticks = new HashMap<>();

  private final Map<String, Integer> runs = new HashMap<>();
  private final TestDatasets datasets;

  /** The test's dataset updates that are not due yet, by time. */
  private final NavigableMap<Long, List<DatasetRequest.Announce>> updates;

  private final boolean hasTriggers;

  /** The job whose first run is tested; empty in a test of all runs. */
  private String testedJob = "";

  private @Nullable RunId testedRun;
  private @Nullable Run lastEnded;
  private final List<String> tasks = new ArrayList<>();
  private final long startMs;
  private long nowMs;
  private long index;

  TestCluster(
      List<JobDefinition> jobs,
      JobTest test,
      Map<String, String> variables,
      Coverage coverage,
      TestDatasets datasets) {
    this.datasets = datasets;
    updates = datasets.given();
    hasTriggers = jobs.stream().anyMatch(job -> !job.schedule().datasets().trigger().isNone());
    this.coverage = coverage;
    stubs = new Stubs(test.given(), test.cases());
    unusedCases = new ArrayList<>(test.cases());
    startMs = test.job().isEmpty() ? Math.max(0, test.fromMs() - 1) : test.runStartMs();
    nowMs = startMs;

    for (JobDefinition job : jobs) {
      apply(new QueueCommand.ConfigureQueue(job.spec().queue(), PLENTY));

      JobTestServer.pools(job.spec())
          .forEach(pool -> apply(new QueueCommand.SetPool(pool, PoolUse.SLOTS_MAX)));
    }
    variables.forEach(
        (name, value) ->
            require(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, name, value, "test")));
    apply(
        new AlertCommand.ConfigureAlerts(
            jobs.stream()
                .flatMap(job -> job.alerts().to().stream())
                .distinct()
                .map(name -> new AlertChannel(name, List.of(), List.of(), false, 0))
                .toList()));
    apply(
        new QueueCommand.RegisterWorker(
            WORKER, PLENTY, labels(jobs), new Capacity(resources(jobs))));
    List<JobChange> changes =
        jobs.stream().map(job -> new JobChange(job.spec().name(), 0, job)).toList();
    jobs.stream()
        .flatMap(job -> ScheduleTimes.zoneRules(job.schedule()).stream())
        .distinct()
        .forEach(zone -> apply(new ScheduleCommand.SetTimeZone(zone)));
    require(new RegistryCommand.ChangeJobs(changes, "test"));
  }

  /** The labels of a worker that takes every task. */
  static List<String> labels(List<JobDefinition> jobs) {
    Stream<String> asked =
        jobs.stream()
            .flatMap(job -> job.spec().allTasks().stream())
            .flatMap(task -> Stream.of(Labels.asked(task).split(",", -1)))
            .filter(label -> !label.isEmpty());
    return Stream.concat(Stream.of(Labels.SERVER, Engines.DOCKER), asked).distinct().toList();
  }

  /** Enough of each resource for all tasks at once. */
  static Resources resources(List<JobDefinition> jobs) {
    Map<String, Long> amounts = new TreeMap<>();
    jobs.stream()
        .flatMap(job -> job.spec().allTasks().stream())
        .flatMap(task -> task.get(TaskOption.RESOURCES).amounts().keySet().stream())
        .forEach(name -> amounts.put(name, Long.MAX_VALUE / 2));
    return Resources.of(amounts);
  }

  private void require(Command command) {
    if (apply(command) instanceof Decision.Rejected rejected) {
      throw new IllegalArgumentException(rejected.detail());
    }
  }

  /** Submits a run, and simulates until it ends or can make no more progress. */
  Run run(Submission submission) {
    testedJob = submission.spec().name();
    require(new RunCommand.SubmitRun(submission));
    return finish();
  }

  /**
   * Simulates the first run that the test's dataset updates start. The job is paused while the
   * initial updates are recorded, so that they start a single run.
   */
  Run runByUpdates(String job) {
    testedJob = job;
    require(new RegistryCommand.PauseJob(job, true));
    announce();
    require(new RegistryCommand.PauseJob(job, false));
    return finish();
  }

  /** Simulates until the tested run ends, along with any runs that its datasets trigger. */
  private Run finish() {
    settle();
    while ((lastEnded == null || hasTriggers) && next() < Long.MAX_VALUE) {
      step(next());
    }
    if (testedRun == null) {
      List<String> reasons =
          new TriggerReasons(state, state.jobs().get(testedJob).orElseThrow(), _ -> true).all();
      throw new IllegalArgumentException(
          "the updates did not start "
              + testedJob
              + ", which "
              + (reasons.isEmpty() ? "has no datasets in \"on\"" : String.join("; ", reasons)));
    }
    return lastEnded != null ? lastEnded : state.run(testedRun).orElseThrow();
  }

  private void announce() {
    Map<Long, List<DatasetRequest.Announce>> due = updates.headMap(nowMs, true);
    due.values().stream().flatMap(List::stream).map(ChangeDatasets::new).forEach(this::require);
    due.clear();
  }

  void setState(StateKey key, Map<String, String> values) {
    require(new SetTaskState(key, values, "test"));
  }

  /** The values that each task keeps between runs, including initial ones, if it has any. */
  Map<String, Map<String, String>> taskState(Run run) {
    Map<String, Map<String, String>> all = new TreeMap<>();
    for (int task = 0; task < run.tasks().size(); task++) {
      Map<String, String> values = new TreeMap<>(run.taskSpec(task).get(TaskOption.STATE));
      if (!values.isEmpty() && !run.taskSpec(task).standsForOthers()) {
        StateKey key = StateKey.of(run, task);
        values.replaceAll(state.taskStates().values(key).texts()::getOrDefault);
        all.put(key.task(), values);
      }
    }
    return all;
  }

  int runs(String job) {
    return runs.getOrDefault(job, 0);
  }

  /** The results for a window or a key that no attempt has had. */
  List<JobTest.Case> unusedCases() {
    return unusedCases;
  }

  List<String> partDifferences() {
    return datasets.partDifferences(state);
  }

  /** Advances simulated time to {@code untilMs}, running the schedules. */
  void passUntil(long untilMs) {
    settle();
    for (long next = next(); next <= untilMs; next = next()) {
      step(next);
    }
  }

  /** The times for which a job's schedule has begun a run. */
  List<String> ticks(String job) {
    return ticks.getOrDefault(job, List.of());
  }

  /** Counts a channel's alerts by event. Returns empty if no job uses the channel. */
  Optional<Map<String, String>> alerts(String channel) {
    return state.alerts().outbox(channel).map(TestCluster::counts);
  }

  /** The simulation never delivers alerts, so all of them are still in the outbox. */
  private static Map<String, String> counts(Outbox box) {
    Map<String, String> counts = new TreeMap<>();
    for (AlertEvent event : AlertEvent.values()) {
      counts.put(
          event.word(), Integer.toString(box.owed().count(event) + box.gathering().count(event)));
    }
    return counts;
  }

  /** The tasks whose attempts began, in that order. */
  List<String> tasks() {
    return tasks;
  }

  // ---- simulated time ----

  private long next() {
    long end = endings.isEmpty() ? Long.MAX_VALUE : endings.peek().atMs();
    long update = updates.isEmpty() ? Long.MAX_VALUE : updates.firstKey();
    return Math.min(Math.min(end, update), state.nextDueMs().orElse(Long.MAX_VALUE));
  }

  private void step(long timeMs) {
    nowMs = Math.max(nowMs, timeMs);
    announce();
    while (!endings.isEmpty() && endings.peek().atMs() <= nowMs) {
      Ending ending = endings.remove();
      if (apply(ending.report()) instanceof Decision.Rejected rejected
          && ending.report() instanceof AnswerApproval answer
          && isTested(answer.run())) {
        throw new IllegalArgumentException(
            "\"given\" has no valid answer for task " + answer.task() + ": " + rejected.detail());
      }
    }
    settle();
  }

  /** Does a leader's work after a change: computes schedules, fires timers and assigns tasks. */
  private void settle() {
    List<Plan> withoutTicks = state.plans().needsTicks(PLANS_MAX);
    while (!withoutTicks.isEmpty()) {
      withoutTicks.forEach(this::findTicks);
      withoutTicks = state.plans().needsTicks(PLANS_MAX);
    }
    findOffTimes();
    if (state.nextDueMs().orElse(Long.MAX_VALUE) <= nowMs) {
      apply(new ClusterCommand.PassTime());
    }
    AssignmentPlanner.assignAll(state, new AttemptCommand.FillSlots(List.of(WORKER)), this::apply);
    starting.forEach(key -> apply(new AttemptCommand.ReportStarted(key, nowMs)));
    starting.clear();
  }

  private void findOffTimes() {
    while (state.datasets().incompleteOffTimes().findAny().isPresent()) {
      OffTimes known = state.datasets().incompleteOffTimes().findFirst().orElseThrow();
      RegisteredJob job = state.jobs().get(known.name()).orElseThrow();
      require(
          new ChangeDatasets(
              new ScheduleTimes(job.schedule()).offTimes(known, job.latest().number())));
    }
  }

  private void findTicks(Plan plan) {
    ScheduleTimes times =
        schedules.computeIfAbsent(plan.job(), any -> new ScheduleTimes(plan.schedule()));
    ScheduleTimes.Found found = times.next(plan, nowMs, TICKS_AHEAD);
    apply(
        new ScheduleCommand.PlanTicks(
            plan.job(), plan.knownMs(), sinceStart(found.ticks()), found.untilMs()));
  }

  /** The warnings of all runs that have ended. */
  List<Warning> warnings() {
    return warnings;
  }

  // ---- applying commands ----

  private Decision apply(Command command) {
    Decision decision = state.apply(++index, nowMs, command);
    if (decision instanceof Decision.Accepted accepted) {
      accepted.events().forEach(event -> happened(event, accepted.ended()));
      accepted.effects().forEach(this::carryOut);
      for (Run run : accepted.ended()) {
        lastEnded = isTested(run.id()) ? run : lastEnded;
        ObservedRun observed = ObservedRun.of(run, List.of());
        coverage.add(run.spec().name(), observed);
        observed.warnings().forEach(warning -> warnings = warning.addTo(warnings));
      }
    }
    return decision;
  }

  private void happened(Event event, List<Run> ended) {
    datasets.observe(event);
    if (event instanceof Event.OfRun(RunEvent.AttemptAssigned assigned)
        && isTested(assigned.run())) {
      state
          .run(assigned.run())
          .or(() -> ended.stream().filter(run -> run.id().equals(assigned.run())).findFirst())
          .ifPresent(run -> tasks.add(run.taskSpec(assigned.task()).name()));
    }
    if (event instanceof Event.OfRun(RunEvent.RunSubmitted(Run run))) {
      runs.merge(run.spec().name(), 1, Integer::sum);
      if (testedRun == null && run.spec().name().equals(testedJob)) {
        testedRun = run.id();
      }
      if (run.submission().cause() == Cause.SCHEDULE) {
        ticks
            .computeIfAbsent(run.spec().name(), any -> new ArrayList<>())
            .add(run.submission().params().getOrDefault("tick", ""));
      }
    }
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.StartAttempt start -> start(start.key(), start.task());
      case Effect.StopAttempt stop -> {
        endings.removeIf(ending -> ending.key().equals(stop.key()));
        end(
            stop.key(),
            new AttemptCommand.ReportEnded(
                stop.key(), new Outcome(stopped(stop), -1, 15, ""), 0, 0),
            0);
      }
      case Effect.ForgetAttempt forget -> endings.removeIf(e -> e.key().equals(forget.key()));
    }
  }

  private void start(AttemptKey key, int task) {
    Run run = state.run(key.run()).orElse(null);
    if (run == null) {
      // The task waited for a dataset that was ready, so assigning it has ended the run.
      return;
    }
    Stubs own = isTested(run.id()) ? stubs : Stubs.NONE;
    own.caseOf(run, task).ifPresent(unusedCases::remove);
    End end = own.end(run, task, key.number(), nowMs);
    if (end.afterMs() > 0) {
      starting.add(key);
    }
    if (end.equals(End.NEVER)) {
      return;
    }
    AttemptState result = end.outcome().state();
    Command report =
        run.taskSpec(task).isApproval() && result != AttemptState.LOST
            ? new AnswerApproval(
                run.id(), key.task(), result == AttemptState.SUCCEEDED, end.values(), "test", "")
            : new AttemptCommand.ReportEnded(key, end.outcome(), 0, 0)
                .sending(TaskEvent.in(end.values()));
    end(key, report, end.afterMs());
  }

  /** Whether the test covers the run. A single-run test excludes the runs that it triggers. */
  private boolean isTested(RunId run) {
    return testedJob.isEmpty() || run.equals(testedRun);
  }

  private static AttemptState stopped(Effect.StopAttempt stop) {
    return stop.cause() == StopCause.TIMEOUT ? AttemptState.TIMED_OUT : AttemptState.CANCELLED;
  }

  private void end(AttemptKey key, Command report, long afterMs) {
    endings.add(new Ending(nowMs + afterMs, index, key, report));
  }

  /** Drops the times up to the test's start, even for schedules that catch up on them. */
  private List<Tick> sinceStart(List<Tick> found) {
    return found.stream().filter(tick -> tick.timeMs() > startMs).toList();
  }
}
