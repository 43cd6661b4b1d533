package dev.signalbox.sim.rebuild;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.RetryFamily;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillDecisions;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Does what the users of a platform do. Requests that are rejected have no effect. */
record Operator(Machine machine, Platform platform, Random random) {
  private State state() {
    return machine.state();
  }

  private void note(String action, Object subject) {
    World world = machine.checker().scenario().world();
    world.note(action);
    world.trace("USER", action, subject);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Unless {@code rewrites}, no data changes after it has been written. */
  void act(boolean rewrites) {
    Node node = pick(platform.nodes);
    RegisteredJob job = platform.job(node);
    int day = Math.max(0, platform.hour() / 24 - 1 - random.nextInt(5));
    switch (random.nextInt(rewrites ? 20 : 6)) {
      case 0, 1, 2 -> retry(rewrites && random.nextInt(3) == 0, rewrites);
      case 3 -> pause(job);
      case 4 -> machine.checker().history().restore();
      case 5 -> cancel();
      case 6, 7, 8 -> run(node, day);
      case 9, 10 -> backfill(node, day);
      case 11 -> {
        note(node.hasSchedule() ? "new schedule" : "new version", job.name());
        platform.apply(node, false);
      }
      case 12 -> {
        note("rename", job.name());
        platform.apply(node, !isBusy(job));
      }
      case 13 -> {
        note("release", job.name());
        machine.send(
            new ChangeDatasets(new DatasetRequest.Release(job.name(), null, random.nextBoolean())));
      }
      case 14 -> repair(List.of(job.name()), 0);
      case 15 -> deleteDuringACorrection(node, day);
      case 16 -> correctByHand(node, day);
      default -> resumeAll();
    }
  }

  private void deleteDuringACorrection(Node node, int day) {
    RegisteredJob job = platform.job(node);
    if (node.hasSchedule()
        || isBusy(job)
        || !hasBegun(node)
        || !state().recordingRules().tracksFormerInputs()) {
      return;
    }
    note("delete", job.name());
    machine.require(
        new RegistryCommand.ChangeJobs(
            List.of(new JobChange(job.name(), job.latest().number(), null)), "test"));
    run(pick(platform.writersOf(node.inputs().getFirst())), day);
    platform.drain();
    platform.applyDeleted(node, job.name());
  }

  /** Loads a day of a source without its jobs, and reports that in one update without a key. */
  private void correctByHand(Node node, int day) {
    List<Node> writers = platform.writersOf(node.table());
    if (node.kind() != Node.Kind.WINDOW
        || writers.stream().anyMatch(each -> isBusy(platform.job(each)))) {
      return;
    }
    note("update by hand", node.table() + " " + day);
    platform.loadByHand(node.table(), day);
    var content = new Announcement(node.table(), new DataWindow(tick(day)), Map.of());
    machine.require(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "")));
  }

  private boolean isBusy(RegisteredJob job) {
    return state().runs().values().stream().anyMatch(run -> run.spec().name().equals(job.name()))
        || state().backfills().live().stream().anyMatch(each -> each.job().equals(job.name()));
  }

  private void pause(RegisteredJob job) {
    note("pause", job.name());
    machine.send(new RegistryCommand.PauseJob(job.name(), true));
  }

  void resumeAll() {
    for (Node node : platform.nodes) {
      RegisteredJob job = platform.job(node);
      if (job.paused()) {
        boolean skips = random.nextBoolean() && hasBegun(node);
        note(skips ? "skipped times" : "resume", job.name());
        machine.send(new RegistryCommand.PauseJob(job.name(), false, skips));
      }
    }
  }

  /** A job that skips its first day, or is deleted before it, begins later, which is no gap. */
  private boolean hasBegun(Node node) {
    return machine.checker().history().ended().stream()
            .filter(run -> platform.node(run).equals(node) && Platform.day(run) == 0)
            .map(run -> run.submission().params().getOrDefault("customer", ""))
            .distinct()
            .count()
        == (node.keys() == Node.Keys.RUNS ? Node.CUSTOMERS.size() : 1);
  }

  private void cancel() {
    if (!state().runs().isEmpty()) {
      RunId run = pick(List.copyOf(state().runs().values())).id();
      note("cancel", run);
      machine.send(new RunCommand.CancelRun(run, StopCause.CANCEL, "test"));
    }
  }

  private static Tick tick(int day) {
    return DataWindow.ofDay(Tables.FIRST_DAY.plusDays(day), 0).tick();
  }

  private void run(Node node, int day) {
    RegisteredJob job = platform.job(node);
    note("manual run", job.name());
    machine.send(
        new RunCommand.SubmitRun(
            Submission.of(job.spec())
                .withParams(job.keys().addTo(tick(day).params(), pick(node.customers())))
                .withOrigin(Origin.ofVersion(job.latest().number()))));
  }

  private void backfill(Node node, int day) {
    RegisteredJob job = platform.job(node);
    List<Tick> ticks = List.of(tick(Math.max(0, day - 1)), tick(day));
    ticks = ticks.subList(day == 0 ? 1 : 0, 2);
    String key = node.keys() == Node.Keys.RUNS ? pick(Node.CUSTOMERS) : "";
    BackfillOrder order =
        order(job.name()).with(ticks, Collections.nCopies(key.isEmpty() ? 0 : ticks.size(), key));
    note("backfill", job.name());
    machine.send(
        new ScheduleCommand.BeginBackfill(random.nextBoolean() ? order : order.withTriggers()));
  }

  private BackfillOrder order(String job) {
    return new BackfillOrder("", job, "", 1 + random.nextInt(2), true, List.of());
  }

  /** Retries a recent run. A watermark job is retried only if it has failed. */
  private void retry(boolean succeeded, boolean anyForm) {
    List<Run> runs =
        machine.checker().history().ended().stream()
            .filter(run -> (run.state() == RunState.SUCCEEDED) == succeeded)
            .filter(run -> !succeeded || platform.node(run).kind() != Node.Kind.CUMULATIVE)
            .filter(run -> anyForm || (isLast(run) && platform.node(run).isSource()))
            .toList();
    if (runs.isEmpty()) {
      return;
    }
    Run old = machine.run(pick(runs.subList(Math.max(0, runs.size() - 6), runs.size())).id());
    RetryPlanner.Selection selection =
        pick(
            List.of(
                    RetryPlanner.Selection.ALL,
                    RetryPlanner.Selection.UNFINISHED,
                    RetryPlanner.Selection.UNFINISHED,
                    new RetryPlanner.Selection(List.of("read"), true, List.of()),
                    new RetryPlanner.Selection(List.of("read"), false, List.of()),
                    new RetryPlanner.Selection(List.of("write"), false, List.of()))
                .subList(0, anyForm ? 6 : 1));
    RegisteredJob job = platform.job(platform.node(old));
    Origin origin = new Origin(job.latest().number(), old.id());
    Submission next =
        RunMetadata.repeating(
            old,
            new Submission(job.spec(), old.submission().values(), 0, 0, Cause.RETRY, "", origin),
            state().rules());
    PlannedRetry planned =
        PlannedRetry.of(next, family(old), selection, machine.context(), state().taskStates());
    if (planned.plan().problems().isEmpty() && !planned.plan().tasks().isEmpty()) {
      note("retry", old.id() + " " + selection);
      machine.send(new RunCommand.SubmitRun(planned.submission()));
    }
  }

  private boolean isLast(Run run) {
    return Stream.concat(
            machine.checker().history().ended().stream(), state().runs().values().stream())
        .noneMatch(other -> run.id().equals(other.submission().origin().retried()));
  }

  private RetryFamily family(Run last) {
    List<Run> chain = new ArrayList<>();
    for (RunId id = last.id(); id != null; id = machine.run(id).submission().origin().retried()) {
      chain.add(machine.run(id));
    }
    return new RetryFamily(chain, List.of());
  }

  /** Plans a repair as the server does, starts its backfills, and returns its runs. */
  Map<String, List<RepairPlan.Item>> repair(List<String> jobs, long fromMs) {
    var plan =
        new RepairPlan(
            state(),
            new RepairPlan.Scope(jobs, fromMs, Long.MAX_VALUE, "", Set.of()),
            ScheduleTimes::past);
    note("repair", plan.runs() + " " + plan.notes());
    List<BackfillOrder> orders = plan.orders(this::order);
    if (state().level().has(Feature.DATASET_FACTS)) {
      Optional<Decision.Rejected> rejection = BackfillDecisions.rejection(state(), orders);
      Violation.unless(rejection.isEmpty(), "repair: it is rejected: %s", rejection);
      orders.forEach(order -> machine.require(new ScheduleCommand.BeginBackfill(order)));
    }
    return plan.runs();
  }
}
