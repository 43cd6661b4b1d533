package dev.signalbox.core.state;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.backup.ArchiveOwner;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.setting.SettingsChanged;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the last known state of a lost cluster into the first state of a new one. This happens
 * outside the log: the result becomes the new log's first snapshot.
 */
public final class Recovery {
  /**
   * How many run ids the new cluster skips. The lost cluster may have started runs after its last
   * known state. Their ids must not be reused, because users remember them, and containers and pods
   * are named after them.
   */
  public static final long SKIPPED_IDS = 1_000_000;

  /**
   * How many log indexes the new cluster skips. Clients' run tokens and workers may carry later
   * indexes of the lost log, and a server would block until its own log reached such an index.
   */
  private static final long SKIPPED_ENTRIES = 1_000_000_000;

  /** The last log entry and the highest run id that the history has. */
  public record Recorded(long index, long run) {}

  private Recovery() {}

  /**
   * Marks all live attempts as lost, and returns the runs that end because of that. The lost
   * cluster's nodes lose their identities, and its objects in the archive become read-only.
   */
  public static List<Run> restart(State state, Recorded recorded) {
    state.evolve(
        new SettingsChanged(List.copyOf(state.auth().all(NodeIdentity.KIND).toList()), List.of()));
    state
        .settings()
        .get(ArchiveOwner.KIND, ArchiveOwner.OWN)
        .ifPresent(
            own ->
                state.evolve(
                    new SettingsChanged(List.of(own), List.of(new ArchiveOwner(own.id(), true)))));
    return restart(state, recorded, List.of());
  }

  /** Cancels live runs without clean-up, and restarts with the same identities and archive. */
  public static List<Run> restartWithoutLiveRuns(State state, Recorded recorded) {
    String why = "cancelled by accept-replay: it may have run before";
    return restart(
        state,
        recorded,
        state.runs().values().stream()
            .<Command>map(run -> new RunCommand.CancelRun(run.id(), StopCause.AT_ONCE, why))
            .toList());
  }

  private static List<Run> restart(State state, Recorded recorded, List<Command> first) {
    List<Command> commands = new ArrayList<>(first);
    state
        .workers()
        .forEach(worker -> commands.add(new AttemptCommand.LoseWorker(worker.id(), 0.5, true)));
    commands.add(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    long index = Math.max(state.index(), recorded.index()) + SKIPPED_ENTRIES;
    List<Run> ended = new ArrayList<>();
    for (Command command : commands) {
      if (state.apply(index, state.timeMs(), command) instanceof Decision.Accepted accepted) {
        ended.addAll(accepted.ended());
      }
    }
    state.readyQueues().configure(WorkerPolicy.NONE);
    long nextRun = Math.max(state.nextRun(), recorded.run() + 1);
    state.counters(index, state.timeMs(), nextRun + SKIPPED_IDS, state.nextFence() + SKIPPED_IDS);
    return ended;
  }
}
