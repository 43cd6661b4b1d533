package dev.signalbox.server.replica;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.log.Applier;
import dev.signalbox.server.log.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Computes the state from a log without starting any work. */
public final class OfflineReplay implements Applier {
  private final FeatureLevel first;
  private final BiConsumer<Long, List<Run>> history;
  private State state;

  /**
   * @param history takes the index of each entry, with the runs that it ended
   */
  public OfflineReplay(FeatureLevel first, BiConsumer<Long, List<Run>> history) {
    this.first = first;
    this.history = history;
    this.state = new State(first);
  }

  public State state() {
    return state;
  }

  @Override
  public void restore(@Nullable Path snapshotDir, long index) throws IOException {
    state = StateFile.read(snapshotDir, index, first);
  }

  @Override
  public void apply(long index, byte[] bytes, @Nullable Object local) {
    Entry entry = Entry.decode(bytes);
    List<Run> ended = new ArrayList<>();
    for (Command command : entry.commands()) {
      if (state.apply(index, entry.timeMs(), command) instanceof Decision.Accepted accepted) {
        ended.addAll(accepted.ended());
      }
    }
    if (!ended.isEmpty()) {
      history.accept(index, ended);
    }
  }

  @Override
  public SnapshotWriter snapshot(long index) {
    return StateFile.writerOf(StateCodec.copy(state));
  }

  @Override
  public void leading(long term) {
    throw new IllegalStateException("an offline log has no leader");
  }

  @Override
  public void following() {
    // It never leads.
  }
}
