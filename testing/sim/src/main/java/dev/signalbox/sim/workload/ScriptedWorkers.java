package dev.signalbox.sim.workload;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Usage;
import dev.signalbox.sim.check.RunLog;
import dev.signalbox.sim.job.Programs;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.world.Trait;

/**
 * Plays the workers of the bare state machine. A program ends at a random time, as its script says.
 */
public final class ScriptedWorkers extends Workload {
  private static final int STEP_MS = 100;

  private final Machine machine;

  public ScriptedWorkers(Machine machine) {
    super(machine, 2 * STEP_MS);
    this.machine = machine;
  }

  @Override
  protected void act() {
    machine.pass(STEP_MS);
    machine.stallSometimes();
    for (RunLog.Live live : checker.history().live()) {
      StopCause stop = live.attempt().stop();
      if (stop.requested()) {
        var state = stop == StopCause.TIMEOUT ? AttemptState.TIMED_OUT : AttemptState.CANCELLED;
        end(live, new Outcome(state, -1, 15, ""));
      } else if (live.spec().action() instanceof Action.Script(String script)
          && !script.endsWith("hang")
          && world.chance(0.33)) {
        end(
            live,
            outcome(script.lines().toList().getLast())
                .with(Programs.outputs(machine.resolved(live))));
      } else if (live.attempt().state() == AttemptState.ASSIGNED && live.spec().attemptMs() > 0) {
        machine.send(new AttemptCommand.ReportStarted(live.key(), state().clockMs()));
      }
    }
  }

  @Override
  protected void windDown() {
    act();
  }

  private Outcome outcome(String step) {
    if (step.startsWith("exit ")) {
      return Outcome.exited(Integer.parseInt(step.substring("exit ".length())));
    }
    return step.equals("lost")
        ? Outcome.lost(step)
        : Outcome.failed(step)
            .withUsage(
                new Usage(
                    1, 1, scenario.has(Trait.RESOURCES) && state().level().has(Feature.RESOURCES)));
  }

  private void end(RunLog.Live live, Outcome outcome) {
    machine.send(
        Programs.withAnnouncement(new AttemptCommand.ReportEnded(live.key(), outcome, 0, 0)));
    machine.assign();
  }
}
