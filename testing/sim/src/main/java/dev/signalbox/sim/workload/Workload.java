package dev.signalbox.sim.workload;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.state.State;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.World;
import java.util.function.Consumer;

/**
 * A simulated user, who acts at random intervals. The workloads of a simulation share its target.
 */
public abstract class Workload {
  protected final Target target;
  protected final Checker checker;
  protected final Scenario scenario;
  protected final World world;
  private final int pauseMsMax;

  protected Workload(Target target, int pauseMsMax) {
    this.target = target;
    this.pauseMsMax = pauseMsMax;
    checker = target.checker();
    scenario = checker.scenario();
    world = scenario.world();
  }

  public void begin() {
    // Longer pauses during an outage leave more of the steps for work and faults.
    world.every(
        () -> 1 + world.below(target.ready() ? pauseMsMax : 1_000),
        () -> {
          // A server that lags behind a raise of the level would reject the new level's commands.
          FeatureLevel level =
              target.server().map(server -> server.node().level()).orElse(state().level());
          if (target.ready() && level == state().level() && !level.isBelow(scenario.level())) {
            if (world.faultsOn()) {
              act();
            } else {
              windDown();
            }
          }
        });
  }

  protected final State state() {
    return checker.history().state();
  }

  /**
   * Proposes a command. The response is handled as an event, because a future would swallow a
   * violation.
   */
  final void propose(Command command, Consumer<Decision> response) {
    var _ =
        target
            .propose(command)
            .whenComplete(
                (decision, _) -> {
                  if (decision == null) {
                    world.trace("request failed");
                  } else {
                    world.at(world.nanos(), () -> response.accept(decision));
                  }
                });
  }

  /** Takes one step while faults occur. */
  protected abstract void act();

  /** Takes one step of the quiet phase, towards the end of all work. */
  protected abstract void windDown();

  /** Whether the phase with faults must go on. */
  public boolean needsFaults() {
    return false;
  }

  /** Whether the quiet phase must go on. The simulation fails if that stays so. */
  public boolean busy() {
    return false;
  }
}
