package dev.signalbox.server.store.datadir;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.raft.log.ratis.RatisLog;
import dev.signalbox.server.raft.replica.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which release wrote a data directory, and records which releases can still open it. */
public final class DataFormat {
  private static final Logger LOG = LoggerFactory.getLogger(DataFormat.class);

  /** A marker file for a Raft log that starts at feature level 1 instead of 2. */
  private static final String STARTS_AT_LEVEL_1 = "log-starts-at-level-1";

  /** A file in which an operator sets the feature level (1 or 2) if it cannot be detected. */
  private static final String REPLAY_LEVEL = "replay-level";

  /** Releases 0.1.0 and 0.2.0 write the same entry version, but only 0.2.0 creates these files. */
  private static final List<String> SINCE_LEVEL_2 =
      List.of("clock", "founding", ConfigLoader.MEMBER, ConfigLoader.LAST_ADDRESSES);

  private final DataDir dataDir;
  private final boolean hadLog;

  public DataFormat(DataDir dataDir) {
    this.dataDir = dataDir;
    this.hadLog = has("raft/VERSION");
  }

  /** Records the log's first level, because a joining server may replay it from the start. */
  void joins(int firstLevel) throws IOException {
    if (firstLevel == FeatureLevel.L1.number()) {
      dataDir.mark(STARTS_AT_LEVEL_1);
    }
  }

  /** Call before opening the Raft log, which creates files that look like signs of level 2. */
  public Replay replay() throws IOException {
    return new Replay(has(REPLAY_LEVEL) ? chosenLevel() : detectedLevel(), this::stop);
  }

  private FeatureLevel chosenLevel() throws IOException {
    return switch (read(REPLAY_LEVEL)) {
      case "1" -> FeatureLevel.L1;
      case "2" -> FeatureLevel.L2;
      default ->
          throw new CodedIOException(
              ErrorCode.UPGRADE_LEVEL_UNKNOWN,
              "the file %s must contain 1 (for 0.1.0) or 2 (for 0.2.0)"
                  .formatted(dataDir.root().resolve(REPLAY_LEVEL)));
    };
  }

  private FeatureLevel detectedLevel() throws IOException {
    boolean neverRaised = hadLog && read("raft/VERSION").equals("1");
    if (has(STARTS_AT_LEVEL_1)) {
      // The log is marked as level 1, but a server has since run here without raising the level. It
      // may have been release 0.2.0, which uses level 2, so the operator must choose.
      if (neverRaised && dataDir.founded() && has(ConfigLoader.LAST_ADDRESSES)) {
        throw unknownLevel();
      }
      return FeatureLevel.L1;
    }
    if (!neverRaised || SINCE_LEVEL_2.stream().anyMatch(this::has)) {
      return FeatureLevel.L2;
    }
    // Release 0.2.0 has opened the Raft log, but may or may not have accepted runs.
    if (has("raft/group.conf")) {
      throw unknownLevel();
    }
    dataDir.mark(STARTS_AT_LEVEL_1);
    return FeatureLevel.L1;
  }

  private IOException unknownLevel() {
    return new CodedIOException(
        ErrorCode.UPGRADE_LEVEL_UNKNOWN,
        "cannot tell which release last accepted runs in this data directory. Write 1 (for 0.1.0) or 2 (for 0.2.0) to the file %s, and start again"
            .formatted(dataDir.root().resolve(REPLAY_LEVEL)));
  }

  private String read(String name) throws IOException {
    return Files.readString(dataDir.root().resolve(name)).strip();
  }

  private void stop(String difference) {
    throw new IllegalStateException(
        ErrorCode.UPGRADE_REPLAY_DIFFERS.message(
            "replaying the log contradicts the recorded history: %s. The server has started no work. See \"The replay check\" in docs/operations/upgrade.md for the causes. To keep the history, cancel all unfinished runs and start, create the file %s"
                .formatted(difference, dataDir.root().resolve(AcceptedReplay.FILE))));
  }

  /** Called regularly after log replay. Locks older releases out once the feature level rises. */
  public synchronized void follow(FeatureLevel level, RatisLog log) throws IOException {

    if (log.requireLevel(level) && hadLog) {
      LOG.info("event=feature-level-raised level={}", level.number());
      log.requestSnapshot();
    }
  }

  private boolean has(String name) {
    return Files.exists(dataDir.root().resolve(name));
  }
}
