package dev.signalbox.server.store.datadir;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.Recovery;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.raft.log.ratis.OfflineLog;
import dev.signalbox.server.raft.replica.StateFile;
import dev.signalbox.server.store.history.HistoryArchive;
import java.io.IOException;
import java.util.List;

/** Resets a data directory to a new single-server cluster, whose log starts at a given state. */
public record NewLog(DataDir dataDir, HistoryArchive history) {
  public void startAt(State state) throws IOException {
    write(state, Recovery.restart(state, recorded()));
  }

  /**
   * Like {@link #startAt}, but cancels all unfinished runs, because the state may show runs as
   * unfinished that have in fact ended. Returns the cancelled runs that the history lacked.
   */
  List<Run> startAtWithoutLiveRuns(State state) throws IOException {
    List<Run> cancelled =
        Recovery.restartWithoutLiveRuns(state, recorded()).stream()
            .filter(run -> history.find(run.id()).isEmpty())
            .toList();
    write(state, cancelled);
    return cancelled;
  }

  private Recovery.Recorded recorded() {
    long lastRun = history.ids(Long.MAX_VALUE, 1).stream().mapToLong(RunId::value).sum();
    return new Recovery.Recorded(history.durableIndex(), lastRun);
  }

  private void write(State state, List<Run> ended) throws IOException {
    history.append(state.index(), ended);
    history.flush();
    new OfflineLog(dataDir.root().resolve("raft"))
        .replace(state.index(), state.level(), StateFile.writerOf(StateCodec.copy(state)));
    history.restored(history.gaps());
    dataDir.becomeFounder();
  }
}
