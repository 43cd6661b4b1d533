package dev.signalbox.server.replica;

import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.state.LevelHistory;
import dev.signalbox.core.state.State;
import dev.signalbox.server.leader.Proposer;
import dev.signalbox.server.search.RunFilter;
import dev.signalbox.server.search.RunSearch;
import dev.signalbox.server.search.RunTally;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * What the API needs from the node. Safe from any thread. Stages may complete on a thread of the
 * node: what depends on them must not block. A stage fails with {@link StateUnavailable} only.
 */
public interface ReplicatedState {
  /** The log takes no longer command. */
  int COMMAND_BYTES_MAX = Proposer.ENTRY_BYTES_MAX - Command.Forwarded.OVERHEAD_BYTES;

  /** Completes once the submission is durable and applied. */
  CompletionStage<Decision> submit(Submission submission);

  /** Submits all in one go; the stages are in the order of the submissions. */
  List<CompletionStage<Decision>> submitAll(List<Submission> submissions);

  /** Asks a live run to stop. */
  CompletionStage<Decision> cancel(RunId run, StopCause cause, String message);

  /** Proposes a client's command other than a submission or a cancellation. */
  CompletionStage<Decision> propose(Command command);

  /**
   * Reads any part of the state between two log entries. The view runs with the state's lock held,
   * so it must be quick, must not block, and must return a value or a copy.
   */
  <T> T read(Function<State, T> view);

  /**
   * The state without its lock. Use only the methods that any thread may call, or {@link #read}.
   */
  State state();

  default JobRegistry jobs() {
    return state().jobs();
  }

  default Backfills backfills() {
    return state().backfills();
  }

  default SharedValues values() {
    return state().values();
  }

  default Alerts alerts() {
    return state().alerts();
  }

  default LevelHistory levels() {
    return state().levels();
  }

  /** A run from memory, without a lock or a wait; empty if it is not live. */
  Optional<Run> live(RunId run);

  /** A live run, else one from history, which may read a disk. */
  Optional<Run> find(RunId run);

  /**
   * Live runs and history together, newest id first; may read a disk. Only ids, since a page of
   * whole runs with large programs would not fit into memory.
   */
  List<RunId> list(RunQuery query);

  /** Whether this server's history has all runs that retention has left. */
  boolean knowsAll();

  /** Filters the runs that this server has; see {@link #knowsAll}. */
  RunSearch search();

  /**
   * Adds the matching runs to the tally; may read a disk or ask another server.
   *
   * @return false if runs may be missing
   */
  default boolean count(RunFilter filter, RunTally into) {
    boolean complete = knowsAll();
    search().count(filter, into);
    return complete;
  }

  /** The last log entry that is applied here. */
  long index();

  ReadBarrier barrier();

  /**
   * Where readers wait. The node calls {@link Wakeups#wake} after a change of a run is visible in
   * {@link #live} or {@link #find}, and after a live attempt's output has grown.
   */
  Wakeups wakeups();

  /** The latest changes of the state. Each is added after it is visible to readers. */
  ChangeLog changes();

  /** Gives a live attempt a part of its input. Completes when there is room; maybe never. */
  CompletionStage<InputTaken> input(AttemptKey attempt, InputPart part);

  /** Somebody fetches this run: its lease is renewed. Soft state, cheap. */
  void fetched(RunId run);

  /** What the server tells about itself. */
  ServerFacts facts();

  ClusterAdmin admin();

  /** Why submissions are refused just now, as {@code SB-…: message}; empty if they are accepted. */
  Optional<String> refusal();
}
