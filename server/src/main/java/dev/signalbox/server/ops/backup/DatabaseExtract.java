package dev.signalbox.server.ops.backup;

import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.rows.sql.DatabaseFrame;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** Extracts one database from a backup, in the stream format of {@code UploadDatabase}. */
public final class DatabaseExtract {
  private final String namespace;
  private final DatabaseFrame.Receiver out;
  private final BackupSummary.Builder summary = BackupSummary.newBuilder();
  private boolean hasShared;

  /** An empty namespace stands for the server's own database. */
  public DatabaseExtract(String namespace, OutputStream out) {
    this.namespace = namespace;
    this.out = DatabaseFrame.writer(out);
  }

  public void from(BackupFile backup) throws IOException {
    backup.read(this::add);
    List<String> all = new ArrayList<>(summary.getDatabasesList());
    if (namespace.isEmpty() ? !hasShared : !all.contains(namespace)) {
      if (hasShared) {
        all.add("the shared one (--shared)");
      }
      throw BackupFile.rejected(
          backup.name(),
          "does not have that database. It has "
              + (all.isEmpty() ? "none" : String.join(", ", all)));
    }
    out.accept(DatabaseFrame.END, new byte[0]);
  }

  private void add(BackupPart part) throws IOException {
    summary.mergeFrom(part.getSummary());
    hasShared |= part.hasDatabase();
    BackupPart.DatabasePiece piece = part.getNamespaceDatabase();
    if (namespace.isEmpty()) {
      DatabaseFrame.FILE.send(part.getDatabase().newInput(), out);
      DatabaseFrame.LOG.send(part.getDatabaseLog().newInput(), out);
    } else if (piece.getNamespace().equals(namespace)) {
      (piece.getLog() ? DatabaseFrame.LOG : DatabaseFrame.FILE)
          .send(piece.getData().newInput(), out);
    }
  }
}
