package dev.signalbox.server.ops.backup;

import dev.signalbox.api.members.v1.MemberBackupsGrpc;
import dev.signalbox.api.v1.BackupServiceGrpc;
import dev.signalbox.api.v1.RestoreDatabaseRequest;
import dev.signalbox.api.v1.RestoreDatabaseResponse;
import dev.signalbox.api.v1.UploadDatabaseRequest;
import dev.signalbox.api.v1.UploadDatabaseResponse;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.worker.user.DefaultDatabases;
import io.grpc.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a default database with an uploaded one. Accepts one upload at a time. */
final class DatabaseRestores {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseRestores.class);

  /** The disk space that an upload must leave free for the Raft log. */
  private static final long FREE_BYTES_MIN = 256L << 20;

  private final DatabaseHolder holder;
  private final DefaultDatabases databases;
  private final Path file;
  private String upload = "";

  DatabaseRestores(DatabaseHolder holder, DefaultDatabases databases) {
    this.holder = holder;
    this.databases = databases;
    file = databases.shared().resolveSibling("upload.part");
  }

  void register(OperationTable table) {
    table.blocking(
        BackupServiceGrpc.getUploadDatabaseMethod(),
        (_, request) ->
            route(
                () -> append(request),
                channel -> MemberBackupsGrpc.newBlockingStub(channel).uploadDatabase(request)));
    table.blocking(
        BackupServiceGrpc.getRestoreDatabaseMethod(),
        (_, request) ->
            route(
                () -> restore(request),
                channel -> MemberBackupsGrpc.newBlockingStub(channel).restoreDatabase(request)));
    table.blocking(MemberBackupsGrpc.getUploadDatabaseMethod(), (_, request) -> append(request));
    table.blocking(MemberBackupsGrpc.getRestoreDatabaseMethod(), (_, request) -> restore(request));
  }

  private <T> T route(Supplier<T> here, Function<Channel, T> there) {
    try {
      return holder.call(here, there);
    } catch (DatabaseHolder.UnavailableException e) {
      throw Backups.rejected(String.valueOf(e.getMessage()));
    }
  }

  private synchronized UploadDatabaseResponse append(UploadDatabaseRequest piece) {
    if (!piece.getId().matches("[0-9a-f-]{36}")) {
      throw ApiErrors.badRequest("the id must be a UUID");
    }
    try {
      if (piece.getOffset() == 0 && !upload.equals(piece.getId())) {
        Files.write(file, new byte[0]);
        upload = piece.getId();
      }
      requireCurrent(piece.getId());
      if (piece.getOffset() < 0 || piece.getOffset() > Files.size(file)) {
        throw ApiErrors.badRequest("the offset is outside of the upload");
      }
      if (file.toFile().getUsableSpace() < FREE_BYTES_MIN) {
        take(upload).close();
        throw new IOException("its disk is almost full");
      }
      try (var out = new RandomAccessFile(file.toFile(), "rw")) {
        out.seek(piece.getOffset());
        out.write(piece.getData().toByteArray());
      }
      return UploadDatabaseResponse.getDefaultInstance();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void requireCurrent(String id) {
    if (upload.isEmpty() || !upload.equals(id)) {
      throw Backups.rejected(
          "the upload is gone, because another has begun or the server has restarted; try again");
    }
  }

  private synchronized InputStream take(String id) throws IOException {
    requireCurrent(id);
    upload = "";
    InputStream frames = Files.newInputStream(file);
    Files.delete(file);
    return frames;
  }

  private RestoreDatabaseResponse restore(RestoreDatabaseRequest request) {
    String namespace = request.getNamespace();
    try (InputStream frames = take(request.getId())) {
      String detail =
          namespace.isEmpty()
              ? databases.replaceShared(frames::transferTo)
              : databases.replace(namespace, owner(namespace), frames::transferTo);
      LOG.info("event=database-restored namespace={} detail=\"{}\"", namespace, detail);
      return RestoreDatabaseResponse.newBuilder()
          .setServer(holder.others().self())
          .setDetail(detail + "\n" + warningOfState(namespace))
          .build();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private String warningOfState(String namespace) {
    List<String> jobs =
        holder.replica().jobs().all().stream()
            .filter(job -> namespace.isEmpty() || FullName.namespace(job.name()).equals(namespace))
            .filter(job -> job.spec().allTasks().stream().anyMatch(Datasource::usesDefault))
            .map(RegisteredJob::name)
            .filter(job -> holder.replica().read(state -> state.taskStates().hasJob(job)))
            .toList();
    return "Task state, datasets and watchers have not gone back, so later runs skip what was loaded after the backup. Backfill or retry those runs"
        + (jobs.isEmpty() ? "." : ", and correct signalbox state for " + Checks.some(jobs) + ".");
  }

  private String owner(String namespace) {
    if (!Bounds.isName(namespace)) {
      throw ApiErrors.badRequest(Quoting.quote(namespace) + " is not the name of a namespace");
    }
    holder.replica().barrier().await();
    return NamespacePolicy.stored(holder.replica().state().auth(), namespace)
        .filter(policy -> !policy.runsAsServer())
        .map(NamespacePolicy::user)
        .orElseThrow(
            () ->
                Backups.rejected(
                    "namespace "
                        + namespace
                        + " has no database of its own, because no policy gives it an OS user"));
  }

  private ServiceException failed(IOException cause) {
    return Backups.rejected(
        holder.others().self() + " cannot restore the database: " + Backups.reason(cause));
  }
}
