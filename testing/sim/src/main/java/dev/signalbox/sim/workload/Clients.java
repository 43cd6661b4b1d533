package dev.signalbox.sim.workload;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.check.RunInvariants;
import dev.signalbox.sim.job.JobCatalog;
import dev.signalbox.sim.job.JobGenerator;
import dev.signalbox.sim.job.LargestSpecs;
import dev.signalbox.sim.system.Served;
import dev.signalbox.sim.system.SingleServer;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import dev.signalbox.sim.world.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Simulated clients that submit, resubmit, cancel, fetch and read runs, relying only on responses.
 */
public final class Clients extends Workload {
  private static final int PAGE = 50;

  private final Map<String, List<JobSpec>> generated = new HashMap<>();
  private final List<RunId> known = new ArrayList<>();
  private final List<Submission> withIds = new ArrayList<>();
  private final Map<String, RunId> byRequest = new HashMap<>();
  private final Map<RunId, Run> read = new HashMap<>();
  private final LargestSpecs largest;

  /**
   * Whether some runs get a fetch timeout. The leader of a cluster would learn of fetches too late.
   */
  private final boolean fetching;

  /** Whether a repeatedly failing run is yet to be submitted. Some seeds have one. */
  private boolean unlucky;

  /** The id after those of the runs that were submitted while faults occurred. */
  private long firstLateRun;

  private int requests;
  private int writes;

  public Clients(Target target) {
    super(target, 80);
    fetching = target instanceof SingleServer;
    unlucky = fetching && world.chance(0.15);
    largest = new LargestSpecs(world);
  }

  @Override
  public void begin() {
    super.begin();
    // Reads also go to servers that accept no writes.
    if (target.server().isPresent()) {
      world.every(() -> world.below(200), () -> read(true));
    }
  }

  @Override
  protected void act() {
    switch (world.below(9)) {
      case 0 -> again();
      case 1 -> conflict();
      case 2 -> setVariable();
      case 3, 4 -> read(false);
      default -> submit();
    }
    firstLateRun = state().nextRun();
  }

  /**
   * With resources on the bare state machine, runs keep arriving until the earlier ones have ended:
   * none may starve.
   */
  @Override
  protected void windDown() {
    if (target.server().isEmpty()
        && scenario.has(Trait.RESOURCES)
        && !state().runs().headMap(firstLateRun).isEmpty()) {
      submit();
    }
  }

  @Override
  public boolean busy() {
    return checker.busy();
  }

