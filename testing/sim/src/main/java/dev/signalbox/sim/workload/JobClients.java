package dev.signalbox.sim.workload;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.sim.job.JobCatalog;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.world.Trait;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Registers, changes, deletes, pauses, runs and backfills the jobs of the {@link JobCatalog}. */
public final class JobClients extends Workload {
  private final JobCatalog catalog;

  public JobClients(Target target) {
    super(target, 250);
    catalog = new JobCatalog(scenario, world);
  }

  @Override
  protected void act() {
    List<String> missing =
        catalog.names().stream().filter(name -> state().jobs().get(name).isEmpty()).toList();
    if (!missing.isEmpty()) {
      change(missing.stream());
      return;
    }
    RegisteredJob job = state().jobs().get(world.pick(catalog.names())).orElseThrow();
    RegisteredJob callee = state().jobs().get(world.pick(JobCatalog.CALLEES)).orElseThrow();
    switch (world.below(scenario.has(Trait.SCHEDULES) ? 10 : 8)) {
      case 0 -> change(Stream.of(job.name()));
      case 1 -> change(Stream.of(job.name(), callee.name()).distinct());
      case 2, 3, 4 ->
          target.send(new RegistryCommand.PauseJob(job.name(), !job.paused() && world.chance(0.6)));
      case 5, 8 -> target.send(run(callee, Map.of()));
      case 9 -> backfill(callee.name());
      default -> {}
    }
  }

  /** Leaves no job scheduled, and nothing paused. */
  @Override
  protected void windDown() {
    change(state().jobs().all().stream().filter(JobClients::isScheduled).map(RegisteredJob::name));
    state().jobs().all().stream()
        .filter(RegisteredJob::paused)
        .forEach(job -> target.send(new RegistryCommand.PauseJob(job.name(), false)));
    state().backfills().live().stream()
        .filter(backfill -> backfill.phase() == Backfill.Phase.PAUSED)
        .forEach(backfill -> control(backfill, Backfill.Action.RESUME));
  }

  @Override
  public boolean busy() {
    return state().jobs().all().stream().anyMatch(job -> job.paused() || isScheduled(job));
  }

  private static boolean isScheduled(RegisteredJob job) {
    return JobCatalog.CALLEES.contains(job.name()) && !job.schedule().isNone();
  }

  static Command run(RegisteredJob job, Map<String, String> params) {
    return new RunCommand.SubmitRun(
        Submission.of(job.spec())
            .withParams(params)
            .withOrigin(Origin.ofVersion(job.latest().number())));
  }

  private void change(Stream<String> names) {
    List<JobChange> changes = names.map(this::changeOf).toList();
    if (!changes.isEmpty()) {
      target.send(new RegistryCommand.ChangeJobs(changes, "user"));
    }
  }

  /** Some changes delete the job, or expect a wrong version. */
  private JobChange changeOf(String name) {
    int version = state().jobs().get(name).map(job -> job.latest().number()).orElse(0);
    return new JobChange(
        name,
        (version > 0 && world.fault(0.1)) ? version + 1 : version,
        (version > 0 && world.fault(0.2)) ? null : catalog.generate(name, state()));
  }

  /** Starts a backfill, or changes the state of a live one. */
  private void backfill(String job) {
    List<Backfill> live = state().backfills().live();
    if (!live.isEmpty() && world.chance(0.5)) {
      control(world.pick(live), world.pick(List.of(Backfill.Action.values())));
      return;
    }
    long first = world.below(10);
    List<Tick> ticks =
        LongStream.rangeClosed(first, first + world.below(4))
            .mapToObj(second -> new Tick(second * 1_000, second * 1_000, 0))
            .toList();
    var order =
        new BackfillOrder(
            "backfill " + world.happened(), job, "", 1 + world.below(3), world.chance(0.5), ticks);
    target.send(new ScheduleCommand.BeginBackfill(order));
  }

  private void control(Backfill backfill, Backfill.Action action) {
    target.send(new ScheduleCommand.ControlBackfill(backfill.number(), action));
  }
}
