package dev.signalbox.server.store;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.backup.ArchiveOwner;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.raft.replica.ComponentAlert;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.archive.Move;
import dev.signalbox.server.store.archive.OwnDirectory;
import dev.signalbox.server.store.blob.BlobUpkeep;
import dev.signalbox.server.store.output.OutputMover;
import dev.signalbox.wire.doctor.Checks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves this server's finished outputs and unused blobs to the bucket, in rounds on its own thread.
 * On the leader it also creates the cluster's directory, and deletes expired objects.
 */
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
  static final long ROUND_MS_MIN = 500;
  private static final long ROUND_MS_MAX = 300_000;
  private static final long RETRY_MS_MAX = 10_000;
  private static final long OUTPUT_EXPIRY_MS_MAX = 3_600_000;
  private static final int REQUESTS_AT_ONCE = 8;

  /** Larger files move one at a time, because each upload has a part in memory. */
  private static final long SMALL_BYTES_MAX = 1 << 20;

  private final ServerConfig config;
  private final Replica replica;
  private final ArchivedObjects objects;
  private final ComponentAlert alert;
  private final OutputMover outputs;
  private final BlobUpkeep blobs;
  private final LongAdder uploadedBytes = new LongAdder();
  private volatile String problem = "";
  private volatile String fileProblem = "";
  private volatile long expiredBeforeMs;
  private long failingSinceNs;
  private long outputsExpiredMs;
  private long blobsExpiredMs;
  private String proposedId = "";

  Archiver(
      ServerConfig config,
      Replica replica,
      ArchivedObjects objects,
      OutputMover outputs,
      BlobUpkeep blobs) {
    this.config = config;
    this.replica = replica;
    this.objects = objects;
    this.alert = new ComponentAlert(replica, "archive");
    this.outputs = outputs;
    this.blobs = blobs;
  }

  /**
   * Retention has deleted the runs that ended before the time. It is not called while the clock is
   * in doubt.
   */
  void expired(long beforeMs) {
    expiredBeforeMs = beforeMs;
  }

  /** Returns the milliseconds until the next round. */
  long round() {
    long roundMs = Math.clamp(config.archive().after().toMillis() / 10, ROUND_MS_MIN, ROUND_MS_MAX);
    boolean complete = false;
    try {
      fileProblem = "";
      complete = work();
      report(fileProblem);
    } catch (IOException | RuntimeException e) {
      report(e instanceof BucketException ? String.valueOf(e.getMessage()) : e.toString());
    }
    return complete ? roundMs : Math.min(roundMs, RETRY_MS_MAX);
  }

  private void report(String now) {
    if (problem.isEmpty() && !now.isEmpty()) {
      failingSinceNs = System.nanoTime();
      LOG.warn("event=archive-failing reason=\"{}\"", now);
    } else if (!problem.isEmpty() && now.isEmpty()) {
      LOG.info("event=archive-recovered");
    }
    problem = now;
    // As for a silent server, a failure that is shorter than the lease alerts nobody.
    boolean lasting = System.nanoTime() - failingSinceNs >= config.cluster().lease().toNanos();
    if ((now.isEmpty() || lasting) && replica.level().has(Feature.OBJECT_STORAGE)) {
      alert.report(!now.isEmpty(), now);
    }
  }

  /** Outputs move even without a leader, because full disks may be why there is none. */
  private boolean work() throws IOException {
    boolean current = objects.catchUp();
    Optional<OwnDirectory> own = objects.own();
    if (own.isEmpty()) {
      if (current && replica.leads()) {
        createDirectory();
      }
      return false;
    }
    own.get().requireExists();
    long nowMs = System.currentTimeMillis();
    long beforeMs = nowMs - config.archive().after().toMillis();
    for (Path directory : outputs.directories()) {
      move(outputs.due(directory, beforeMs), own.get());
    }
    move(blobs.due(beforeMs, nowMs - config.retention().toMillis() / 2), own.get());
    if (replica.leads() && objects.catchUp() && replica.history().isComplete()) {
      expire(new ArchiveRetention(own.get(), replica.history(), this::liveBlobs));
    }
    return current;
  }

  private void createDirectory() throws IOException {
    if (!replica.level().has(Feature.OBJECT_STORAGE)) {
      throw new BucketException(
          "nothing moves until the upgrade is complete; run: signalbox cluster upgrade finalize",
          null);
    }
    if (proposedId.isEmpty()) {
      proposedId = UUID.randomUUID().toString();
    }
    new OwnDirectory(objects.bucket(), proposedId).create();
    // It is rejected if an earlier leader has been faster.
    var command = new ChangeSettings(List.of(), List.of(new ArchiveOwner(proposedId, false)));
    var _ = replica.commands().propose(command).toCompletableFuture().join();
  }

  private void move(List<Move> moves, OwnDirectory to) throws IOException {
    inParallel(
        moves.stream().filter(each -> each.bytes() <= SMALL_BYTES_MAX).toList(),
        each -> move(each, to));
    for (Move each : moves) {
      if (each.bytes() > SMALL_BYTES_MAX) {
        move(each, to);
      }
    }
  }

  private void move(Move move, OwnDirectory to) throws BucketException {
    try {
      uploadedBytes.add(move.action().run(to));
    } catch (BucketException e) {
      throw e;
    } catch (IOException e) {
      // One damaged file must not hold up the others.
      fileProblem = "a file cannot move: " + e.getMessage();
    }
  }

  private void expire(ArchiveRetention retention) throws IOException {
    long beforeMs = expiredBeforeMs;
    long everyMs = config.retention().toMillis() / 8;
    if (beforeMs - outputsExpiredMs >= Math.min(everyMs, OUTPUT_EXPIRY_MS_MAX)) {
      retention.expireOutputs(beforeMs);
      outputsExpiredMs = beforeMs;
    }
    if (beforeMs - blobsExpiredMs >= everyMs) {
      retention.expireBlobs(beforeMs);
      blobsExpiredMs = beforeMs;
    }
  }

  private boolean liveBlobs(Consumer<Blob> action) {
    boolean current = objects.catchUp();
    replica.copyState().forEachBlob(action);
    return current;
  }

  /** Requests to the bucket for one item. */
  @FunctionalInterface
  interface Request<T> {
    void send(T item) throws IOException;
  }

  /** Stops at the first failure. */
  static <T> void inParallel(List<T> items, Request<T> request) throws IOException {
    Function<T, Optional<IOException>> send =
        item -> {
          try {
            request.send(item);
            return Optional.empty();
          } catch (IOException e) {
            return Optional.of(e);
          }
        };
    Optional<IOException> failure =
        items.stream()
            .gather(Gatherers.mapConcurrent(REQUESTS_AT_ONCE, send))
            .flatMap(Optional::stream)
            .findFirst();
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /** Asks the bucket now, for {@code signalbox doctor}. Empty without an archive. */
  public List<Check> check() {
    String advice =
        "Check the bucket, and the settings archive.url and s3. Meanwhile, output stays on the servers.";
    try {
      Optional<OwnDirectory> own = objects.own();
      if (config.archive().url().isEmpty()) {
        return List.of();
      }
      if (own.isPresent()) {
        own.get().requireExists();
      }
      String last = problem;
      if (!last.isEmpty()) {
        return List.of(Checks.failed("archive", last, advice));
      }
      return List.of(
          own.isPresent()
              ? Checks.ok("archive", "finished output moves to " + own.get())
              : Checks.warning(
                  "archive",
                  "the leader has not created the cluster's directory yet",
                  "Give every server the same archive.url."));
    } catch (IOException e) {
      return List.of(Checks.failed("archive", String.valueOf(e.getMessage()), advice));
    }
  }

  void metrics(Scrape scrape) {
    boolean lacksSetting =
        config.archive().url().isEmpty()
            && replica.state().settings().get(ArchiveOwner.KIND, ArchiveOwner.OWN).isPresent();
    scrape.gauge(
        "signalbox_archive_failing",
        "Whether this server cannot use the archive's bucket.",
        lacksSetting || !problem.isEmpty());
    scrape.counter(
        "signalbox_archive_uploaded_bytes_total",
        "Bytes that this server has moved to the bucket.",
        uploadedBytes.sum());
  }
}
