package dev.signalbox.sim;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.replica.Replica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients that submit, resubmit, cancel, fetch and read runs, relying only on responses.
 */
final class Clients {
  private static final long PAUSE_MS = 60;
  private static final int PAGE = 50;

  private final World world;
  private final Checker checker;
  private final Specs specs;
  private final Supplier<? extends Served> node;
  private final List<RunId> known = new ArrayList<>();
  private final List<Submission> withIds = new ArrayList<>();
  private final Map<String, RunId> byRequest = new HashMap<>();
  private final Map<RunId, Run> read = new HashMap<>();
  private final LargestSpecs largest;

  /** Whether some runs get a fetch timeout, which cancels them if no client fetches them. */
  private final boolean fetching;

  /** Whether a repeatedly failing run is yet to be submitted. Some seeds have one. */
  private boolean unlucky;

  /** The repeatedly failing run. It is never cancelled, so that its record grows large. */
  private @Nullable RunId spared;

  private int requests;
  private int writes;
  private boolean gone;

  Clients(World world, Checker checker, Supplier<? extends Served> node) {
    this(world, checker, node, true);
    unlucky = world.chance(0.15);
  }

  /**
   * Clients for a cluster. They use no fetch timeouts, because they switch servers and the leader
   * would learn of their fetches too late.
   */
  static Clients ofCluster(World world, Checker checker, Supplier<? extends Served> node) {
    return new Clients(world, checker, node, false);
  }

  private Clients(World world, Checker checker, Supplier<? extends Served> node, boolean fetching) {
    this.fetching = fetching;
    this.world = world;
    this.checker = checker;
    this.node = node;
    specs = new Specs(world);
    largest = new LargestSpecs(world);
  }

  void begin() {
    world.after(
        1 + world.below((int) PAUSE_MS),
        () -> {
          if (!gone) {
            act();
            begin();
          }
        });
  }

  /** Stops new requests. Ongoing fetch loops continue. */
  void leave() {
    gone = true;
  }

  private void act() {
    Served server = node.get();
    if (world.chance(0.3)) {
      read(server, true);
      return;
    }
    if (!server.ready()) {
      return;
    }
    switch (world.below(10)) {
      case 0, 1, 2, 3 -> submit();
      case 4 -> again();
      case 5 -> conflict();
      case 6 -> cancel();
      case 7 -> setVariable();
      default -> read(server, false);
    }
  }

  /**
   * Sets a cluster variable to a value never used before, so that the checker can detect a write
   * that is applied twice.
   */
  private void setVariable() {
    String value = Integer.toString(writes++);
    var _ =
        node.get()
            .node()
            .commands()
            .propose(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "v", value, ""));
  }

  // ---- submissions ---------------------------------------------------------------------------

  private void submit() {
    long fetchTimeoutMs = fetching && world.chance(0.3) ? 500 + world.below(3_000) : 0;
    boolean fetched = world.chance(0.5);
    String requestId = world.chance(0.5) ? "q" + requests++ : "";
    Submission submission;
    if (unlucky) {
      unlucky = false;
      submission = Specs.unlucky(requestId);
    } else if (world.chance(0.01)) {
      submission = largest.submission(requestId);
    } else {
      submission = specs.submission(requestId, fetchTimeoutMs, fetched);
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
    node.get()
        .node()
        .commands()
        .submit(submission)
        .whenComplete(
            (decision, failure) -> {
              if (decision != null) {
                answered(submission, decision, fetched);
              } else {
                world.trace("submission failed");
              }
            });
  }

  private void answered(Submission submission, Decision decision, boolean fetched) {
    switch (decision) {
      case Decision.Accepted accepted -> {
        RunId id = Objects.requireNonNull(accepted.run()).id();
        world.trace("acknowledged", id);
        checker.acknowledged(id, submission);
        known.add(id);
        if (submission.spec().name().equals(Specs.UNLUCKY)) {
          spared = id;
        }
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
              rejected.reason() == Reason.REQUEST_CONFLICT, "I2", "refused: ", rejected);
    }
  }

  /** Checks that a request id always maps to the same run. */
  private void same(Submission submission, RunId id) {
    if (!submission.requestId().isEmpty()) {
      RunId before = byRequest.putIfAbsent(submission.requestId(), id);
      Violation.unless(
          before == null || before.equals(id),
          "I2",
          submission.requestId(),
          " gave ",
          before,
          " and ",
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
    node.get()
        .node()
        .commands()
        .submit(other)
        .thenAccept(
            decision ->
                Violation.unless(
                    decision instanceof Decision.Rejected(Reason reason, String detail)
                        && reason == Reason.REQUEST_CONFLICT
                        && detail.equals(first.requestId()),
                    "I2",
                    "another body under ",
                    first.requestId(),
                    " gives ",
                    decision));
  }

  private void cancel() {
    if (!known.isEmpty() && world.chance(0.5)) {
      RunId id = world.pick(known);
      if (!id.equals(spared)) {
        if (world.chance(0.3)) {
          String task = "t" + world.below(4);
          world.trace("mark", id, task);
          TaskState state = world.chance(0.5) ? TaskState.SKIPPED : TaskState.SUCCEEDED;
          var _ =
              node.get()
                  .node()
                  .commands()
                  .propose(new RunCommand.MarkTask(id, task, state, "by hand"));
          return;
        }
        world.trace("cancel", id);
        var _ = node.get().node().commands().cancel(id, StopCause.CANCEL, "a client says so");
      }
    }
  }

  // ---- fetching and reading ------------------------------------------------------------------

  private void fetch(RunId id, long everyMs) {
    world.after(
        everyMs,
        () -> {
          if (node.get().ready()) {
            checker.fetched(id);
            node.get().node().fetched(id);
          }
          Served server = node.get();
          if (!server.ready()
              || server.node().history().find(id).filter(run -> run.state().terminal()).isEmpty()) {
            fetch(id, everyMs);
          }
        });
  }

  /** A read must include all that was acknowledged or read before it began. */
  private void read(Served server, boolean withPage) {
    if (known.isEmpty()) {
      return;
    }
    RunId id = world.pick(known);
    Map<RunId, Run> before = new HashMap<>(read);
    server.read(
        () -> {
          Optional<Run> run = server.node().history().find(id);
          Violation.unless(run.isPresent(), "I1", id, " was acknowledged and cannot be found");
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
          i == 0 || page.get(i - 1).compareTo(id) > 0, "I11", "a page out of order at ", id);
      if (world.chance(0.1)) {
        Optional<Run> run = now.history().find(id);
        Violation.unless(run.isPresent(), "I11", id, " was listed and cannot be found");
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
    checker.outputs().check(server.output(), run);
  }
}
