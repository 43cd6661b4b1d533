package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import dev.signalbox.worker.background.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log, implemented with Ratis. If the Raft server fails, as after a write error, it is closed
 * and reopened from disk once there is space. The process keeps running.
 */
public final class RatisLog implements Log {
  private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);

  /** How often disk space is polled while entries or a reopening wait for it. */
  private static final long WAIT_MS = 20;

  /** How long internal entries wait for a leader before they fail. */
  private static final long LEADER_WAIT_NS = 10_000_000_000L;

  private static final long IN_FLIGHT_BYTES_MAX = 64L << 20;
  private static final int IN_FLIGHT_MAX = 8192;
  private static final long REOPEN_WAIT_MS_MAX = 5_000;
  private static final long WATCH_MS = 5_000;

  /** The server gives up after this many failures in a row, which take about three minutes. */
  private static final int REOPENINGS_MAX = 50;

  private enum State {
    OPEN,
    HEALING,
    CLOSED,
    FAILED
  }

  private final RatisConfig config;
  private final Applier applier;
  private final DiskGate gate;
  private final DiskFormat format;
  private final SnapshotStore snapshots;
  private final PendingEntries waiting = new PendingEntries();
  private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
  private final RatisGroup group;
  private final AtomicLong inFlightBytes = new AtomicLong();
  private final AtomicLong inFlight = new AtomicLong();
  private final Snapshotter snapshotter;

  /** Submits queued entries and reopens a failed Raft server. Its thread starts on first use. */
  private final ScheduledThreadPoolExecutor background = new Scheduler("log-care");

  private volatile State state = State.OPEN;
  private volatile @Nullable Opening opening;
  private volatile boolean leading;
  private volatile long appliedIndex;
  private volatile boolean submitScheduled;
  private long leaderMissingSinceNs = Long.MIN_VALUE;
  private int failedReopenings;

  private RatisLog(RatisConfig config, Applier applier, DiskGate gate, DiskFormat format) {
    this.config = config;
    this.applier = applier;
    this.gate = gate;
    this.format = format;
    this.snapshots = new SnapshotStore(RatisMember.snapshotDir(config));
    this.snapshotter = new Snapshotter(snapshots, gate);
    this.group = new RatisGroup(config.membership().self(), this::node);
  }

  /**
   * Locks the directory. Nothing is read, and nothing can be appended, before {@link #start}.
   *
   * @throws LogDamagedException if the files have another format version (SB-LOG-505)
   * @throws IOException if the directory can't be used, or is in use (SB-LOG-423)
   */
  public static RatisLog prepare(RatisConfig config, Applier applier) throws IOException {
    // Ratis would read a path with a comma as a list of directories.
    if (config.dir().toAbsolutePath().toString().contains(",")) {
      throw new CodedIOException(
          ErrorCode.CONFIG_INVALID_VALUE,
          "the path of data-dir must not contain a comma: " + config.dir());
    }
    Files.createDirectories(config.dir());
    return prepare(config, applier, DiskGate.SpaceProbe.of(config.dir()));
  }

  static RatisLog prepare(RatisConfig config, Applier applier, DiskGate.SpaceProbe probe)
      throws IOException {
    Files.createDirectories(config.dir());
    DiskGate gate =
        new DiskGate(
            config.dir(), probe, config.disk(), Settings.PREALLOCATED_BYTES, System::nanoTime);
    return new RatisLog(config, applier, gate, DiskFormat.open(config.dir()));
  }

  /**
   * Opens the log, and restores the applier from the newest snapshot. Later entries are replayed in
   * the background, after which a single member becomes the leader.
   *
   * @throws LogDamagedException if the files can't be used (SB-LOG-500)
   */
  public void start() throws IOException {
    snapshots.open();
    SegmentCheck.Extent extent = RatisMember.check(config);
    SnapshotTrigger trigger =
        new SnapshotTrigger(
            config.snapshots(),
            extent.segments() >= config.snapshots().segmentsMax(),
            System::nanoTime);
    Opening next = new Opening();
    opening = next;
    RatisMember node =
        RatisMember.create(
            new RatisMember.Wiring(config, applier, next, snapshots, gate),
            new StateMachineBridge.Opened(extent.first(), trigger),
            group.relocations());
    // Published first, because it may lead and append entries before start() returns.
    next.node = node;
    NoJmx.during(node::start);
    inBackground(() -> watch(next, -1), WATCH_MS);
  }

  /** Raises the disk format to keep out releases without this level. False if it is unchanged. */
  public boolean requireLevel(FeatureLevel level) throws IOException {
    return format.require(level);
  }

  @Override
  public Group group() {
    return group;
  }

  @Nullable RatisMember node() {
    Opening current = opening;
    return current == null ? null : current.node;
  }

  @Override
  public CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local) {
    if (entry.length > ENTRY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "an entry of " + entry.length + " bytes is longer than " + ENTRY_BYTES_MAX);
    }
    Proposal proposal = new Proposal(entry, local, appliedIndex);
    if (state == State.CLOSED || state == State.FAILED) {
      return rejected(Kind.CLOSED, "the log is closed");
    }
    return switch (origin) {
      case CLIENT -> appendForClient(proposal);
      case INTERNAL -> appendOrWait(proposal);
    };
  }

  private CompletionStage<Void> appendForClient(Proposal proposal) {
    Optional<String> rejection = gate.rejection();
    if (rejection.isPresent() || !fits(proposal)) {
      return rejected(
          Kind.DISK_FULL,
          rejection.orElse(ErrorCode.DISK_FULL.message("the disk has no room for " + proposal)));
    }
    if (state == State.HEALING) {
      return rejected(Kind.NOT_LEADER, "the log is being reopened");
    }
    return submit(proposal);
  }

  private CompletionStage<Void> appendOrWait(Proposal proposal) {
    if (!waiting.occupied() && state == State.OPEN && fits(proposal)) {
      return submit(proposal);
    }
    if (!waiting.enter(proposal)) {
      return rejected(Kind.OVERLOADED, "too many entries wait for space on the disk");
    }
    scheduleSubmit();
    return proposal.result();
  }

  private boolean fits(Proposal proposal) {
    return gate.fits(inFlightBytes.get() + proposal.entry().length);
  }

  private CompletionStage<Void> submit(Proposal proposal) {
    RatisMember node = node();
    if (node == null) {
      return rejected(Kind.NOT_LEADER, "the log is being opened");
    }
    long bytes = proposal.entry().length;
    if (!hasRoomInFlight(proposal)) {
      return rejected(Kind.OVERLOADED, "too many entries are in progress");
    }
    inFlight.incrementAndGet();
    inFlightBytes.addAndGet(bytes);
    CompletableFuture<Void> result = proposal.result();
    CompletionStage<Void> counted =
        result.whenComplete(
            (done, failure) -> {
              inFlight.decrementAndGet();
              inFlightBytes.addAndGet(-bytes);
            });
    node.submit(proposal);
    return counted;
  }

  private boolean hasRoomInFlight(Proposal proposal) {
    return inFlight.get() < IN_FLIGHT_MAX
        && inFlightBytes.get() + proposal.entry().length <= IN_FLIGHT_BYTES_MAX;
  }

  private static CompletionStage<Void> rejected(Kind kind, String why) {
    return CompletableFuture.failedStage(new LogException(kind, why));
  }

  @Override
  public boolean leading() {
    return leading;
  }

  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The index of the newest complete snapshot; 0 for none. */
  long snapshotIndex() {
    return Math.max(0, snapshots.latestIndex());
  }

  /**
   * Requests a snapshot of everything applied so far, and then a purge of the segments that it
   * covers. Does not block. Called from {@link Applier#apply}, also during replay, the snapshot
   * includes the entry being applied. A failed snapshot is retried until the log closes.
   */
  public void requestSnapshot() {
    RatisMember node = node();
    if (node != null) {
      snapshotter.request(node);
    }
  }

  @Override
  public Optional<String> rejection() {
    return gate.rejection();
  }

  /** Completes if the log is damaged or the applier has thrown. The server must then stop. */
  public CompletionStage<Throwable> failed() {
    return failed.minimalCompletionStage();
  }

  private void inBackground(Runnable task, long delayMs) {
    synchronized (background) {
      if (!background.isShutdown()) {
        var _ =
            background.schedule(
                () -> {
                  try {
                    task.run();
                  } catch (RuntimeException | Error bug) {
                    fail(bug);
                  }
                },
                delayMs,
                TimeUnit.MILLISECONDS);
      }
    }
  }

  private void scheduleSubmit() {
    synchronized (background) {
      if (!submitScheduled && !background.isShutdown()) {
        submitScheduled = true;
        inBackground(this::submitWaiting, WAIT_MS);
      }
    }
  }

  private void submitWaiting() {
    synchronized (background) {
      submitScheduled = false;
    }
    for (Proposal first; (first = waiting.first()) != null && state == State.OPEN; ) {
      if (!leading && !leaderMissingForLong()) {
        break;
      }
      if (leading && (!fits(first) || !hasRoomInFlight(first))) {
        break;
      }
      leaderMissingSinceNs = Long.MIN_VALUE;
      CompletionStage<Void> outcome = submit(first);
      Proposal handed = first;
      outcome.whenComplete(
          (done, failure) -> {
            if (failure != null) {
              handed.fail(Kind.NOT_LEADER, "no leader for the waiting entry", failure);
            }
          });
      waiting.leave();
    }
    if (waiting.occupied()) {
      scheduleSubmit();
    }
  }

  private boolean leaderMissingForLong() {
    long now = System.nanoTime();
    if (leaderMissingSinceNs == Long.MIN_VALUE) {
      leaderMissingSinceNs = now;
    }
    return now - leaderMissingSinceNs > LEADER_WAIT_NS;
  }

  /**
   * Reopens the log if a single member is not the leader after its replay. That indicates an
   * unreported failure, such as a vote that could not be written.
   */
  private void watch(Opening watched, long lastApplied) {
    if (state != State.OPEN || opening != watched) {
      return;
    }
    if (!leading && appliedIndex == lastApplied && group.alone()) {
      heal(watched, new IllegalStateException("no leader, and no progress of the replay"));
      return;
    }
    Objects.requireNonNull(watched.node).maintain();
    long applied = leading ? -1 : appliedIndex;
    inBackground(() -> watch(watched, applied), WATCH_MS);
  }

  private void heal(Opening broken, Throwable cause) {
    if (state != State.OPEN || opening != broken) {
      return;
    }
    LOG.error("event=log_broken applied_index={} reopening=true", appliedIndex, cause);
    state = State.HEALING;
    broken.close();
    leading = false;
    applier.following();
    failedReopenings = broken.hasLed ? 0 : failedReopenings + 1;
    inBackground(() -> reopen(1), Math.min(REOPEN_WAIT_MS_MAX, 100L * failedReopenings));
  }

  private void reopen(int attempt) {
    if (state != State.HEALING) {
      return;
    }
    if (!gate.fits(Settings.PREALLOCATED_BYTES)) {
      inBackground(() -> reopen(attempt), WAIT_MS);
      return;
    }
    try {
      start();
      state = State.OPEN;
      LOG.info("event=log_reopened attempt={} snapshot_index={}", attempt, snapshotIndex());
      scheduleSubmit();
    } catch (LogDamagedException damage) {
      fail(damage);
    } catch (IOException | RuntimeException e) {
      LOG.warn("event=log_reopen_failed attempt={}", attempt, e);
      if (attempt >= REOPENINGS_MAX) {
        fail(e);
      } else {
        inBackground(() -> reopen(attempt + 1), Math.min(REOPEN_WAIT_MS_MAX, 100L * attempt));
      }
    }
  }

  private void fail(Throwable cause) {
    // Omits the cause, which the server logs when the failed future completes.
    LOG.error("event=log_failed applied_index={}", appliedIndex);
    state = State.FAILED;
    leading = false;
    failed.completeAsync(() -> cause);
    waiting.clear().forEach(proposal -> proposal.fail(Kind.CLOSED, "the log has failed", cause));
  }

  @Override
  public void close() {
    RatisMember node = node();
    if (state == State.OPEN && node != null) {
      snapshotter.writeFinal(node);
      if (!group.alone()) {
        // Stops Raft first, so the others can elect a leader while the snapshot is written.
        node.close();
      }
    }
    state = State.CLOSED;
    background.shutdownNow();
    snapshotter.close();
    if (node != null) {
      node.close();
    }
    leading = false;
    waiting.clear().forEach(proposal -> proposal.fail(Kind.CLOSED, "the log is closed", null));
    try {
      format.close();
    } catch (IOException e) {
      LOG.warn("event=lock_release_failed", e);
    }
  }

  /** Handles the events of one Raft server instance. Each reopening creates a new one. */
  private final class Opening implements StateMachineBridge.Events {
    private volatile @Nullable RatisMember node;
    private volatile boolean hasLed;

    void close() {
      RatisMember open = node;
      if (open != null) {
        open.close();
      }
    }

    @Override
    public void applied(long index) {
      if (opening == this) {
        appliedIndex = index;
      }
    }

    @Override
    public void leading(boolean leads) {
      if (opening == this) {
        leading = leads;
        hasLed |= leads;
      }
    }

    @Override
    public void snapshotDue(StateMachineBridge.StateCopy copy) {
      snapshotter.writeLater(Objects.requireNonNull(node), copy);
    }

    @Override
    public void broken(Throwable cause) {
      RatisLog.this.inBackground(() -> heal(this, cause), 0);
    }

    @Override
    public void applierFailed(Throwable cause) {
      // Set this first, so that the Raft server's close does not trigger a reopening.
      state = State.FAILED;
      RatisLog.this.inBackground(() -> fail(cause), 0);
    }
  }
}
