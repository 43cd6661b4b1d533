package dev.signalbox.server.store;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.backup.ArchiveOwner;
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
  private final Function<OwnDirectory, ArchiveRetention> retention;
  private final long roundMs;
  private final ArchiveRetries retries;
  private final LongAdder uploadedBytes = new LongAdder();
  private volatile String problem = "";
  private volatile String postponement = "";
  private volatile long expiredBeforeMs;
  private boolean outage;
  private long failingSinceNs;
  private long outputsExpiredMs;
  private long blobsExpiredMs;
  private String proposedId = "";

  record Sources(OutputMover outputs, BlobUpkeep blobs) {}

  Archiver(
      ServerConfig config,
      Replica replica,
      ArchivedObjects objects,
      Sources sources,
      Function<OwnDirectory, ArchiveRetention> retention) {
    this.config = config;
    this.replica = replica;
    this.objects = objects;
    this.alert = new ComponentAlert(replica, "archive");
    this.outputs = sources.outputs();
    this.blobs = sources.blobs();
    this.retention = retention;
    roundMs = Math.clamp(config.archive().after().toMillis() / 10, ROUND_MS_MIN, ROUND_MS_MAX);
    retries = new ArchiveRetries(roundMs, System::nanoTime);
  }

  /** Runs that ended before the time are deleted. Not called while the clock is distrusted. */
  void expired(long beforeMs) {
    expiredBeforeMs = beforeMs;
  }

  /** Returns the milliseconds until the next round. */
  long round() {
    boolean complete = false;
    try {
      complete = work();
      retries.endRound();
      report(retries.problem(), false);
    } catch (IOException | RuntimeException e) {
      report(e instanceof BucketException ? String.valueOf(e.getMessage()) : e.toString(), true);
    }
    reportPostponement(retries.postponement());
    return complete ? roundMs : Math.min(roundMs, RETRY_MS_MAX);
  }

  private void reportPostponement(String now) {
    if (!now.equals(postponement)) {
      if (now.isEmpty()) {
        LOG.info("event=archive-deletion-resumed");
      } else {
        LOG.warn("event=archive-deletion-postponed reason=\"{}\"", now);
      }
    }
    postponement = now;
  }

  /** Logs when a problem starts, ends, or changes between an outage and per-object failures. */
  private void report(String now, boolean nowOutage) {
    if (problem.isEmpty() && !now.isEmpty()) {
      failingSinceNs = System.nanoTime();
    }
    if (!now.isEmpty() && (problem.isEmpty() || outage != nowOutage)) {
      LOG.warn("event=archive-failing reason=\"{}\"", now);
    } else if (!problem.isEmpty() && now.isEmpty()) {
      LOG.info("event=archive-recovered");
    }
    problem = now;
    outage = nowOutage;
    // Alert after the same delay as for an unresponsive server.
    boolean lasting = System.nanoTime() - failingSinceNs >= config.cluster().lease().toNanos();
    if ((now.isEmpty() || lasting) && replica.level().has(Feature.OBJECT_STORAGE)) {
      alert.report(!now.isEmpty(), now);
    }
  }

  /** Runs one round. Uploads even without a leader, as full disks may prevent an election. */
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
    if (replica.leads()) {
      expire(own.get());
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
    // Rejected if an earlier leader already recorded a directory, which is then used.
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

  private void move(Move move, OwnDirectory to) throws IOException {
    retries.attempt(
        "the upload of " + move.stem() + "*",
        ArchiveRetries.DELAY_MS_MAX,
        to,
        () -> uploadedBytes.add(move.action().run(to)));
  }

  /** Retries at least once per interval, so that an undeletable object delays no others. */
  private void expire(OwnDirectory directory) throws IOException {
    long beforeMs = expiredBeforeMs;
    long blobsEveryMs = config.retention().toMillis() / 8;
    long outputsEveryMs = Math.min(blobsEveryMs, OUTPUT_EXPIRY_MS_MAX);
    if (beforeMs - outputsExpiredMs >= outputsEveryMs) {
      retries.attempt(
          "the deletion of expired output",
          outputsEveryMs,
          directory,
          () -> {
            retention.apply(directory).expireOutputs(beforeMs);
            outputsExpiredMs = beforeMs;
          });
    }
    if (beforeMs - blobsExpiredMs >= blobsEveryMs) {
      retries.attempt(
          "the deletion of expired artifacts and assets",
          outputsEveryMs,
          directory,
          () -> {
            retention.apply(directory).expireBlobs(beforeMs);
            blobsExpiredMs = beforeMs;
          });
    }
  }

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

  /** Probes the bucket for {@code signalbox doctor}. Empty if no bucket is configured. */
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
      String waiting = postponement;
      if (!waiting.isEmpty()) {
        return List.of(
            Checks.warning(
                "archive",
                waiting,
                "Start, upgrade or replace that server. The leader tries again within an hour."));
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
        "Whether this server cannot use the archive's bucket, or cannot move or delete an object.",
        lacksSetting || !problem.isEmpty());
    scrape.gauge(
        "signalbox_archive_deletion_postponed",
        "Whether expired objects stay because a server cannot confirm that they are unused.",
        !postponement.isEmpty());
    scrape.counter(
        "signalbox_archive_uploaded_bytes_total",
        "Bytes that this server has moved to the bucket.",
        uploadedBytes.sum());
  }
}
