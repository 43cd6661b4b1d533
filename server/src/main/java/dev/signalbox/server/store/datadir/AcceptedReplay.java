package dev.signalbox.server.store.datadir;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.raft.log.ratis.OfflineLog;
import dev.signalbox.server.raft.replica.OfflineReplay;
import dev.signalbox.server.store.history.HistoryArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers from a Raft log replay that contradicts the run history, at the operator's request. The
 * history wins: its runs stay, their ids are not reused, and no unfinished run starts.
 */
public final class AcceptedReplay {
  private static final Logger LOG = LoggerFactory.getLogger(AcceptedReplay.class);
  static final String FILE = "accept-replay";

  private AcceptedReplay() {}

  /** Recovers if the operator has created {@link #FILE}. Call before opening the Raft log. */
  public static void resolveIfAsked(DataDir dataDir, HistoryArchive history, FeatureLevel first)
      throws IOException {
    Path request = dataDir.root().resolve(FILE);
    if (!Files.exists(request)) {
      return;
    }
    OfflineLog log = new OfflineLog(dataDir.root().resolve("raft"));
    List<String> differences = new ArrayList<>();
    OfflineReplay replay = OfflineReplay.checking(first, history, differences::add);
    log.replay(replay);
    if (history.durableIndex() > replay.state().index()) {
      differences.add("the history continues after the end of the log");
    }
    if (!differences.isEmpty()) {
      if (log.hasOtherMembers() || !dataDir.founded()) {
        throw new CodedIOException(
            ErrorCode.UPGRADE_REPLAY_DIFFERS,
            "a server of a cluster cannot accept a replay, because its state would differ from the others'. Move %s away, and start the server with --join"
                .formatted(dataDir.root()));
      }
      differences.forEach(each -> LOG.warn("event=replay-accepted difference=\"{}\"", each));
      history.restore(replay.unrecorded());
      for (Run run : new NewLog(dataDir, history).startAtWithoutLiveRuns(replay.state())) {
        LOG.warn("event=run-cancelled run={} job={}", run.id(), run.spec().name());
      }
    }
    Files.delete(request);
  }
}
