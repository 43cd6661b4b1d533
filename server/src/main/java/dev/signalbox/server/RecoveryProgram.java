package dev.signalbox.server;

import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.state.Recovery;
import dev.signalbox.core.state.State;
import dev.signalbox.server.ops.backup.BackupFile;
import dev.signalbox.server.ops.backup.Unpacking;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.StartException;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.logging.LogProvider;
import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.server.raft.log.ratis.OfflineLog;
import dev.signalbox.server.raft.replica.OfflineReplay;
import dev.signalbox.server.security.auth.NodeSecurity;
import dev.signalbox.server.security.rotation.SecretKeys;
import dev.signalbox.server.store.blob.BlobStore;
import dev.signalbox.server.store.datadir.DataFormat;
import dev.signalbox.server.store.datadir.NewLog;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.HistoryConfig;
import dev.signalbox.server.store.output.OutputStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code signalbox restore} and {@code signalbox cluster recover}. Each makes a data directory the
 * only server of a new cluster, while no server runs on it. Exit codes as of a server.
 */
final class RecoveryProgram {
  private static final String RESTORE_USAGE = "signalbox restore FILE --data-dir DIR";
  private static final String RECOVER_USAGE =
      "signalbox cluster recover --data-dir DIR [--confirm]";

  private static final String NEXT_STEPS =
      """
      Start a server on %s. Then add new servers and workers with empty data directories and --join.
      Never start the old servers again.
      """;

  private RecoveryProgram() {}

  /** The arguments start with {@code restore}, or with {@code cluster recover}. */
  static int run(List<String> arguments) {
    LogProvider.use();
    Logging.level("WARN");
    boolean restore = arguments.getFirst().equals("restore");
    List<String> rest = Main.splitOptions(arguments.subList(restore ? 1 : 2, arguments.size()));
    boolean confirmed = !restore && rest.remove("--confirm");
    int at = rest.indexOf("--data-dir");
    if (at < 0 || at + 1 == rest.size() || rest.size() != (restore ? 3 : 2) || rest.contains("")) {
      System.err.println(
          ErrorCode.CLI_USAGE.message("usage: " + (restore ? RESTORE_USAGE : RECOVER_USAGE)));
      return Main.BAD_USAGE;
    }
    Path path = Path.of(rest.remove(at + 1));
    rest.remove(at);
    try {
      System.out.print(
          restore ? restore(Path.of(rest.getFirst()), path) : recover(path, confirmed));
      return 0;
    } catch (DataDir.TakenException e) {
      System.err.println(e.getMessage());
      return Main.TAKEN;
    } catch (IOException | StartException | RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      System.err.println(
          ErrorCode.isCoded(reason) ? reason : ErrorCode.RESTORE_FAILED.message(e.toString()));
      return Main.FAILED;
    }
  }

  private static String restore(Path file, Path path)
      throws IOException, DataDir.TakenException, StartException {
    BackupFile backup = BackupFile.verify(file);
    if (Files.isDirectory(path)) {
      try (Stream<Path> files = Files.list(path)) {
        if (files.anyMatch(each -> !each.endsWith("lost+found"))) {
          throw new CodedIOException(
              ErrorCode.BACKUP_CONFLICT,
              path + " is not empty. Move it away, or choose another --data-dir");
        }
      }
    }
    try (DataDir dataDir = DataDir.take(path);
        HistoryArchive history = history(dataDir)) {
      dataDir.condemn(
          ErrorCode.RESTORE_FAILED.message(
              "the restore into " + path + " did not finish. Delete it, and restore again"));
      Unpacking.Unpacked unpacked =
          new Unpacking(
                  history,
                  new OutputStore(dataDir.dir("output")),
                  new BlobStore(dataDir.dir(DataDir.BLOBS), 0),
                  dataDir.defaultDatabase())
              .unpack(backup);
      writeKeys(unpacked, dataDir);
      // The restored files must be durable before the directory counts as complete.
      Disk.syncTree(dataDir.dir("output"));
      Disk.syncTree(dataDir.dir("duckdb"));
      String summary =
          "Restored %d finished runs.\n".formatted(history.count())
              + (unpacked.hasOutputs() ? "" : "The backup has no logs or results.\n")
              + (Files.exists(dataDir.defaultDatabase())
                  ? ""
                  : "The backup has no default database, so the server starts an empty one.\n")
              + describe(unpacked.state());
      new NewLog(dataDir, history).startAt(unpacked.state());
      return summary + NEXT_STEPS.formatted(path);
    }
  }

  private static void writeKeys(Unpacking.Unpacked unpacked, DataDir dataDir) throws IOException {
    dataDir.writeKey(unpacked.key());
    Optional<Authority> authority = unpacked.state().auth().authority();
    if (authority.isPresent()) {
      NodeSecurity.store(authority.get(), dataDir.root(), unpacked.key());
    }
    SecretKeys.restore(unpacked.secretKeys(), unpacked.state(), dataDir.root());
  }

  private static String recover(Path path, boolean confirmed)
      throws IOException, DataDir.TakenException, StartException {
    if (!Files.exists(path.resolve("server.key"))) {
      throw new CodedIOException(
          ErrorCode.BACKUP_CONFLICT, path + " is not the data directory of a server");
    }
    try (DataDir dataDir = DataDir.take(path);
        HistoryArchive history = history(dataDir)) {
      if (dataDir
          .condemned()
          .filter(reason -> !ErrorCode.RESTORE_FAILED.isCodeOf(reason))
          .isPresent()) {
        throw new IOException(dataDir.condemned().orElseThrow());
      }
      OfflineLog log = new OfflineLog(dataDir.root().resolve("raft"));
      OfflineReplay replay = new OfflineReplay(new DataFormat(dataDir).replay().first(), history);
      log.replay(replay);
      String summary = describe(replay.state()) + missingOnSurvivor(dataDir, history);
      if (!confirmed) {
        return summary
            + "Nothing was changed. If the other servers are permanently lost, add --confirm.\n";
      }
      dataDir.condemn(
          ErrorCode.RESTORE_FAILED.message("the recovery did not finish. Run it again"));
      history.restore(replay.unrecorded());
      new NewLog(dataDir, history).startAt(replay.state());
      return summary + NEXT_STEPS.formatted(path);
    }
  }

  private static HistoryArchive history(DataDir dataDir) throws IOException {
    return new HistoryArchive(dataDir.dir("history"), HistoryConfig.DEFAULT);
  }

  private static String describe(State state) {
    long running =
        state.runs().values().stream().filter(run -> run.state() == RunState.RUNNING).count();
    return """
    The last recorded change was at %s. There are %d registered jobs, %d running and %d queued runs.
    What the old cluster accepted after that is lost.
    Running tasks become LOST, and start again if they have retries.
    Queued runs and missed schedules will start, even if the old cluster has run them since.
    New run ids start at %s.
    """
        .formatted(
            Instant.ofEpochMilli(state.clockMs()).truncatedTo(ChronoUnit.SECONDS),
            state.jobs().count(),
            running,
            state.liveRuns() - running,
            new RunId(state.nextRun() + Recovery.SKIPPED_IDS));
  }

  private static String missingOnSurvivor(DataDir dataDir, HistoryArchive history)
      throws IOException {
    return "Output that only the other servers had is lost.\n"
        + (Files.exists(dataDir.defaultDatabase())
            ? ""
            : "This server has no default database, so it starts an empty one.\n")
        + (history.lacksRuns() ? "Runs that ended before this server joined may be lost.\n" : "");
  }
}
