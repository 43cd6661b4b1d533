package dev.signalbox.server;

import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.backup.BackupPlan;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.state.Recovery;
import dev.signalbox.core.state.State;
import dev.signalbox.core.text.Spans;
import dev.signalbox.server.ops.backup.BackupFile;
import dev.signalbox.server.ops.backup.DatabaseExtract;
import dev.signalbox.server.ops.backup.Unpacking;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.StartException;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.logging.LogProvider;
import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.server.raft.log.ratis.OfflineLog;
import dev.signalbox.server.raft.replica.OfflineReplay;
import dev.signalbox.server.security.audit.OfflineAudit;
import dev.signalbox.server.security.auth.NodeSecurity;
import dev.signalbox.server.security.rotation.SecretKeys;
import dev.signalbox.server.store.datadir.DataFormat;
import dev.signalbox.server.store.datadir.NewLog;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.HistoryConfig;
import dev.signalbox.server.worker.LocalWorker;
import dev.signalbox.wire.BackupText;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.worker.user.DefaultDatabases;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * {@code signalbox restore} and {@code signalbox cluster recover}. Each turns an offline data
 * directory into the only server of a new cluster. The exit codes are those of {@link Main}.
 *
 * <p>The CLI lacks the libraries that read a backup, so it also starts this program to verify or
 * extract one. In place of {@code --data-dir}, it then passes {@code --verify-in DIR}, or {@code
 * --extract-to FILE} and optionally {@code --namespace}.
 */
final class RecoveryProgram {
  private static final String RESTORE_USAGE =
      "signalbox restore FILE --data-dir DIR [--identity FILE]";
  private static final String RECOVER_USAGE =
      "signalbox cluster recover --data-dir DIR [--confirm]";

  private static final String NEXT_STEPS =
      """
      Start a server on %s. Then add new servers and workers with empty data directories and --join,
      and in a secured cluster with --join-token.
      Never start the old servers again.
      """;

  private static final String EARLIER_SECURITY =
      """
      Tokens that were revoked after that work again: check signalbox auth token list.
      The CA is the one of that time. Repeat any later renewal, replacement or retirement: check signalbox auth ca status.
      """;

  private RecoveryProgram() {}

