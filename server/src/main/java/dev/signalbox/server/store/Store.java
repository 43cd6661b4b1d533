package dev.signalbox.server.store;

import dev.signalbox.api.members.v1.MemberArchiveGrpc;
import dev.signalbox.core.dataset.Holds;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.files.BlobPort;
import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.cluster.MembersService;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.ServerContext;
import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.runtime.Ticker;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.blob.BlobStore;
import dev.signalbox.server.store.blob.BlobUpkeep;
import dev.signalbox.server.store.blob.ClusterBlobs;
import dev.signalbox.server.store.blob.MemberBlobCalls;
import dev.signalbox.server.store.history.ClusterHistory;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.KeptRuns;
import dev.signalbox.server.store.output.ClusterOutput;
import dev.signalbox.server.store.output.KnownAttempts;
import dev.signalbox.server.store.output.OutputStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Builds the storage layer: finished runs, outputs and blobs, with their copies and retention. */
public final class Store {
  private static final long OUTPUT_ROUND_MS = 150;

  private final ServerContext context;
  private final Replica replica;
  private final HistoryArchive archive;
  private final ClusterHistory history;
  private final ClusterOutput outputs;
  private final ClusterBlobs blobs;
  private final BlobUpkeep blobUpkeep;
  private final ArchivedObjects objects;
  private final References references;
  private final Archiver archiver;
  private int gapsAtLastSweep = -1;

  /** The archive and outputs are already open, because the Raft log needs them earlier. */
  public Store(
      ServerContext context, Cluster cluster, HistoryArchive archive, OutputStore ownOutputs)
      throws IOException {
    DataDir dataDir = context.dataDir();
    this.context = context;
    this.archive = archive;
    replica = cluster.replica();
    history = new ClusterHistory(replica.history(), cluster.others());
    objects =
        new ArchivedObjects(
            connect(context),
            () -> replica.state().settings(),
            timeout -> replica.barrier().pass(timeout));
    outputs =
        new ClusterOutput(
            replica,
            new KnownAttempts(this::findRun, cluster.others(), objects),
            ownOutputs,
            new OutputStore(dataDir.dir("output-copies")));
    var blobStore =
        new BlobStore(
            dataDir.root().resolve(DataDir.BLOBS), context.config().diskFreeMin().value());
    blobs = new ClusterBlobs(cluster.others(), blobStore, objects);
    blobUpkeep = new BlobUpkeep(replica, blobs, blobStore);
    archive.onEnded(blobUpkeep::ended);
    references =
        new OwnReferences(
            cluster.others().self(),
            replica.history(),
            this::liveBlobs,
            objects::catchUp,
            archive::damage);
    archiver =
        new Archiver(
            context.config(),
            replica,
            objects,
            new Archiver.Sources(outputs.mover(archive::find), blobUpkeep),
            directory ->
                new ArchiveRetention(directory, references, OtherReferences.of(cluster.others())));
    context.metrics().add(archiver::metrics);
  }

  private static @Nullable Bucket connect(ServerContext context) throws IOException {
    Optional<BucketUrl> url = context.config().archive().url();
    if (url.isEmpty()) {
      return null;
    }
    Bucket bucket = Bucket.connect(context.config().s3(), url.get());
    context.closing().add("bucket", bucket);
    return bucket;
  }

  /**
   * Checks the archive first during a replay, when a finished run appears live again. Otherwise
   * output that has moved to the bucket would look empty.
   */
  private Optional<Run> findRun(RunId run) {
    return objects.mayBeReplaying()
        ? archive.find(run).or(() -> history.find(run))
        : history.find(run);
  }

  private boolean liveBlobs(Consumer<Blob> action) {
    boolean current = objects.catchUp();
    replica.copyState().forEachBlob(action);
    return current;
  }

  public Archiver archiver() {
    return archiver;
  }

  public RunHistory history() {
    return history;
  }

  public ClusterOutput outputs() {
    return outputs;
  }

  public BlobPort blobs() {
    return blobs;
  }

