package dev.signalbox.sim.recovery;

import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.OnTimeout;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.value.Values;
import dev.signalbox.sim.machine.Cluster;
import dev.signalbox.sim.machine.Mismatch;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/** Plays the worker and the approver until a run has ended, and injects faults. */
final class Execution {
  private static final int STEPS_MAX = 2_000;
  private static final List<StopCause> STOPS =
      List.of(StopCause.CANCEL, StopCause.TIMEOUT, StopCause.AT_ONCE);

  final Cluster cluster;
  final OutsideWorld world = new OutsideWorld();

  /** The ids of tasks that may append duplicate rows, because a user chose to rerun them. */
  final Set<String> repeatable = new TreeSet<>();

  /** The outputs that tasks reuse instead of running, by task id ({@link OutsideWorld#cell}). */
  final Map<String, Values> given = new TreeMap<>();

  private final Random random;
  private final Consumer<String> trace;

  Execution(Cluster cluster, Random random, Consumer<String> trace) {
    this.cluster = cluster;
    this.random = random;
    this.trace = trace;
  }

  /**
   * Returns the finished run.
   *
   * @param faultRate the chance of a fault for each attempt
   * @param beforeAttempt observes each attempt
   */
  Run finish(RunId id, double faultRate, ObjIntConsumer<Run> beforeAttempt) {
    for (int step = 0; step < STEPS_MAX; step++) {
      cluster.apply(new AttemptCommand.FillSlots(List.of(Cluster.WORKER)));
      Run run = cluster.run(id);
      int[] live =
          IntStream.range(0, run.tasks().size())
              .filter(task -> run.task(task).live().isPresent())
              .toArray();
      if (run.state().terminal()) {
        trace.accept(id + " " + run.state() + " " + run.message());
        return run;
      } else if (live.length == 0) {
        cluster.pass(60_000);
      } else if (random.nextDouble() < faultRate / 5) {
        disturb(run, live, beforeAttempt);
      } else {
        int task = live[random.nextInt(live.length)];
        beforeAttempt.accept(run, task);
        attempt(run, task, random.nextDouble() < faultRate && mayFail(run, task));
      }
    }
    throw new Mismatch("hang", id + " does not end");
  }

  private void disturb(Run run, int[] live, ObjIntConsumer<Run> beforeAttempt) {
    int choice = random.nextInt(STOPS.size() + 2);
    if (choice < STOPS.size()) {
      trace.accept("stop " + STOPS.get(choice));
      cluster.apply(new RunCommand.CancelRun(run.id(), STOPS.get(choice), "stopped"));
    } else if (choice == STOPS.size() || !IntStream.of(live).allMatch(task -> mayFail(run, task))) {
      cluster.restart();
    } else {
      trace.accept("worker lost");
      IntStream.of(live).forEach(task -> beforeAttempt.accept(run, task));
      cluster.apply(new AttemptCommand.LoseWorker(Cluster.WORKER, 0, false));
      cluster.apply(new QueueCommand.RegisterWorker(Cluster.WORKER, 100));
    }
  }

  /**
   * Whether a fault may be injected into the task. Optional tasks, and tasks inside them, are
   * exempt because the run counts as complete even if they fail.
   */
  private static boolean mayFail(Run run, int task) {
    for (int at = task; at >= 0; at = run.spec().indexOf(run.taskSpec(at).parent())) {
      int loop = run.spec().indexOf(run.taskSpec(at).fanOut().of());
      if (run.taskSpec(at).get(TaskOption.OPTIONAL)
          || (loop >= 0 && run.taskSpec(loop).get(TaskOption.OPTIONAL))) {
        return false;
      }
    }
    return true;
  }

  private void attempt(Run run, int task, boolean fails) {
    TaskSpec spec = resolved(run, task);
    boolean stopped = run.liveAttempt(task).stop().requested();
    if (spec.action() instanceof Action.Approval approval && !stopped) {
      boolean approved =
          given.containsKey(OutsideWorld.cell(run, task)) || world.answer(approval.question());
      trace.accept("  " + spec.name() + " approved=" + approved);
      cluster.require(new AnswerApproval(run.id(), spec.name(), approved, Map.of(), "user", ""));
      return;
    }
    Outcome outcome;
    if (!stopped && !fails) {
      outcome = perform(run, task, spec);
    } else {
      // Sometimes fail the task after its side effect. "create" tasks are exempt: they would leave
      // a resource whose id was never reported, which no teardown task could release.
      boolean afterEffect =
          random.nextBoolean()
              && spec.env().containsKey("OP")
              && !"create".equals(spec.env().get("OP"));
      Values written = afterEffect ? perform(run, task, spec).values() : Values.NONE;
      outcome =
          stopped ? new Outcome(AttemptState.CANCELLED, -1, 0, "") : fault(spec).with(written);
      outcome = outcome.withNote(afterEffect ? "after its effect" : "injected");
    }
    trace.accept(
        "  "
            + spec.name()
            + " "
            + outcome.state()
            + " "
            + outcome.message()
            + " "
            + outcome.values());
    cluster.require(
        new AttemptCommand.ReportEnded(run.key(task, run.liveAttempt(task)), outcome, 0, 0));
  }

  private Outcome fault(TaskSpec spec) {
    if (spec.timeoutMs() > 0
        && spec.get(TaskOption.ON_TIMEOUT) == OnTimeout.FAIL
        && random.nextBoolean()) {
      return new Outcome(AttemptState.TIMED_OUT, -1, 0, "");
    }
    return random.nextBoolean() ? Outcome.exited(1) : Outcome.lost("lost");
  }

  private Outcome perform(Run run, int task, TaskSpec spec) {
    String cell = OutsideWorld.cell(run, task);
    Values outputs = given.get(cell);
    if (outputs != null && outputs.has("v")) {
      world.cells.put(cell, outputs.text("v").orElseThrow());
      return Outcome.exited(0).with(outputs);
    }
    if (spec.action() instanceof Action.Probe probe) {
      return outputs == null && probe.file().equals("/p0")
          ? new Outcome(AttemptState.TIMED_OUT, -1, 0, "")
          : Outcome.exited(0);
    }
    return world.perform(run, task, spec.env(), repeatable.contains(cell));
  }

  private TaskSpec resolved(Run run, int task) {
    try {
      return cluster.context().resolver(run, task).task(run.taskSpec(task));
    } catch (ExpressionException e) {
      throw new Mismatch("input", run.taskSpec(task).name() + ": " + e.getMessage());
    }
  }
}