  /** The arguments start with {@code restore}, or with {@code cluster recover}. */
  static int run(List<String> arguments) {
    LogProvider.use();
    Logging.level("WARN");
    boolean restore = arguments.getFirst().equals("restore");
    List<String> rest = Main.splitOptions(arguments.subList(restore ? 1 : 2, arguments.size()));
    boolean confirmed = !restore && rest.remove("--confirm");
    boolean blank = rest.contains("");
    String identity = restore ? take(rest, "--identity") : "";
    String mode =
        Stream.of("--verify-in", "--extract-to")
            .filter(each -> restore && rest.contains(each))
            .findFirst()
            .orElse("--data-dir");
    String namespace = mode.equals("--extract-to") ? take(rest, "--namespace") : "";
    String place = take(rest, mode);
    if (blank || place.isEmpty() || rest.size() != (restore ? 1 : 0)) {
      System.err.println(
          ErrorCode.CLI_USAGE.message("usage: " + (restore ? RESTORE_USAGE : RECOVER_USAGE)));
      return Main.BAD_USAGE;
    }
    Path path = Path.of(place);
    try {
      if (!restore) {
        System.out.print(recover(path, confirmed));
        return 0;
      }
      BackupFile backup = BackupFile.at(rest.getFirst(), identity);
      System.err.print(backup.passedOver());
      switch (mode) {
        case "--verify-in" -> verify(backup, path);
        case "--extract-to" -> extract(backup, namespace, path);
        default -> {
          Restored restored = restore(backup, path);
          System.out.print(
              restored.contents() + restored.consequences() + NEXT_STEPS.formatted(path));
        }
      }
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

  private static void extract(BackupFile backup, String namespace, Path to) throws IOException {
    try (OutputStream out = Files.newOutputStream(to)) {
      new DatabaseExtract(namespace, out).from(backup);
    }
  }

  /** Removes an option with its value, and returns the value; empty if there is none. */
  private static String take(List<String> arguments, String option) {
    int at = arguments.indexOf(option);
    if (at < 0 || at + 1 == arguments.size()) {
      return "";
    }
    arguments.remove(at);
    return arguments.remove(at);
  }

  private record Restored(
      BackupSummary summary, DefaultDatabases databases, String contents, String consequences) {}

  private static Restored restore(BackupFile backup, Path path)
      throws IOException, DataDir.TakenException, StartException {
    backup.checkIfLocal();
    if (Files.isDirectory(path) && !entries(path).isEmpty()) {
      throw new CodedIOException(
          ErrorCode.BACKUP_CONFLICT,
          path + " is not empty. Move it away, or choose another --data-dir");
    }
    try (DataDir dataDir = DataDir.take(path);
        HistoryArchive history = history(dataDir)) {
      dataDir.condemn(
          ErrorCode.RESTORE_FAILED.message(
              "the restore into " + path + " did not finish. Delete it, and restore again"));
      var databases =
          new DefaultDatabases(
              LocalWorker.launcher("sql-program"), Map.of(), dataDir.defaultDatabase());
      Unpacking.Unpacked unpacked = new Unpacking(dataDir, history, databases).unpack(backup);
      State state = unpacked.state();
      writeKeys(unpacked, dataDir);
      // The restored files must be durable before the directory counts as complete.
      Disk.syncTree(dataDir.dir("output"));
      Disk.syncTree(dataDir.dir("duckdb"));
      String contents =
          "Restored %d finished runs from %s.\n".formatted(history.count(), backup.name())
              + contents(unpacked, databases);
      String consequences = describe(state) + pauseBackups(state);
      audit(dataDir, state, OfflineAudit.RESTORE, Map.of("backup", backup.name()));
      new NewLog(dataDir, history).startAt(state);
      return new Restored(unpacked.summary(), databases, contents, consequences);
    } catch (CodedIOException e) {
      if (e.code() == ErrorCode.BACKUP_INVALID) {
        // Removes the partial restore, because a stream's checksum is verified only at its end. The
        // directory was empty before.
        for (Path each : entries(path)) {
          Disk.deleteTree(each);
        }
      }
      throw e;
    }
  }

  private static List<Path> entries(Path directory) throws IOException {
    return Disk.list(directory).stream().filter(each -> !each.endsWith("lost+found")).toList();
  }

  private static boolean hasTeams(State state) {
    return state.auth().all(NamespacePolicy.KIND).anyMatch(policy -> !policy.runsAsServer());
  }

  private static String contents(Unpacking.Unpacked unpacked, DefaultDatabases databases) {
    return (unpacked.auditEntries() == 0
            ? ""
            : "Restored %d audit entries.\n".formatted(unpacked.auditEntries()))
        + (unpacked.hasOutputs() ? "" : "The backup has no logs or results.\n")
        + ((Files.exists(databases.shared()) || unpacked.summary().getDatabasesCount() > 0)
            ? ""
            : "The backup has no default database, so the server starts an empty one.\n")
        + ((hasTeams(unpacked.state()) && !unpacked.summary().hasTime())
            ? BackupText.EARLIER_RELEASE
            : "")
        + BackupText.contents(unpacked.summary());
  }

  /** Pauses scheduled backups, so a test restore cannot overwrite the real cluster's backups. */
  private static String pauseBackups(State state) {
    BackupPlan plan = BackupPlan.of(state.settings());
    if (plan.location().isEmpty()) {
      return "";
    }
    var _ =
        state.apply(
            state.index(),
            state.timeMs(),
            new ChangeSettings(List.of(plan), List.of(plan.asPaused())));
    return "Backups to %s are paused until you run: signalbox backup resume\n"
        .formatted(plan.location());
  }

  private static void audit(
      DataDir dataDir, State state, String operation, Map<String, String> more) throws IOException {
    if (state.auth().authority().isPresent()) {
      Map<String, String> details = new TreeMap<>(more);
      details.put("last_change", Instant.ofEpochMilli(state.clockMs()).toString());
      details.put("index", Long.toString(state.index()));
      OfflineAudit.record(dataDir.root(), operation, details);
    }
  }

  /** Restores the backup, and reads the result as a server and its SQL programs would. */
  private static void verify(BackupFile backup, Path path)
      throws IOException, DataDir.TakenException, StartException {
    Restored restored = restore(backup, path);
    System.out.print(restored.contents());
    try (DataDir dataDir = DataDir.take(path);
        HistoryArchive history = history(dataDir)) {
      State state = replay(dataDir, history).state();
      System.out.printf(
          "Read the state of %s: %d registered jobs%n",
          Instant.ofEpochMilli(state.clockMs()).truncatedTo(ChronoUnit.SECONDS),
          state.jobs().count());
    }
    DefaultDatabases databases = restored.databases();
    Map<String, Path> files = new LinkedHashMap<>();
    if (Files.exists(databases.shared())) {
      files.put("the shared database", databases.shared());
    }
    restored
        .summary()
        .getDatabasesList()
        .forEach(each -> files.put("the database of namespace " + each, databases.pending(each)));
    List<String> lacking = new ArrayList<>(restored.summary().getFailuresList());
    for (var each : files.entrySet()) {
      try {
        System.out.println("Read " + each.getKey() + ": " + databases.check(each.getValue()));
      } catch (IOException e) {
        lacking.add(each.getKey() + ", which cannot be read: " + e.getMessage());
      }
    }
    if (!lacking.isEmpty()) {
      throw new CodedIOException(
          ErrorCode.BACKUP_INCOMPLETE,
          "the backup can be restored, except for " + String.join("; ", lacking));
    }
    System.out.println("The backup can be restored.");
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
      OfflineReplay replay = replay(dataDir, history);
      String summary =
          describe(replay.state()) + missingOnSurvivor(dataDir, history, replay.state());
      if (!confirmed) {
        return summary
            + "Nothing was changed. If the other servers are permanently lost, add --confirm.\n";
      }
      awaitLeases(replay.state());
      dataDir.condemn(
          ErrorCode.RESTORE_FAILED.message("the recovery did not finish. Run it again"));
      history.restore(replay.unrecorded());
      audit(dataDir, replay.state(), OfflineAudit.RECOVER, Map.of());
      new NewLog(dataDir, history).startAt(replay.state());
      return summary + NEXT_STEPS.formatted(path);
    }
  }

  /**
   * Tasks outlive their servers until their leases end, and must not overlap with their retries.
   */
  private static void awaitLeases(State state) throws InterruptedIOException {
    long leaseMs = state.readyQueues().policy().leaseMs();
    if (leaseMs > 0 && state.workers().stream().anyMatch(worker -> worker.taken() > 0)) {
      System.err.println("Waiting " + Spans.text(leaseMs) + " until the old tasks have stopped.");
      try {
        Thread.sleep(leaseMs);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the recovery was interrupted");
      }
    }
  }

  private static OfflineReplay replay(DataDir dataDir, HistoryArchive history) throws IOException {
    OfflineReplay replay = new OfflineReplay(new DataFormat(dataDir).replay().first(), history);
    new OfflineLog(dataDir.root().resolve("raft")).replay(replay);
    return replay;
  }

  private static HistoryArchive history(DataDir dataDir) throws IOException {
    return new HistoryArchive(dataDir.dir("history"), HistoryConfig.DEFAULT);
  }

  private static String describe(State state) {
    long running =
        state.runs().values().stream().filter(run -> run.state() == RunState.RUNNING).count();
    List<String> jobsWithState =
        state.taskStates().all().stream().map(each -> each.key().job()).distinct().toList();
    return """
    The last recorded change was at %s. There are %d registered jobs, %d running and %d queued runs.
    What the old cluster accepted after that is lost.
    %sRunning tasks become LOST, and start again if they have retries.
    Queued runs and missed schedules will start, even if the old cluster has run them since.
    %sNew run ids start at %s.
    Start the server with its earlier --retention, or it may delete old runs.
    """
        .formatted(
            Instant.ofEpochMilli(state.clockMs()).truncatedTo(ChronoUnit.SECONDS),
            state.jobs().count(),
            running,
            state.liveRuns() - running,
            state.auth().authority().isPresent() ? EARLIER_SECURITY : "",
            jobsWithState.isEmpty()
                ? ""
                : "Task state is as old, so an append to another database may double rows. Start with --worker.slots 0, and check signalbox state for %s.\n"
                    .formatted(Checks.some(jobsWithState)),
            new RunId(state.nextRun() + Recovery.SKIPPED_IDS));
  }

  private static String missingOnSurvivor(DataDir dataDir, HistoryArchive history, State state)
      throws IOException {
    return "Output that only the other servers had is lost.\n"
        + (Files.exists(dataDir.defaultDatabase())
            ? ""
            : "This server lacks the shared default database, so it starts an empty one.\n")
        + (hasTeams(state)
            ? "Namespaces with their own OS user keep their databases only if this machine had them.\n"
            : "")
        + (history.lacksRuns() ? "Runs that ended before this server joined may be lost.\n" : "");
  }
}
