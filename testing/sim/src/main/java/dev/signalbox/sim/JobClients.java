package dev.signalbox.sim;

import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.setting.ChangeSettings;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Simulated users who register, change, pause, run and schedule jobs, and set concurrency limits.
 * At the end, they leave no job paused or scheduled.
 */
final class JobClients {
  static final int JOBS = 3;
  private static final int PAUSE_MS = 400;

  private final World world;
  private final Supplier<SimServer> node;
  private final Specs specs;
  private int texts;
  private boolean gone;

  JobClients(World world, Supplier<SimServer> node) {
    this.world = world;
    this.node = node;
    specs = new Specs(world);
  }

  static String name(int job) {
    return job % 3 == 0 ? "team/kept" + job : "kept" + job;
  }

  void begin() {
    world.after(
        1 + world.below(PAUSE_MS),
        () -> {
          if (node.get().ready()) {
            act();
          }
          begin();
        });
  }

  void leave() {
    gone = true;
  }

  private void act() {
    List<RegisteredJob> registeredJobs = List.copyOf(node.get().node().jobs().all());
    if (gone) {
      if (registeredJobs.stream().anyMatch(job -> !job.schedule().isNone())) {
        // Delete all jobs in one command, because a job that others call cannot be deleted alone.
        List<JobChange> away =
            registeredJobs.stream()
                .map(job -> new JobChange(job.name(), job.latest().number(), null))
                .toList();
        ask(new RegistryCommand.ChangeJobs(away, "keeper"));
      }
      registeredJobs.stream()
          .filter(RegisteredJob::paused)
          .forEach(job -> ask(new RegistryCommand.PauseJob(job.name(), false)));
      node.get().node().backfills().live().stream()
          .filter(backfill -> backfill.phase() == Backfill.Phase.PAUSED)
          .forEach(backfill -> control(backfill, Backfill.Action.RESUME));
    } else if (registeredJobs.isEmpty() || world.chance(0.3)) {
      change();
    } else if (world.chance(0.4)) {
      ask(new RegistryCommand.PauseJob(world.pick(registeredJobs).name(), world.chance(0.5)));
    } else if (world.chance(0.1)) {
      ask(
          world.chance(0.5)
              ? new QueueCommand.SetQueue("small", 1 + world.below(4))
              : new QueueCommand.WeighNamespace("team", 1 + world.below(LimitRules.WEIGHT_MAX)));
    } else if (world.chance(0.05)) {
      changeIdentity();
    } else if (world.chance(0.2)) {
      backfill(world.pick(registeredJobs));
    } else {
      run(world.pick(registeredJobs));
    }
  }

  /** Admits or revokes a worker, from a state that may be out of date. */
  private void changeIdentity() {
    String id = "w" + world.below(JOBS);
    Optional<NodeIdentity> known = node.get().node().state().auth().get(NodeIdentity.KIND, id);
    NodeIdentity next =
        known.map(NodeIdentity::revoke).orElse(new NodeIdentity(id, false, "key", 0, false));
    ask(new ChangeSettings(known.isPresent() ? List.of(known.get()) : List.of(), List.of(next)));
  }

  /** Starts a backfill, or changes the state of a live one. */
  private void backfill(RegisteredJob job) {
    List<Backfill> live = node.get().node().backfills().live();
    if (!live.isEmpty() && world.chance(0.5)) {
      control(world.pick(live), world.pick(List.of(Backfill.Action.values())));
      return;
    }
    List<Tick> ticks = new ArrayList<>();
    int first = world.below(10);
    for (int i = 0; i <= world.below(5); i++) {
      ticks.add(new Tick((first + i) * 1_000L, (first + i) * 1_000L, 0));
    }
    boolean goesOn = world.chance(0.5);
    int atMost = 1 + world.below(3);
    String id = "backfill " + texts++;
    ask(
        new ScheduleCommand.BeginBackfill(
            new BackfillOrder(id, job.name(), "", atMost, goesOn, ticks)));
  }

  private void control(Backfill backfill, Backfill.Action action) {
    ask(new ScheduleCommand.ControlBackfill(backfill.number(), action));
  }

  /** Changes one or two jobs in one command, sometimes with a wrong expected version. */
  private void change() {
    List<JobChange> changes = new ArrayList<>();
    boolean late = world.chance(0.2);
    int first = world.below(JOBS);
    for (int i = 0; i <= world.below(2); i++) {
      String name = name((first + i) % JOBS);
      int version = node.get().node().jobs().get(name).map(job -> job.latest().number()).orElse(0);
      JobSpec spec = withRandomTriggerRules(specs.submission("", 0, false).spec());
      JobDefinition definition =
          new JobDefinition(
              spec.as(name, spec.queue(), spec.timeoutMs()).withLimits(limits()),
              0,
              schedule(),
              "text " + texts++,
              "");
      boolean away = version > 0 && world.chance(0.2);
      changes.add(new JobChange(name, late ? version + 1 : version, away ? null : definition));
    }
    ask(new RegistryCommand.ChangeJobs(changes, "keeper"));
  }

  private RunLimits limits() {
    return world.chance(0.5)
        ? RunLimits.NONE
        : new RunLimits("", 1 + world.below(3), world.pick(List.of(RunLimits.WhenFull.values())))
            .withTimes(world.below(2) * 500L, world.below(2) * 2_000L);
  }

  private Schedule schedule() {
    return world.chance(0.6)
        ? Schedule.NONE
        : new Schedule(
                List.of(),
                1_000,
                "UTC",
                0,
                Long.MAX_VALUE,
                world.pick(List.of(Schedule.CatchUp.values())),
                5_000,
                world.pick(List.of(Schedule.Overlap.values())))
            .about(Window.OF_TICKS, after());
  }

  /** Picks a random upstream job, or none. The server rejects a change that closes a cycle. */
  private After after() {
    return world.chance(0.6)
        ? After.NOTHING
        : new After(List.of(name(world.below(JOBS))), world.below(2) * 3_000L);
  }

  /**
   * Gives the job's tasks random trigger rules. It also adds task timeouts so that the run ends,
   * because only the task's own timeout can stop a task with the rule ALWAYS, or a task of a nested
   * job.
   */
  private JobSpec withRandomTriggerRules(JobSpec spec) {
    List<TaskSpec> tasks = new ArrayList<>();
    for (TaskSpec task : spec.tasks()) {
      // Pick from a subset of the trigger rules, because a larger choice would change the
      // simulation of every existing seed. FlowJobs covers all rules.
      TriggerRule rule =
          world.pick(List.copyOf(EnumSet.range(TriggerRule.ALL_SUCCEEDED, TriggerRule.ALWAYS)));
      if (task.action() instanceof Action.JobCall) {
        tasks.add(task);
        continue;
      }
      boolean bounded = !task.needs().isEmpty() || spec.timeoutMs() > 0;
      TaskSpec timed = bounded ? task.withTimeoutMs(Math.max(task.timeoutMs(), 500)) : task;
      tasks.add(task.needs().isEmpty() ? timed : timed.withWhen(rule));
    }
    return spec.withTasks(tasks);
  }

  private void ask(Command command) {
    node.get()
        .node()
        .commands()
        .propose(command)
        .whenComplete(
            (decision, failure) ->
                world.trace(
                    decision instanceof Decision.Accepted ? "jobs changed" : "jobs as before"));
  }

  private void run(RegisteredJob job) {
    Submission submission =
        Submission.of(job.spec()).withOrigin(Origin.ofVersion(job.latest().number()));
    if (SubmissionCheck.check(submission).isEmpty()) {
      var _ = node.get().node().commands().submit(submission);
    }
  }
}