  /**
   * Sets a cluster variable to a value never used before, so that the checker can detect a write
   * that is applied twice.
   */
  private void setVariable() {
    String value = Integer.toString(writes++);
    target.send(
        new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, Checker.WRITTEN_ONCE, value, ""));
  }

  // ---- submissions ---------------------------------------------------------------------------

  private void submit() {
    String namespace = world.pick(Scenario.NAMESPACES);
    int backlog = (scenario.has(Trait.FLOW) || target.server().isEmpty()) ? 6 : 12;
    if (state().readyQueues().quotas().usage(namespace).runs() >= backlog
        || !state().hasQueue(Scenario.SMALL_QUEUE)) {
      return;
    }
    long fetchTimeoutMs = fetching && world.chance(0.3) ? 500 + world.below(3_000) : 0;
    boolean fetched = world.chance(0.5);
    String requestId = world.chance(0.5) ? "q" + requests++ : "";
    Submission submission;
    if (unlucky) {
      unlucky = false;
      submission = LargestSpecs.unlucky(requestId);
    } else if (target.server().isPresent() && world.chance(0.01)) {
      submission = largest.submission(requestId);
    } else {
      JobSpec job = job(FullName.in(namespace, "job"), fetchTimeoutMs > 0 && !fetched);
      int priority = world.faultsOn() ? world.below(11) - 5 : -Bounds.PRIORITY_MAX;
      submission = new Submission(job, Map.of(), priority, fetchTimeoutMs, Cause.MANUAL, requestId);
    }
    if (!SubmissionCheck.check(submission).isEmpty()) {
      return; // The API would reject this invalid submission too.
    }
    if (!requestId.isEmpty()) {
      withIds.add(submission);
    }
    submit(submission, submission.fetchTimeoutMs() > 0 && fetched);
  }

  private void submit(Submission submission, boolean fetched) {
    propose(
        new RunCommand.SubmitRun(submission), decision -> answered(submission, decision, fetched));
  }

  /**
   * The quiet phase repeats jobs, to save parsing time. These have no priorities and start no other
   * jobs, which would outrank a backfill.
   */
  private JobSpec job(String name, boolean abandoned) {
    List<JobSpec> earlier = generated.computeIfAbsent(name, _ -> new ArrayList<>());
    if (!world.faultsOn() && !earlier.isEmpty()) {
      return world.pick(earlier).with(TaskOption.PRIORITY, 0);
    }
    int tasks = world.chance(scenario.has(Trait.FLOW) ? 0.2 : 0.6) ? 1 : 2 + world.below(4);
    var generator = new JobGenerator(scenario, state().level(), JobGenerator.Role.SCRIPTED, name);
    List<String> callees = world.faultsOn() ? JobCatalog.CALLEES : List.of();
    JobSpec job = generator.adHoc(abandoned).tasks(tasks, callees).definition().spec();
    if (job.tasks().stream().noneMatch(task -> task.action() instanceof Action.JobCall)) {
      earlier.add(job);
    }
    return job;
  }

  private void answered(Submission submission, Decision decision, boolean fetched) {
    switch (decision) {
      case Decision.Accepted accepted -> {
        RunId id = Objects.requireNonNull(accepted.run()).id();
        world.trace("acknowledged", id);
        checker.acknowledged(id, submission);
        known.add(id);
        same(submission, id);
        if (fetched) {
          checker.fetchedRegularly(id);
          fetch(id, submission.fetchTimeoutMs() / 3);
        }
      }
      case Decision.Existing(RunId id) -> {
        world.trace("existing", id);
        checker.acknowledged(id, submission);
        same(submission, id);
      }
      case Decision.Rejected rejected ->
          Violation.unless(
              rejected.reason() == Reason.REQUEST_CONFLICT
                  || (scenario.has(Trait.QUOTAS)
                      && rejected.detail().contains("room in the quota")),
              "I2: refused: %s",
              rejected);
    }
  }

  /** Checks that a request id always maps to the same run. */
  private void same(Submission submission, RunId id) {
    if (!submission.requestId().isEmpty()) {
      RunId before = byRequest.putIfAbsent(submission.requestId(), id);
      Violation.unless(
          before == null || before.equals(id),
          "I2: %s gave %s and %s",
          submission.requestId(),
          before,
          id);
    }
  }

  private void again() {
    if (!withIds.isEmpty()) {
      submit(world.pick(withIds), false);
    }
  }

  /** The same request id with another body must be rejected, once the first was acknowledged. */
  private void conflict() {
    if (withIds.isEmpty()) {
      return;
    }
    Submission first = world.pick(withIds);
    if (!byRequest.containsKey(first.requestId())) {
      return;
    }
    Submission other = first.withPriority(first.priority() + 1);
    propose(
        new RunCommand.SubmitRun(other),
        decision ->
            Violation.unless(
                decision instanceof Decision.Rejected(Reason reason, String detail)
                    && reason == Reason.REQUEST_CONFLICT
                    && detail.equals(first.requestId()),
                "I2: another body under %s gives %s",
                first.requestId(),
                decision));
  }

  // ---- fetching and reading ------------------------------------------------------------------

  private void fetch(RunId id, long everyMs) {
    world.after(
        everyMs,
        () -> {
          Served server = target.server().orElseThrow();
          if (server.ready()) {
            checker.fetched(id);
            server.node().fetched(id);
          }
          if (!server.ready()
              || server.node().history().find(id).filter(run -> run.state().terminal()).isEmpty()) {
            fetch(id, everyMs);
          }
        });
  }

  /** A read must include all that was acknowledged or read before it began. */
  private void read(boolean withPage) {
    Served server = target.server().orElse(null);
    if (server == null || known.isEmpty() || !world.faultsOn()) {
      return;
    }
    RunId id = world.chance(0.5) ? known.getLast() : world.pick(known);
    Map<RunId, Run> before = new HashMap<>(read);
    server.read(
        () -> {
          Optional<Run> run = server.node().history().find(id);
          Violation.unless(run.isPresent(), "I1: %s was acknowledged and cannot be found", id);
          check(server, run.orElseThrow(), before);
          if (withPage) {
            readPage(server, before);
          }
        });
  }

  private void readPage(Served server, Map<RunId, Run> before) {
    Replica now = server.node();
    List<RunId> page = now.history().ids(Long.MAX_VALUE, PAGE);
    for (int i = 0; i < page.size(); i++) {
      RunId id = page.get(i);
      Violation.unless(
          i == 0 || page.get(i - 1).compareTo(id) > 0, "I11: a page out of order at %s", id);
      if (world.chance(0.1)) {
        Optional<Run> run = now.history().find(id);
        Violation.unless(run.isPresent(), "I11: %s was listed and cannot be found", id);
        check(server, run.orElseThrow(), before);
      }
    }
  }

  private void check(Served server, Run run, Map<RunId, Run> before) {
    Run earlier = before.get(run.id());
    if (earlier != null) {
      RunInvariants.grown(earlier, run);
    }
    read.put(run.id(), run);
    server.checkOutput(run);
  }
}
