package dev.signalbox.sim.recovery;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.OnTimeout;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.value.Values;
import dev.signalbox.sim.check.RunLog;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;

/** Plays the worker and the approver for one run at a time, and injects faults. */
final class Execution {

  private static final List<StopCause> STOPS =
      List.of(StopCause.CANCEL, StopCause.TIMEOUT, StopCause.AT_ONCE);

  final Machine machine;
  final OutsideWorld outside = new OutsideWorld();

  /** The ids of tasks that may append duplicate rows, because a user chose to rerun them. */
  final Set<String> repeatable = new TreeSet<>();

  /** The outputs that tasks reuse instead of running, by task id ({@link OutsideWorld#cell}). */
  final Map<String, Values> given = new TreeMap<>();

  final Map<String, String> variables = new TreeMap<>();
  private final World world;
  private final ObjIntConsumer<Run> beforeAttempt;

  Execution(Machine machine, ObjIntConsumer<Run> beforeAttempt) {
    this.machine = machine;
    this.beforeAttempt = beforeAttempt;
    world = machine.checker().scenario().world();
  }

  void set(String variable, String value) {
    variables.put(variable, value);
    machine.require(
        new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, variable, value, "test"));
  }

  RunId submit(Submission submission) {
    RunId id = new RunId(machine.state().nextRun());
    machine.require(new RunCommand.SubmitRun(submission));
    machine.assign();
    return id;
  }

  /** Ends one of the run's attempts, stops the run, or lets time pass. */
  void step(RunId id, double faultRate) {
    var live =
        machine.checker().history().live().stream()
            .filter(each -> each.run().id().equals(id))
            .toList();
    if (live.isEmpty()) {
      machine.pass(60_000);
    } else if (world.fault(faultRate / 8)) {
      machine.send(new RunCommand.CancelRun(id, world.pick(STOPS), "stopped"));
    } else {
      RunLog.Live next = world.pick(live);
      beforeAttempt.accept(next.run(), next.task());
      attempt(next.run(), next.task(), world.fault(faultRate) && mayFail(next.run(), next.task()));
    }
    machine.assign();
  }

  /** Returns whether these attempts may be lost with their worker, and if so observes them. */
  boolean lose(List<RunLog.Live> held) {
    boolean allowed = held.stream().allMatch(live -> mayFail(live.run(), live.task()));
    if (allowed) {
      held.forEach(live -> beforeAttempt.accept(live.run(), live.task()));
    }
    return allowed;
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
    TaskSpec spec = machine.resolved(new RunLog.Live(run, task));
    boolean stopped = run.liveAttempt(task).stop().requested();
    if (spec.action() instanceof Action.Approval approval && !stopped) {
      boolean approved =
          outside.answer(approval.question()) || given.containsKey(OutsideWorld.cell(run, task));
      machine.require(new AnswerApproval(run.id(), spec.name(), approved, Map.of(), "user", ""));
      return;
    }
    Outcome outcome;
    if (!stopped && !fails) {
      outcome = perform(run, task, spec);
    } else {
      // Sometimes fail the task after its side effect. "create" tasks are exempt: they would leave
      // a resource whose id was never reported, which no teardown task could release.
      boolean afterEffect =
          world.chance(0.5)
              && spec.env().containsKey("OP")
              && !"create".equals(spec.env().get("OP"));
      Values written = afterEffect ? perform(run, task, spec).values() : Values.NONE;
      outcome =
          stopped ? new Outcome(AttemptState.CANCELLED, -1, 0, "") : fault(spec).with(written);
      outcome = outcome.withNote(afterEffect ? "after its effect" : "injected");
    }
    machine.require(
        new AttemptCommand.ReportEnded(run.key(task, run.liveAttempt(task)), outcome, 0, 0));
  }

  private Outcome fault(TaskSpec spec) {
    if (spec.timeoutMs() > 0
        && spec.get(TaskOption.ON_TIMEOUT) == OnTimeout.FAIL
        && world.chance(0.5)) {
      return new Outcome(AttemptState.TIMED_OUT, -1, 0, "");
    }
    return world.chance(0.5) ? Outcome.exited(1) : Outcome.lost("lost");
  }

  private Outcome perform(Run run, int task, TaskSpec spec) {
    String cell = OutsideWorld.cell(run, task);
    Values outputs = given.get(cell);
    if (outputs != null && outputs.has("v")) {
      outside.cells.put(cell, outputs.text("v").orElseThrow());
      return Outcome.exited(0).with(outputs);
    }
    if (spec.action() instanceof Action.Probe probe) {
      return outputs == null && probe.file().equals("/p0")
          ? new Outcome(AttemptState.TIMED_OUT, -1, 0, "")
          : Outcome.exited(0);
    }
    return outside.perform(run, task, spec.env(), repeatable.contains(cell));
  }
}