  /** Adds the handlers for the calls of other servers. */
  public void register(OperationTable table) {
    history.register(table);
    outputs.register(table);
    new MemberBlobCalls(blobs).register(table);
    MembersService.add(
        table,
        MemberArchiveGrpc.getFindUnusedMethod(),
        request -> OtherReferences.answer(references, request));
  }

  /** Starts retention, indexing and copying. The log must have been replayed. */
  public void start() throws IOException {
    context
        .ticker()
        .again(
            () -> outputs.lookAgain() ? OUTPUT_ROUND_MS : Ticker.aligned(ServerContext.IDLE_MS),
            OUTPUT_ROUND_MS);

    var retention =
        new Retention(
            context.dataDir().root().resolve("clock"), context.config().retention(), this::expire);
    context.closing().add("retention", retention);
    retention.begin();
    long roundMs = ServerContext.ROUND_MS;
    context.newTicker("history-index").again(() -> archive.indexNext() ? 0 : roundMs, roundMs);
    var earlier = new EarlierRuns(replica, history, outputs, archive, blobUpkeep);
    context.newTicker("earlier-runs").again(earlier::fetch, roundMs);
    context.newTicker("blobs").again(blobUpkeep::fetchForJobs, roundMs);
    if (context.config().archive().url().isPresent()) {
      context.newTicker("archive").again(archiver::round, Archiver.ROUND_MS_MIN);
    }
  }

  private boolean expire(long beforeMs) throws IOException, InterruptedException {
    // Skip expiry on a stale replica, which may lack a job's retention setting. A full disk is the
    // exception, because there may be no leader until runs are deleted.
    boolean diskFull =
        context.dataDir().root().toFile().getUsableSpace() < context.config().diskFreeMin().value();
    if (!replica.barrier().await() && !diskFull) {
      return false;
    }
    // One read, because a rename changes both.
    Supplier<List<KeptRuns>> kept =
        replica.read(
            state -> {
              JobRegistry registry = state.jobs();
              Failures failures = state.failures();
              Quotas quotas = state.readyQueues().quotas().frozen();
              return () -> KeptRuns.of(registry, failures, quotas::usage);
            });
    long nowMs = beforeMs + context.config().retention().toMillis();
    boolean more =
        archive.expire(
            beforeMs, kept.get(), nowMs, runs -> outputs.delete(runs, replica.oldestLive()));
    if (!more) {
      blobUpkeep.expire(beforeMs, archive.retainedBlobs());
      archiver.expired(beforeMs);
      deleteOrphanedOutput(beforeMs);
    }
    if (!more && replica.leads()) {
      for (Command deletion : NoteExpiry.deletions(replica.state().notes(), history, beforeMs)) {
        // Ignore the result: if the command is lost, the next retention pass sends it again.
        var _ = replica.commands().report(deletion);
      }
      Holds holds = replica.read(state -> state.datasets().frozen()).holds();
      var _ =
          NoteExpiry.failures(replica.state().failures(), holds, history, beforeMs)
              .map(replica.commands()::report);
    }
    return more;
  }

  /**
   * Deletes the output of runs that expired while this server was away, and so never reached its
   * history. It searches once after the start, and once after each gap in the history.
   */
  private void deleteOrphanedOutput(long beforeMs) throws IOException {
    int gaps = archive.gaps();
    if (gaps == gapsAtLastSweep || !isHistoryWhole() || !objects.catchUp()) {
      return;
    }
    long[] orphans =
        LongStream.of(outputs.runsWrittenBefore(beforeMs))
            .filter(run -> replica.history().find(new RunId(run)).isEmpty())
            .toArray();
    // Check again: damage may be detected only by a read, where it looks like an expired run.
    if (isHistoryWhole() && archive.gaps() == gaps) {
      outputs.delete(orphans, replica.oldestLive());
      gapsAtLastSweep = gaps;
    }
  }

  private boolean isHistoryWhole() {
    return replica.history().isComplete() && archive.damage().isEmpty();
  }
}
