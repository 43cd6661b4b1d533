package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.sql.lineage.JobTables;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The real state machine in simulated time, whose attempts a test carries out one at a time. */
final class SimulatedCluster {
  interface Tasks {
    Outcome run(Run run, int task) throws Exception;
  }

  private static final WorkerId WORKER = new WorkerId("n1");

  final State state = new State();

  /** Those of the runs that have ended. */
  final List<String> warnings = new ArrayList<>();

  int repairsAtOnce = 1;
  private final Tasks tasks;
  private final Random random;
  private final List<Effect.StartAttempt> started = new ArrayList<>();
  private long nowMs;
  private long index;

  SimulatedCluster(Instant start, Random random, Tasks tasks) {
    this.tasks = tasks;
    this.random = random;
    nowMs = start.toEpochMilli();
    apply(new QueueCommand.ConfigureQueue("default", 100));
    apply(
        new QueueCommand.RegisterWorker(
            WORKER, 100, List.of(Labels.SERVER), new Capacity(Resources.of(Map.of()))));
  }

  void apply(Command command) {
    Decision decision = state.apply(++index, nowMs, command);
    assertThat(decision).as("%s", command).isNotInstanceOf(Decision.Rejected.class);
    if (decision instanceof Decision.Accepted accepted) {
      accepted.effects().stream()
          .filter(Effect.StartAttempt.class::isInstance)
          .map(Effect.StartAttempt.class::cast)
          .forEach(started::add);
      accepted.ended().forEach(run -> warnings.addAll(RunMetadata.of(run).carryover().warnings()));
    }
  }

  void register(String text) {
    JobFile.Result read =
        JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", ""));
    assertThat(read).isInstanceOf(JobFile.Result.Good.class);
    var file = (JobFile.Result.Good) read;
    JobSpec job = JobTables.addTo(file.spec());
    var definition =
        new JobDefinition(job, 0, file.schedule(), file.alerts(), text, "", "", file.metadata());
    int version =
        state.jobs().get(job.name()).map(each -> each.versions().getLast().number()).orElse(0);
    apply(
        new RegistryCommand.ChangeJobs(
            List.of(new JobChange(job.name(), version, definition)), "test"));
  }

  void run(String job, Map<String, String> params) throws Exception {
    apply(
        new RunCommand.SubmitRun(
            Submission.of(state.jobs().get(job).orElseThrow().spec())
                .withParams(params)
                .withOrigin(Origin.ofVersion(1))));
    settle();
  }

  void repair(String... jobs) throws Exception {
    repair(new RepairPlan.Scope(List.of(jobs), 0, Long.MAX_VALUE, "", Set.of()));
  }

  void repair(LocalDate day, String job) throws Exception {
    Tick tick = DataWindow.ofDay(day, 0).tick();
    repair(new RepairPlan.Scope(List.of(job), tick.fromMs(), tick.toMs() - 1, "", Set.of()));
  }

  void repairFrom(LocalDate day, String job) throws Exception {
    long fromMs = DataWindow.ofDay(day, 0).tick().fromMs();
    repair(new RepairPlan.Scope(List.of(job), fromMs, Long.MAX_VALUE, "", Set.of()));
  }

  private void repair(RepairPlan.Scope scope) throws Exception {
    new RepairPlan(state, scope, ScheduleTimes::past)
        .orders(
            job -> new BackfillOrder("", job, "", repairsAtOnce, true, List.of(), "test", Map.of()))
        .forEach(order -> apply(new ScheduleCommand.BeginBackfill(order)));
    settle();
  }

  Instant now() {
    return Instant.ofEpochMilli(nowMs);
  }

  /** Unless the cluster is {@code up}, it does nothing meanwhile. */
  void passUntil(Instant time, boolean up) throws Exception {
    while (up && state.nextDueMs().orElse(Long.MAX_VALUE) <= time.toEpochMilli()) {
      nowMs = Math.max(nowMs, state.nextDueMs().orElseThrow());
      settle();
    }
    nowMs = Math.max(nowMs, time.toEpochMilli());
  }

  /** Carries out all work that is due, in a random order. */
  void settle() throws Exception {
    for (lead(); !started.isEmpty(); lead()) {
      Effect.StartAttempt next = started.remove(random.nextInt(started.size()));
      Run run = state.run(next.key().run()).orElse(null);
      // The state ends a wait for a dataset by itself.
      if (run == null || run.taskSpec(next.task()).action() instanceof Action.DatasetWait) {
        continue;
      }
      nowMs += 10;
      apply(new AttemptCommand.ReportEnded(next.key(), tasks.run(run, next.task()), 0, 0));
    }
  }

  private void lead() {
    for (Plan plan : state.plans().needsTicks(100)) {
      var found = new ScheduleTimes(plan.schedule()).next(plan, nowMs, 8);
      apply(
          new ScheduleCommand.PlanTicks(
              plan.job(), plan.knownMs(), found.ticks(), found.untilMs()));
    }
    for (OffTimes known : state.datasets().incompleteOffTimes().toList()) {
      RegisteredJob job = state.jobs().get(known.name()).orElseThrow();
      apply(
          new ChangeDatasets(
              new ScheduleTimes(job.schedule()).offTimes(known, job.latest().number())));
    }
    apply(new ClusterCommand.PassTime());
    AssignmentPlanner.assignAll(state, new AttemptCommand.FillSlots(List.of(WORKER)), this::apply);
  }
}
