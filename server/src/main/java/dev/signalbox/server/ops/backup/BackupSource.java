package dev.signalbox.server.ops.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.Download;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.ops.backup.BackupFile.Parts;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.security.audit.AuditBackup;
import dev.signalbox.server.security.rotation.SecretKeys;
import dev.signalbox.server.service.output.MissingOutput;
import dev.signalbox.server.store.output.ClusterOutput;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.worker.user.DefaultDatabases;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a backup of this server while the server keeps running. */
public record BackupSource(
    Replica replica,
    ClusterOutput outputs,
    SecretKeys keys,
    DefaultDatabases databases,
    BlobPort blobs,
    AuditBackup audit) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSource.class);
  private static final int RUNS_PER_PAGE = 500;
  private static final Duration REPORT_WAIT = Duration.ofSeconds(5);

  /**
   * Writes a backup. Only one runs at a time, because a process can hold the database's lock only
   * once.
   *
   * @param summary receives what the backup includes and omits
   * @param waiting called every second while a database is locked; may throw to stop the backup
   */
  void write(
      BackupRequest request,
      BackupSummary.Builder summary,
      OutputStream out,
      Consumer<String> waiting)
      throws IOException {
    summary
        .setTime(Timestamps.fromMillis(System.currentTimeMillis()))
        .setEncrypted(request.getRecipientsCount() > 0);
    var key = BackupPart.newBuilder().setKey(ByteString.copyFrom(keys.of(0).orElseThrow()));
    BackupFile.write(
        out,
        request.getRecipientsList(),
        parts -> {
          parts.add(key.build());
          Set<Blob> used = new LinkedHashSet<>();
          if (request.getWithoutDatabase()) {
            writeState(parts, used);
          } else {
            writeStateAndDatabase(
                parts,
                used,
                () -> waiting.accept("a SQL program that writes to the default database"));
            new NamespaceDatabases(databases, replica.state().auth(), summary)
                .write(parts, waiting);
          }
          List<String> lost = writeRuns(parts, used, request.getOutputs());
          if (!request.getOutputs()) {
            summary.addOmitted("logs, results and artifacts of finished runs (add --outputs)");
          } else if (!lost.isEmpty()) {
            summary.addOmitted("output that the cluster has lost, of " + Checks.some(lost));
          }
          writeBlobs(parts, used, summary);
          writeAudit(parts, request.getAudit(), summary);
          parts.add(key.setSummary(summary).build());
        });
  }

  private void writeAudit(Parts parts, boolean wanted, BackupSummary.Builder summary)
      throws IOException {
    if (replica.state().auth().authority().isEmpty()) {
      return;
    }
    if (!wanted) {
      summary.addOmitted("the audit log (add --audit)");
      return;
    }
    for (String server :
        audit.write(page -> parts.add(BackupPart.newBuilder().setAudit(page).build()))) {
      summary.addOmitted(
          "the latest audit entries of " + server + ", which is down or cannot write");
    }
  }

  private void writeState(Parts parts, Set<Blob> used) throws IOException {
    StateCodec.Copy state = replica.copyState();
    state.forEachBlob(used::add);
    try (OutputStream out = pieces(parts, BackupPart.Builder::setState)) {
      state.write(out);
    }
    // Read after the state, so a concurrent rotation cannot leave the backup without a needed key.
    ByteString rotated = keys.rotated();
    if (!rotated.isEmpty()) {
      parts.add(BackupPart.newBuilder().setSecretKeys(rotated).build());
    }
  }

  private void writeStateAndDatabase(Parts parts, Set<Blob> used, Runnable waiting)
      throws IOException {
    Path database = databases.shared();
    try (FileChannel lock =
        FileChannel.open(
            Path.of(database + ".lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      acquire(lock, waiting);
      awaitReports();
      writeState(parts, used);
      writeFile(database, pieces(parts, BackupPart.Builder::setDatabase));
      writeFile(Path.of(database + ".wal"), pieces(parts, BackupPart.Builder::setDatabaseLog));
    }
  }

  /**
   * A program releases the database before its end and its watermark are recorded. One that only
   * reads, or waits for this backup, does not end, so the wait is short.
   */
  private void awaitReports() throws IOException {
    List<TaskRef> open =
        replica.read(
            state -> state.runs().values().stream().flatMap(BackupSource::programsOf).toList());
    long untilNs = System.nanoTime() + REPORT_WAIT.toNanos();
    try {
      while (System.nanoTime() < untilNs && open.stream().anyMatch(this::isLive)) {
        Thread.sleep(50);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the server is stopping", e);
    }
  }

  private static Stream<TaskRef> programsOf(Run run) {
    return IntStream.range(0, run.state() == RunState.RUNNING ? run.tasks().size() : 0)
        .filter(task -> run.task(task).live().isPresent())
        .filter(task -> Datasource.usesDefault(run.taskSpec(task)))
        .mapToObj(task -> new TaskRef(run.id().value(), task));
  }

  private boolean isLive(TaskRef ref) {
    return replica
        .read(state -> state.run(new RunId(ref.run())))
        .flatMap(run -> run.task(ref.task()).live())
        .isPresent();
  }

  /**
   * Takes the database's read lock with the protocol of DatabaseLock in the sql module. Closing the
   * channel releases the lock, or ends the wait for it.
   */
  private static void acquire(FileChannel lock, Runnable waiting) throws IOException {
    FutureTask<FileLock> acquired =
        new FutureTask<>(
            () -> {
              try (FileLock _ = lock.lock(0, 1, false)) {
                return lock.lock(1, 1, true);
              }
            });
    Thread.ofPlatform().name("backup-lock").daemon().start(acquired);
    while (true) {
      try {
        var _ = acquired.get(1, TimeUnit.SECONDS);
        return;
      } catch (TimeoutException e) {
        waiting.run();
      } catch (ExecutionException e) {
        throw new IOException("cannot lock the default database", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the server is stopping", e);
      }
    }
  }

  private static void writeFile(Path file, OutputStream to) throws IOException {
    try (to) {
      if (Files.exists(file)) {
        Files.copy(file, to);
      }
    }
  }

  private static OutputStream pieces(
      Parts parts, BiFunction<BackupPart.Builder, ByteString, BackupPart.Builder> field) {
    return new Pieces(piece -> parts.add(field.apply(BackupPart.newBuilder(), piece).build()));
  }

  /** Attaches assets only to the first finished run that uses them, so they are written once. */
  private Run withNewAssets(Run run, Set<String> written) {
    int known = written.size();
    if (run.state().terminal()) {
      Assets.forEach(run.spec(), assets -> written.add(assets.id()));
    }
    return written.size() > known ? replica.history().withAssets(run) : run;
  }

  /**
   * Writes every run that ended before the state was copied, and some that ended later. Returns the
   * runs whose output is lost.
   */
  private List<String> writeRuns(Parts parts, Set<Blob> used, boolean withOutputs)
      throws IOException {
    List<String> lost = new ArrayList<>();
    Set<String> written = new HashSet<>();
    for (List<RunId> page = before(Long.MAX_VALUE);
        !page.isEmpty();
        page = before(page.getLast().value())) {
      for (RunId id : page) {
        // Empty if retention has just deleted the run.
        Optional<Run> run = replica.history().find(id).map(each -> withNewAssets(each, written));
        if (run.isPresent() && run.get().state().terminal()) {
          ByteString bytes = ByteString.copyFrom(RunCodec.encode(run.get()));
          parts.add(BackupPart.newBuilder().setRun(bytes).build());
        }
        if (run.isPresent() && withOutputs) {
          if (!writeOutputs(parts, run.get())) {
            lost.add(id.toString());
          }
          Artifacts.forEachBlob(run.get(), used::add);
        }
      }
    }
    return lost;
  }

  private void writeBlobs(Parts parts, Set<Blob> used, BackupSummary.Builder summary)
      throws IOException {
    int lost = 0;
    for (Blob blob : used) {
      var head = BackupPart.BlobPiece.newBuilder().setSha256(blob.sha256()).setSize(blob.bytes());
      try (OutputStream out = pieces(parts, (part, piece) -> part.setBlob(head.setData(piece)))) {
        new Download(blobs, blob).transferTo(out);
      } catch (FileProblem e) {
        // A lost blob, like lost output, must not fail the rest of the backup.
        if (e.code() != ErrorCode.FILE_LOST) {
          throw e;
        }
        LOG.warn("event=blob-lost sha256={}", blob.sha256());
        lost++;
      }
    }
    if (lost > 0) {
      summary.addOmitted(
          Checks.count(lost, "archive") + " of assets or artifacts that the cluster has lost");
    }
  }

  private List<RunId> before(long id) {
    return replica.history().ids(id, RUNS_PER_PAGE);
  }

  /** Writes a run's output. Returns false if any of it is lost. */
  private boolean writeOutputs(Parts parts, Run run) throws IOException {
    boolean whole = true;

    for (int task = 0; task < run.tasks().size(); task++) {
      for (Attempt attempt : run.task(task).attempts()) {
        if (attempt.state().terminal()) {
          BackupPart.Output.Builder output =
              BackupPart.Output.newBuilder()
                  .setRun(run.id().value())
                  .setTask(task)
                  .setAttempt(attempt.number());
          try (OutputStream out =
              pieces(parts, (part, piece) -> part.setOutput(output.setData(piece)))) {
            whole &=
                outputs.copyEnded(run, task, attempt, out) > 0
                    || new MissingOutput(outputs).notice(run, task, attempt.number()).isEmpty();
          }
        }
      }
    }
    return whole;
  }
}
