package dev.signalbox.server.raft.replica;

import dev.signalbox.core.queue.Shortages;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.state.State;

/** Adds to a live run the reason why it cannot start. Uses only thread-safe reads. */
final class WaitingRuns {
  private WaitingRuns() {}

  static Run explained(Run run, State state) {
    if (state.held(run)) {
      String job = run.spec().name();
      return waiting(run, "job \"" + job + "\" is paused: `signalbox job resume " + job + "`");
    }
    String queue = run.spec().queue();
    if (run.stop().requested()) {
      return run;
    }
    if (run.state() == RunState.QUEUED && !state.hasQueue(queue)) {
      return waiting(
          run,
          "queue \""
              + queue
              + "\" no longer exists: run `signalbox queue set "
              + queue
              + " --concurrency N`, or cancel the run");
    }
    var shortages = new Shortages(state.readyQueues());
    return shortages
        .overQuota(run)
        .or(
            () ->
                shortages
                    .noWorker(run)
                    .map(why -> why + ", but none is available; see signalbox workers"))
        .map(why -> waiting(run, why))
        .orElse(run);
  }

  private static Run waiting(Run run, String why) {
    return run.waiting(run.isLate() ? run.message() + "; " + why : why);
  }
}
