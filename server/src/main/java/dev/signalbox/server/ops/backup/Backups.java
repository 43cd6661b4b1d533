package dev.signalbox.server.ops.backup;

import dev.signalbox.api.members.v1.MemberBackupsGrpc;
import dev.signalbox.api.members.v1.StoreBackupRequest;
import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.BackupSettings;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.backup.BackupPlan;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Channel;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads and stores backups. The server that hosts the default SQL databases writes each backup;
 * other servers forward requests to it.
 */
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
  private static final long RECORD_SECONDS_MAX = 3;

  private final String self;
  private final BackupSource source;
  private final Replica replica;
  private final DatabaseHolder holder;
  private final S3Config s3;
  private final BackupSchedule schedule;
  private final Semaphore writePermit = new Semaphore(1);

  public Backups(OtherServers others, BackupSource source, S3Config s3) {
    this.self = others.self();
    this.source = source;
    this.s3 = s3;
    replica = source.replica();
    holder = new DatabaseHolder(replica, others);
    schedule = new BackupSchedule(replica, s3, this::storeConfigured);
  }

  public BackupSchedule schedule() {
    return schedule;
  }

  public void register(OperationTable table) {
    table.streaming(
        MaintenanceGrpc.getBackupMethod(),
        (call, request, out) ->
            stream(
                call,
                admit(call.caller(), request),
                out,
                chunk -> BackupRole.shown(call.caller(), chunk)));
    table.streaming(MemberBackupsGrpc.getBackupMethod(), this::stream);
    table.streaming(MemberBackupsGrpc.getWriteMethod(), this::stream);
    table.blocking(
        MemberBackupsGrpc.getStoreMethod(), (_, request) -> storeHere(request, List.of()));
    schedule.register(table);
    new DatabaseRestores(holder, source.databases()).register(table);
  }

  private BackupRequest admit(Caller caller, BackupRequest request) {
    Age.check(request.getRecipientsList());
    if (!request.getLocation().isEmpty()) {
      caller.require(Role.ADMIN, Grants.EVERY);
      if (BackupSchedule.bucket(request.getLocation(), s3).name().isEmpty()
          || request.getLocation().endsWith("/")) {
        throw ApiErrors.badRequest("name an object, as in s3://BUCKET/PATH/nightly.backup");
      }
    }
    return BackupRole.encrypted(caller, request, BackupPlan.of(replica.state().settings()));
  }

  private void stream(CallContext call, BackupRequest request, Handler.Sink<BackupChunk> out) {
    stream(call, request, out, UnaryOperator.identity());
  }

  private void stream(
      CallContext call,
      BackupRequest request,
      Handler.Sink<BackupChunk> out,
      UnaryOperator<BackupChunk> shown) {
    Consumer<BackupChunk> client =
        chunk -> {
          try {
            if (!out.put(shown.apply(chunk))) {
              throw rejected("the client has disconnected");
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiErrors.from(e);
          }
        };
    try {
      Supplier<BackupSummary> here = () -> writeHere(request, client, call.blocking());
      BackupSummary summary =
          request.getWithoutDatabase()
              ? here.get()
              : holder.call(here, channel -> relay(channel, request, client));
      if (summary.hasTime()) {
        client.accept(BackupChunk.newBuilder().setSummary(summary).build());
      }
    } catch (DatabaseHolder.UnavailableException e) {
      throw rejected(e.getMessage() + ". To back up everything else, add --without-database");
    }
  }

  /** Relays another server's backup. The summary is empty if its release is too old to send one. */
  private BackupSummary relay(
      Channel channel, BackupRequest request, Consumer<BackupChunk> client) {
    Iterator<BackupChunk> chunks;
    if (request.toBuilder().clearOutputs().build().getSerializedSize() > 0) {
      chunks = MemberBackupsGrpc.newBlockingStub(channel).write(request);
    } else if (replica.state().auth().authority().isPresent()) {
      chunks = MemberBackupsGrpc.newBlockingStub(channel).backup(request);
    } else {
      // Releases that predate authentication support only the public backup RPC.
      chunks = MaintenanceGrpc.newBlockingStub(channel).backup(request);
    }
    var summary = BackupSummary.newBuilder();
    chunks.forEachRemaining(
        chunk -> {
          if (chunk.hasSummary()) {
            summary.mergeFrom(chunk.getSummary());
          } else {
            client.accept(chunk);
          }
        });
    return summary.build();
  }

  private BackupSummary writeHere(
      BackupRequest request, Consumer<BackupChunk> client, Executor blocking) {
    var summary = BackupSummary.newBuilder();
    if (request.getWithoutDatabase()) {
      summary.addOmitted("all default databases (--without-database)");
    }
    Consumer<String> waiting =
        what -> client.accept(BackupChunk.newBuilder().setWaitingFor(what).build());
    try {
      if (request.getLocation().isEmpty()) {
        Pieces out =
            new Pieces(
                piece -> {
                  summary.setBytes(summary.getBytes() + piece.size());
                  client.accept(BackupChunk.newBuilder().setData(piece).build());
                });
        write(request, summary, out, waiting);
        out.close();
      } else {
        BucketUrl url = BucketUrl.parse(request.getLocation());
        try (BackupStore store = BackupStore.open(url.parent().toString(), () -> s3)) {
          put(store, request, summary, waiting);
        }
      }
    } catch (IOException e) {
      throw failed(e);
    }
    BackupSummary done = summary.build();
    if (!request.getWithoutDatabase() && done.getFailuresCount() == 0) {
      // Waits only briefly to record the backup, because backups must also work without a quorum.
      CompletableFuture.supplyAsync(() -> schedule.recordTaken(done), blocking)
          .completeOnTimeout(false, RECORD_SECONDS_MAX, TimeUnit.SECONDS)
          .join();
    }
    return done;
  }

  /** Stores an incomplete backup if the server with the default databases is unavailable. */
  private BackupSummary storeConfigured(StoreBackupRequest request) {
    try {
      return holder.call(
          () -> storeHere(request, List.of()),
          channel -> MemberBackupsGrpc.newBlockingStub(channel).store(request));
    } catch (DatabaseHolder.UnavailableException e) {
      return storeHere(request, List.of("all default databases: " + e.getMessage()));
    }
  }

  private BackupSummary storeHere(StoreBackupRequest order, List<String> withoutDatabases) {
    BackupSettings settings = order.getSettings();
    String name =
        BackupStore.name(Instant.now(), order.getManual(), settings.getRecipientsCount() > 0);
    BackupRequest request =
        BackupRequest.newBuilder()
            .setOutputs(settings.getOutputs())
            .setAudit(settings.getAudit())
            .addAllRecipients(settings.getRecipientsList())
            .setWithoutDatabase(!withoutDatabases.isEmpty())
            .setLocation(settings.getLocation() + "/" + name)
            .build();
    var summary = BackupSummary.newBuilder().addAllFailures(withoutDatabases);
    replica.barrier().await();
    try (BackupStore store = BackupStore.open(settings.getLocation(), () -> s3)) {
      put(store, request, summary, _ -> {});
      try {
        store.prune(settings.getKeep(), name);
      } catch (IOException e) {
        // Only a warning, because a bucket may forbid deletion on purpose.
        LOG.warn("event=old-backups-not-deleted cause=\"{}\"", reason(e));
      }
      return summary.build();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void put(
      BackupStore store,
      BackupRequest request,
      BackupSummary.Builder summary,
      Consumer<String> waiting)
      throws IOException {
    String location = request.getLocation();
    String name = location.substring(location.lastIndexOf('/') + 1);
    if (store.names(name).contains(name)) {
      throw rejected(location + " exists; choose another name");
    }
    long bytes =
        store.put(
            name,
            out -> {
              write(request, summary, out, waiting);
              if (summary.getFailuresCount() > 0) {
                // The marker comes first, so a restore never takes this backup for complete.
                byte[] text =
                    (String.join("\n", summary.getFailuresList()) + "\n")
                        .getBytes(StandardCharsets.UTF_8);
                store.put(name + BackupStore.INCOMPLETE, note -> note.write(text));
              }
            });
    summary.setBytes(bytes).setLocation(location);
  }

  private void write(
      BackupRequest request,
      BackupSummary.Builder summary,
      OutputStream out,
      Consumer<String> waiting)
      throws IOException {
    if (!replica.history().isComplete()) {
      throw rejected(self + " is still fetching earlier runs; try again later");
    }
    holder.all().stream()
        .filter(other -> !request.getWithoutDatabase() && !other.id().equals(self))
        .forEach(
            other ->
                summary.addFailures(
                    "the databases on %s, which also has the label %s"
                        .formatted(other.id(), Labels.DEFAULT_DATABASE)));
    if (!writePermit.tryAcquire()) {
      throw rejected("another backup is running on " + self + "; try again when it has ended");
    }
    try {
      source.write(request, summary, out, waiting);
    } finally {
      writePermit.release();
    }
    summary
        .getFailuresList()
        .forEach(each -> LOG.warn("event=backup-incomplete missing=\"{}\"", each));
  }

  private ServiceException failed(IOException cause) {
    return rejected(self + " cannot write the backup: " + reason(cause));
  }

  static String reason(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case CodedIOException coded -> coded.code().textOf(message);
      case NoSuchFileException _ -> message + " does not exist";
      case NotDirectoryException _ -> message + " is not a directory";
      case AccessDeniedException _ -> message + ": permission denied";
      default -> failure.getMessage() == null ? failure.toString() : message;
    };
  }

  static ServiceException rejected(String problem) {
    return new ServiceException(ErrorCode.BACKUP_CONFLICT, problem);
  }
}
