package dev.signalbox.sim;

import dev.signalbox.sim.Simulation.Settings;
import java.util.Locale;

/** Builds the command that reproduces a failed simulation. */
final class Repeat {
  private Repeat() {}

  /** Returns a command such as {@code SEED=7 COMMIT=abc ./dev sim --seed 7}. */
  static String line(Settings settings, String commit) {
    String steps = settings.steps() == Settings.STEPS_DEFAULT ? "" : " --steps " + settings.steps();
    String bug = settings.bug() == Bug.NONE ? "" : " --bug " + settings.bug().word();
    String cluster = settings.cluster() && !settings.bug().ofCluster() ? " --cluster" : "";
    return "SEED="
        + settings.seed()
        + " COMMIT="
        + commit
        + " ./dev sim --seed "
        + settings.seed()
        + steps
        + bug
        + cluster
        + (settings.workload() == settings.bug().workload()
            ? ""
            : " --" + settings.workload().name().toLowerCase(Locale.ROOT));
  }
}
