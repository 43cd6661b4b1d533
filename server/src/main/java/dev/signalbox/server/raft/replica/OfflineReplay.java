package dev.signalbox.server.raft.replica;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Rebuilds the state from a Raft log without starting any tasks. */
public final class OfflineReplay implements Applier {
  private final FeatureLevel first;
  private final Archive archive;
  private final List<Run> unrecorded = new ArrayList<>();
  private @Nullable ReplayCheck check;
  private State state;

  /** Creates a replay that reads the archive but never writes to it. */
  public OfflineReplay(FeatureLevel first, Archive archive) {
    this.first = first;
    this.archive = archive;
    this.state = new State(first);
  }

  /** Creates a replay that also reports each difference from the archived runs. */
  public static OfflineReplay checking(
      FeatureLevel first, Archive archive, Consumer<String> differences) {
    OfflineReplay replay = new OfflineReplay(first, archive);
    replay.check = new ReplayCheck(archive, differences);
    return replay;
  }

  /** The runs that ended during the replay but are missing from the archive of finished runs. */
  public List<Run> unrecorded() {
    return List.copyOf(unrecorded);
  }

  public State state() {
    return state;
  }

  @Override
  public void restore(@Nullable Path snapshotDir, long index) throws IOException {
    state = StateFile.read(snapshotDir, index, first);
  }

  @Override
  public boolean apply(long index, byte[] bytes, @Nullable Object local) {
    Entry entry = Entry.decode(bytes);
    List<Run> ended = new ArrayList<>();
    for (Command command : entry.commands()) {
      if (state.apply(index, entry.timeMs(), command) instanceof Decision.Accepted accepted) {
        ended.addAll(accepted.ended());
      }
    }
    if (check != null) {
      check.applied(state, ended);
    }
    ended.stream().filter(run -> archive.find(run.id()).isEmpty()).forEach(unrecorded::add);
    return false;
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
    // An offline replay never becomes the leader.
  }
}
