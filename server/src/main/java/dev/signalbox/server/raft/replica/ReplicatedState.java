package dev.signalbox.server.raft.replica;

import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.machine.LevelHistory;
import dev.signalbox.core.machine.StateLock;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.state.State;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads this server's copy of the replicated state. Thread-safe. */
public interface ReplicatedState extends StateLock {
  /**
   * Reads any part of the state between two log entries. The view holds the state's lock, which
   * delays every write. It may look one thing up, take one bounded page, or capture immutable parts
   * such as {@code FrozenFacts}. Longer work belongs outside it, in the {@code ReadPool}.
   */
  <T> T read(Function<State, T> view);

  @Override
  default <T> T hold(Supplier<T> lookup) {
    return read(_ -> lookup.get());
  }

  /** The state without its lock. Use only its thread-safe methods, or {@link #read}. */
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

  /** Returns a queued or running run from memory. Never blocks. */
  Optional<Run> live(RunId run);

  /** The last log entry that is applied here. */
  long index();

  ReadBarrier barrier();

  /** Wakes readers after a change of a run is visible, and after an attempt's output has grown. */
  Wakeups wakeups();

  /** The latest changes of the state. Each is added after it is visible to readers. */
  ChangeLog changes();

  /** Records a client's poll, so the run is not cancelled as abandoned. Cheap; not replicated. */
  void fetched(RunId run);
}
