package dev.signalbox.server.ops.backup;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.security.audit.AuditBackup;
import dev.signalbox.server.store.blob.BlobStore;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.output.OutputStore;
import dev.signalbox.worker.user.DefaultDatabases;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Restores a backup's history, outputs, databases and audit log into empty stores. */
public final class Unpacking {
  private static final int BATCH_BYTES_MAX = 4 << 20;

  /**
   * The contents of a backup that are returned to the caller instead of being written to files.
   *
   * @param summary empty if the backup was written by a release without summaries
   */
  public record Unpacked(
      byte[] key,
      ByteString secretKeys,
      State state,
      boolean hasOutputs,
      long auditEntries,
      BackupSummary summary) {}

  private final HistoryArchive history;
  private final OutputStore outputs;
  private final BlobStore blobs;
  private final Path database;
  private final Path root;
  private final DefaultDatabases databases;
  private final BackupSummary.Builder summary = BackupSummary.newBuilder();
  private final Path stateFile;
  private final List<Run> batch = new ArrayList<>();
  private long batchBytes;
  private long auditEntries;
  private byte[] key = new byte[0];
  private ByteString secretKeys = ByteString.EMPTY;
  private @Nullable State state;

  public Unpacking(DataDir dataDir, HistoryArchive history, DefaultDatabases databases)
      throws IOException {
    this.blobs = new BlobStore(dataDir.dir(DataDir.BLOBS), 0);
    this.history = history;
    this.outputs = new OutputStore(dataDir.dir("output"));
    this.root = dataDir.root();
    this.databases = databases;
    this.database = databases.shared();
    this.stateFile = database.resolveSibling("restored-state.bin");
  }

  public Unpacked unpack(BackupFile file) throws IOException {
    file.read(this::add);
    writeBatch();
    boolean hasOutputs = !outputs.isEmpty();
    for (Run run : state().runs().values()) {
      explainRunningAttempts(run);
    }
    for (String namespace : databases.pendingNamespaces()) {
      if (!summary.getDatabasesList().contains(namespace)) {
        // The summary lists only complete databases, so this copy is partial.
        databases.discardPending(namespace);
      }
    }
    return new Unpacked(key, secretKeys, state(), hasOutputs, auditEntries, summary.build());
  }

  /** A backup lacks the output of running attempts. A notice keeps them from appearing silent. */
  private void explainRunningAttempts(Run run) throws IOException {
    for (int task = 0; task < run.tasks().size(); task++) {
      Optional<Attempt> live = run.task(task).live();
      if (live.isPresent() && outputs.size(run.id(), task, live.get().number()) < 0) {
        String text =
            ErrorCode.OUTPUT_LOST.message(
                "the output of attempt %d is lost: the cluster was restored from a backup that was taken while it ran"
                    .formatted(live.get().number()));
        Files.write(
            outputs.file(run.id(), task, live.get().number()),
            FrameCodec.toBytes(new Frame.Notice(text, 0)));
      }
    }
  }

  private void add(BackupPart part) throws IOException {
    summary.mergeFrom(part.getSummary());
    switch (part.getContentCase()) {
      case KEY -> key = part.getKey().toByteArray();
      case SECRET_KEYS -> secretKeys = part.getSecretKeys();
      case STATE -> append(stateFile, part.getState());
      case DATABASE -> append(database, part.getDatabase());
      case DATABASE_LOG -> append(Path.of(database + ".wal"), part.getDatabaseLog());
      case NAMESPACE_DATABASE -> addDatabase(part.getNamespaceDatabase());
      case AUDIT -> auditEntries += AuditBackup.restore(root, part.getAudit());
      case RUN -> addRun(part.getRun());
      case OUTPUT -> addOutput(part.getOutput());
      case BLOB -> addBlob(part.getBlob());
      case CONTENT_NOT_SET -> throw new IOException("the backup needs a newer release");
    }
  }

  private void addDatabase(BackupPart.DatabasePiece piece) throws IOException {
    Path file = databases.pending(piece.getNamespace());
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    append(piece.getLog() ? Path.of(file + ".wal") : file, piece.getData());
  }

  private void addBlob(BackupPart.BlobPiece piece) throws IOException {
    Blob blob = new Blob(piece.getSha256(), piece.getSize());
    long offset = blobs.append(blob, 0, new byte[0]);
    if (blobs.append(blob, offset, piece.getData().toByteArray()) == blob.bytes()) {
      blobs.complete(blob);
    }
  }

  private State state() throws IOException {
    if (state == null) {
      try (InputStream in = new BufferedInputStream(Files.newInputStream(stateFile), 1 << 16)) {
        state = StateCodec.read(in);
      }
      Files.delete(stateFile);
    }
    return state;
  }

  private void addRun(ByteString bytes) throws IOException {
    Run run = RunCodec.decode(bytes.toByteArray());
    if (existed(run.id()) && state().run(run.id()).isEmpty()) {
      batch.add(run);
      batchBytes += bytes.size();
    }
    if (batchBytes > BATCH_BYTES_MAX) {
      writeBatch();
    }
  }

  /** Whether the run had been submitted when the state was copied. */
  private boolean existed(RunId run) throws IOException {
    return run.value() < state().nextRun();
  }

  private void writeBatch() throws IOException {
    history.restore(List.copyOf(batch));
    batch.clear();
    batchBytes = 0;
  }

  /**
   * Restores a chunk of a task attempt's output. Skips attempts that started after the backup
   * copied the state, because the restored cluster will reuse their file names.
   */
  private void addOutput(BackupPart.Output output) throws IOException {
    RunId id = new RunId(output.getRun());
    Optional<Run> live = state().run(id);
    if (existed(id) && (live.isEmpty() || hasAttempt(live.get(), output))) {
      append(outputs.file(id, output.getTask(), output.getAttempt()), output.getData());
    }
  }

  private static boolean hasAttempt(Run run, BackupPart.Output output) {
    List<Attempt> attempts =
        output.getTask() < run.tasks().size() ? run.task(output.getTask()).attempts() : List.of();
    return output.getAttempt() <= attempts.size();
  }

  private static void append(Path file, ByteString bytes) throws IOException {
    Files.write(file, bytes.toByteArray(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
