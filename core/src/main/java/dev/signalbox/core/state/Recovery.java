package dev.signalbox.core.state;

import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.WorkerId;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the last known state of a lost cluster into the first state of a new one. This happens
 * outside the log: the result becomes the new log's first snapshot.
 */
public final class Recovery {
  /**
   * The lost cluster may have gone on. Its later run ids must not be used again, because people
   * remember them, and containers and pods are named after them.
   */
  public static final long SKIPPED_IDS = 1_000_000;

  private Recovery() {}

  /** Marks all live attempts as lost, and returns the runs that end because of that. */
  public static List<Run> restart(State state) {
    long index = state.index() + 1;
    List<Run> ended = new ArrayList<>();
    for (WorkerId worker : state.workers().stream().map(WorkerSlots::id).toList()) {
      if (state.apply(index, state.timeMs(), new Command.LoseWorker(worker, 0.5, true))
          instanceof Decision.Accepted accepted) {
        ended.addAll(accepted.ended());
      }
    }
    state.lines().configure(WorkerPolicy.NONE);
    state.counters(
        index, state.timeMs(), state.nextRun() + SKIPPED_IDS, state.nextFence() + SKIPPED_IDS);
    return ended;
  }
}
