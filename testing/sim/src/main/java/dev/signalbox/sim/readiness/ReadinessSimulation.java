package dev.signalbox.sim.readiness;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetWaits;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.TriggerReasons;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.RetryFamily;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.BackfillRange;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.sim.machine.Cluster;
import dev.signalbox.sim.machine.Mismatch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulates two weeks of a random job graph, with a DST change and a holiday. Tasks fail, and a
 * user cancels, retries, rewrites data and backfills. At the end all failures are retried.
 */
public final class ReadinessSimulation {
  private static final long HOUR_MS = 3_600_000;
  private static final long START_MS = Instant.parse("2027-03-22T00:00:00Z").toEpochMilli();
  private static final int STEPS = 80;

  private final Random random;
  private final Cluster cluster;
  private final Consumer<String> trace;
  private final Map<String, GeneratedJob> jobs = new TreeMap<>();
  private final Set<String> cases = new TreeSet<>();
  private final Map<RunId, Span> spans = new TreeMap<>();
  private final Observer observer;

  /** Creates a simulation. {@code level} selects which release's rules the state machine uses. */
  public ReadinessSimulation(long seed, FeatureLevel level, Consumer<String> trace) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.cluster = new Cluster(level);
    this.trace = trace;
    this.observer = new Observer(cluster, jobs, cases);
  }

  /** Runs the simulation, and returns the scenarios covered. Throws {@link Mismatch} on a bug. */
  public Set<String> run() {
    cluster.pass(START_MS - cluster.state().clockMs());
    for (GeneratedJob job : GeneratedJob.graph(random)) {
      trace.accept(job.text());
      cluster.register(job.text());
      jobs.put(job.name(), job);
      observer.model.add(job, registered(job.name()).schedule());
    }
    for (int step = 0; step < STEPS; step++) {
      cluster.setTime(cluster.state().clockMs() + random.nextInt(8) * HOUR_MS);
      settle();
      for (int i = random.nextInt(12); i > 0; i--) {
        endAnAttempt(0.08);
      }
      intervene();
      settle();
      checkNothingIsOverlooked();
    }
    repairAll();
    return cases;
  }

  private RegisteredJob registered(String job) {
    return cluster.state().jobs().get(job).orElseThrow();
  }

  private boolean apply(Command command) {
    if (!(cluster.apply(command) instanceof Decision.Accepted accepted)) {
      return false;
    }
    for (Event event : accepted.events()) {
      if (event instanceof Event.OfRun(RunEvent ofRun)) {
        if (ofRun instanceof RunEvent.RunSubmitted(Run run)) {
          trace.accept(
              run.id()
                  + " "
                  + run.spec().name()
                  + " "
                  + run.submission().cause()
                  + " "
                  + Span.of(run.submission().params()));
        } else if (ofRun instanceof RunEvent.TaskEnded end) {
          trace.accept("  " + end.run() + " task " + end.task() + " " + end.state());
        }
        observer.happened(ofRun);
      }
    }
    return !accepted.events().isEmpty();
  }

  /** Applies the commands that a leader issues periodically, until the state stops changing. */
  private void settle() {
    boolean changed = true;
    while (changed) {
      State state = cluster.state();
      changed = apply(new ClusterCommand.PassTime());
      for (Plan plan : state.plans().needsTicks(jobs.size())) {
        var found = new ScheduleTimes(plan.schedule()).next(plan, state.clockMs(), 50);
        changed |=
            apply(
                new ScheduleCommand.PlanTicks(
                    plan.job(), plan.knownMs(), found.ticks(), found.untilMs()));
      }
      for (OffTimes known : state.datasets().incompleteOffTimes().toList()) {
        RegisteredJob job = registered(known.name());
        changed |=
            apply(
                new ChangeDatasets(
                    new ScheduleTimes(job.schedule()).offTimes(known, job.latest().number())));
      }
      changed |= apply(new AttemptCommand.FillSlots(List.of(Cluster.WORKER)));
    }
  }

  private boolean endAnAttempt(double failureRate) {
    List<AttemptKey> live = new ArrayList<>();
    for (Run run : cluster.state().runs().values()) {
      for (int task = 0; task < run.tasks().size(); task++) {
        if (run.task(task).live().isPresent()
            && run.taskSpec(task).action() instanceof Action.Script) {
          live.add(run.key(task, run.liveAttempt(task)));
        }
      }
    }
    if (live.isEmpty()) {
      return false;
    }
    AttemptKey key = pick(live);
    Outcome outcome =
        cluster.run(key.run()).stop().requested()
            ? new Outcome(AttemptState.CANCELLED, -1, 15, "")
            : Outcome.exited(random.nextDouble() < failureRate ? 1 : 0);
    apply(new AttemptCommand.ReportEnded(key, outcome, 0, 0));
    settle();
    return true;
  }

  private void intervene() {
    GeneratedJob job = pick(List.copyOf(jobs.values()));
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> openFailures().stream().limit(2).forEach(this::retry);
      case 3, 4, 5 -> correct(job);
      case 6 -> backfill(job);
      case 7 ->
          cluster.state().runs().values().stream()
              .filter(run -> run.spec().name().equals(job.name()) && !job.outputs().isEmpty())
              .findFirst()
              .ifPresent(
                  run -> apply(new RunCommand.CancelRun(run.id(), StopCause.CANCEL, "test")));
      case 8 -> cluster.restart();
      default -> {}
    }
  }

  /** The job's last finished run for each time window, unless another run is live or pending. */
  private List<Run> lastRuns(String job) {
    Map<List<Long>, Run> byDate = new LinkedHashMap<>();
    Stream.concat(cluster.history().stream(), cluster.state().runs().values().stream())
        .filter(run -> run.spec().name().equals(job))
        .sorted(
            Comparator.comparingLong(
                    (Run run) -> run.state().terminal() ? run.endedMs() : Long.MAX_VALUE)
                .thenComparing(Run::id))
        .forEach(
            run ->
                byDate.put(
                    spans.computeIfAbsent(run.id(), _ -> Span.of(run.submission().params())).key(),
                    run));
    boolean backfills =
        cluster.state().backfills().live().stream()
            .anyMatch(each -> each.job().equals(job) && !each.notStarted().isEmpty());
    return backfills && Objects.requireNonNull(jobs.get(job)).kind() == GeneratedJob.Kind.PRODUCER
        ? List.of()
        : byDate.values().stream().filter(run -> run.state().terminal()).toList();
  }

  private List<Run> openFailures() {
    List<Run> failed =
        new ArrayList<>(
            jobs.keySet().stream()
                .flatMap(job -> lastRuns(job).stream())
                .filter(run -> run.state() != RunState.SUCCEEDED)
                .toList());
    Collections.shuffle(failed, random);
    return failed;
  }

  /**
   * A manual retry does not wait for inputs, so a consumer is retried only if they are complete.
   */
  private void retry(Run failed) {
    try {
      observer.model.checkRead(
          "",
          Objects.requireNonNull(jobs.get(failed.spec().name())).inputs(),
          Span.of(failed.submission().params()));
    } catch (Mismatch notYet) {
      return;
    }
    Submission old = failed.submission();
    Submission next =
        RunMetadata.repeating(
            failed,
            new Submission(
                old.spec(), old.values(), 0, 0, Cause.RETRY, "", new Origin(1, failed.id())),
            cluster.state().rules());
    RetryPlanner.Selection selection =
        random.nextBoolean() ? RetryPlanner.Selection.UNFINISHED : RetryPlanner.Selection.ALL;
    PlannedRetry planned =
        PlannedRetry.of(
            next,
            new RetryFamily(List.of(failed), List.of()),
            selection,
            cluster.context(),
            cluster.state().taskStates());
    cases.add("retry");
    apply(new RunCommand.SubmitRun(planned.submission()));
  }

  private void correct(GeneratedJob job) {
    List<Run> earlier = job.kind() == GeneratedJob.Kind.PRODUCER ? lastRuns(job.name()) : List.of();
    if (!earlier.isEmpty()) {
      Submission old =
          pick(earlier.subList(Math.max(0, earlier.size() - 4), earlier.size())).submission();
      apply(
          new RunCommand.SubmitRun(
              Submission.of(old.spec()).withValues(old.values()).withOrigin(Origin.ofVersion(1))));
    }
  }

  /** Backfills a producer for scheduled times that already ran, or a consumer for any past time. */
  private void backfill(GeneratedJob job) {
    State state = cluster.state();
    RegisteredJob own = registered(job.name());
    long fromMs =
        Math.max(START_MS + 48 * HOUR_MS, state.clockMs() - random.nextInt(200) * HOUR_MS);
    List<Tick> ticks = new ArrayList<>();
    if (job.kind() == GeneratedJob.Kind.TRIGGERED) {
      ticks.addAll(
          TriggerWindows.between(
              state.datasets(), own, new BackfillRange(fromMs, state.clockMs()), List.of()));
    } else {
      ticks.addAll(new ScheduleTimes(own.schedule()).between(fromMs, state.clockMs(), 3));
    }
    if (!job.outputs().isEmpty()) {
      List<Span> done =
          lastRuns(job.name()).stream().map(run -> Span.of(run.submission().params())).toList();
      ticks.removeIf(tick -> !done.contains(Span.of(tick.params())));
    }
    if (!ticks.isEmpty() && job.kind() != GeneratedJob.Kind.WAITING) {
      var order =
          new BackfillOrder(
              "",
              job.name(),
              "",
              1 + random.nextInt(2),
              true,
              ticks.subList(0, Math.min(3, ticks.size())));
      boolean plain = job.kind() == GeneratedJob.Kind.PRODUCER && random.nextInt(3) == 0;
      trace.accept("backfill " + job.name() + (plain ? "" : " --downstream"));
      apply(new ScheduleCommand.BeginBackfill(plain ? order : order.withTriggers()));
    }
  }

  /** Checks that no job or task is still waiting although its inputs are ready. */
  private void checkNothingIsOverlooked() {
    State state = cluster.state();
    if (!state.level().has(Feature.READINESS)) {
      return;
    }
    for (String job : jobs.keySet()) {
      List<String> reasons = new TriggerReasons(state, registered(job), _ -> true).all();
      boolean held =
          state
              .plans()
              .get(job)
              .filter(
                  plan ->
                      plan.waits()
                          && state.waitOf(plan, _ -> true, false).isEmpty()
                          && !state.plans().isLastRunLive(plan))
              .isPresent();
      if (held || reasons.stream().anyMatch(reason -> reason.endsWith("the run that made them"))) {
        throw new Mismatch("overlooked", job + " is ready, and has not started: " + reasons);
      }
      reasons.stream()
          .filter(reason -> reason.contains("has failed"))
          .findAny()
          .ifPresent(_ -> cases.add("behind a failure"));
    }
    for (Run run : state.runs().values()) {
      if (DatasetWaits.awaited(run, 0).isPresent()
          && DatasetWaits.describe(state, run, 0, _ -> true).isEmpty()) {
        throw new Mismatch("overlooked", run.id() + " still waits for a dataset that is ready");
      }
    }
  }

  private void repairAll() {
    long runs = 0;
    while (runs < cluster.state().nextRun()) {
      while (endAnAttempt(0)) {
        checkNothingIsOverlooked();
      }
      runs = cluster.state().nextRun();
      openFailures().stream()
          .filter(
              run ->
                  cluster.state().runs().values().stream()
                      .noneMatch(live -> live.submission().cause() == Cause.RETRY))
          .forEach(this::retry);
      settle();
    }
    if (!openFailures().isEmpty()) {
      throw new Mismatch(
          "stuck", "the inputs of " + openFailures().getFirst().id() + " never became whole");
    }
    for (GeneratedJob job : jobs.values()) {
      if (job.kind() == GeneratedJob.Kind.TRIGGERED) {
        observer.checkAllRead(job);
      }
      Stream<Tick> scheduled =
          cluster.state().plans().get(job.name()).filter(Plan::waits).stream()
              .map(plan -> plan.ticks().getFirst());
      Stream<Tick> backfilled =
          cluster.state().backfills().live().stream()
              .filter(each -> each.job().equals(job.name()))
              .flatMap(each -> each.next().stream());
      Stream<Map<String, String>> live =
          cluster.state().runs().values().stream()
              .filter(run -> run.spec().name().equals(job.name()))
              .map(run -> run.submission().params());
      Stream.concat(Stream.concat(scheduled, backfilled).map(Tick::params), live)
          .map(Span::of)
          .filter(
              span -> job.inputs().stream().allMatch(input -> observer.model.covers(input, span)))
          .findAny()
          .ifPresent(
              span -> {
                throw new Mismatch("stuck", job.name() + " still waits for " + span);
              });
    }
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
