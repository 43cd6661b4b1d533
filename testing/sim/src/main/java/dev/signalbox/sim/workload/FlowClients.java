package dev.signalbox.sim.workload;

import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.taskstate.SetTaskState;
import dev.signalbox.sim.check.RunLog;
import dev.signalbox.sim.job.LargestSpecs;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.world.Trait;
import java.util.List;
import java.util.Map;

/** Answers approvals, sets tasks' stored values, overrides task results and cancels runs. */
public final class FlowClients extends Workload {
  private int answers;

  public FlowClients(Target target) {
    super(target, target.checker().scenario().has(Trait.FLOW) ? 150 : 400);
  }

  @Override
  protected void act() {
    // The repeatedly failing run is left alone, so that its record grows large.
    List<Run> live =
        state().runs().values().stream()
            .filter(run -> !run.spec().name().equals(LargestSpecs.UNLUCKY))
            .toList();
    if (live.isEmpty()) {
      return;
    }
    Run run = world.pick(live);
    String task = world.pick(run.spec().tasks()).name();
    TaskState result = world.chance(0.3) ? TaskState.SKIPPED : TaskState.SUCCEEDED;
    Map<String, String> counter = Map.of("n", Integer.toString(world.below(1_000)));
    switch (world.below(scenario.has(Trait.FLOW) ? 18 : 5)) {
      case 0 -> target.send(new RunCommand.CancelRun(run.id(), StopCause.CANCEL, "cancelled"));
      case 1 -> changeNote(run);
      case 2, 5, 6, 7, 8, 9 ->
          target.send(new RunCommand.MarkTask(run.id(), task, result, "marked"));
      case 10, 11 ->
          target.send(new SetTaskState(new StateKey(run.spec().name(), task), counter, "user"));
      case 12, 13 -> answer(run, task);
      default -> answerOpen();
    }
  }

  @Override
  protected void windDown() {
    answerOpen();
  }

  private void changeNote(Run run) {
    var note =
        new RunNote(
            run.id(), run.spec().name(), run.createdMs(), "n" + world.below(2), "user", 0, "text");
    target.send(new ChangeNote(world.chance(0.3) ? note.deleted() : note));
  }

  private void answerOpen() {
    for (RunLog.Live live : checker.history().live()) {
      if (live.spec().isApproval() && world.chance(0.3)) {
        answer(live.run(), live.spec().name());
      }
    }
  }

  private void answer(Run run, String task) {
    // Leave the approvals of every fourth run unanswered until fault injection ends, to test that
    // pending approvals survive faults.
    if (world.faultsOn() && run.id().value() % 4 == 0) {
      return;
    }
    var answer =
        new AnswerApproval(run.id(), task, world.chance(0.7), Map.of(), "user" + answers++, "");
    propose(
        answer,
        decision -> {
          if (decision instanceof Decision.Accepted) {
            checker.acknowledged(answer);
          }
        });
  }
}
