package dev.signalbox.sim.system;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import dev.signalbox.server.raft.log.SnapshotWriter;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.world.Bug;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The log of one server process, on a simulated disk that survives crashes. Appended entries become
 * durable in order after a delay, and are applied after another delay. A crash can occur at any
 * point.
 */
final class SimLog implements Log {
  private static final byte[] OWN_ENTRY = {};
  private static final int GROUP_MAX = 3;

  /**
   * The snapshot size above which {@link Bug#LONG_RUN_UNREADABLE} makes a read fail. Only long
   * messages or a maximum-size submission make a run this large.
   */
  private static final int LONG_BYTES = 64 * 1024;

  private static final class Pending {
    final byte[] entry;
    @Nullable Object local;
    final CompletableFuture<Void> done = new CompletableFuture<>();

    Pending(byte[] entry, @Nullable Object local) {
      this.entry = entry;
      this.local = local;
    }
  }

  private final World world;
  private final Life life;
  private final SimDisk disk;
  private final Faults faults;
  private final Bug bug;
  private final Checker checker;
  private final Applier applier;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final Map<Long, Pending> durable = new HashMap<>();
  private int opened;
  private long applied;
  private long term;
  private boolean leading;
  private boolean committing;
  private boolean rejecting;

  SimLog(Served server, Faults faults, Applier applier) {
    checker = server.checker;
    disk = server.host.disk();
    life = server.life;
    this.faults = faults;
    this.applier = applier;
    world = server.world;
    bug = server.bug;
  }

  // ---- appending -----------------------------------------------------------------------------

  @Override
  public CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local) {
    Violation.unless(entry.length <= ENTRY_BYTES_MAX, "log: an entry of %s", entry.length);
    if (!life.alive() || !leading) {
      return failed(life.alive() ? Kind.NOT_LEADER : Kind.CLOSED);
    }
    if (rejecting && origin == Origin.CLIENT) {
      return failed(Kind.DISK_FULL);
    }
    if (world.fault(faults.rejected())) {
      return failed(Kind.OVERLOADED);
    }
    Pending appended = new Pending(entry, local);
    pending.add(appended);
    if (bug == Bug.ACK_BEFORE_COMMIT) {
      long index = disk.lastIndex() + pending.size();
      applier.apply(index, entry, local);
    }
    commitSoon();
    return appended.done;
  }

  private static CompletionStage<Void> failed(Kind kind) {
    return CompletableFuture.failedFuture(new LogException(kind, kind.name()));
  }

  private void commitSoon() {
    if (!committing && !pending.isEmpty()) {
      committing = true;
      life.later(
          world.fault(faults.slowAppend())
              ? 100 + world.below(Scenario.APPEND_MS_MAX - 200)
              : world.below(8),
          this::commit);
    }
  }

  private void commit() {
    committing = false;
    if (rejecting) {
      committing = true;
      life.later(50, this::commit);
      return;
    }
    for (int i = 1 + world.below(GROUP_MAX); i > 0 && !pending.isEmpty(); i--) {
      Pending next = pending.remove();
      if (bug != Bug.ACK_BEFORE_COMMIT && world.fault(faults.unknown())) {
        boolean dropped = world.chance(0.5);
        fail(next, Kind.OUTCOME_UNKNOWN);
        if (dropped) {
          continue;
        }
      }
      makeDurable(next);
    }
    life.later(world.below(3), this::applyDurable);
    commitSoon();
  }

  private void makeDurable(Pending next) {
    if (bug != Bug.ACK_BEFORE_COMMIT && world.fault(0.05)) {
      disk.append(OWN_ENTRY);
    }
    durable.put(disk.append(next.entry), next);
  }

  private void applyDurable() {
    while (applied < disk.lastIndex()) {
      applied++;
      byte[] entry = disk.entries.get(applied);
      if (entry == null || entry.length == 0) {
        continue;
      }
      Pending mine = durable.remove(applied);
      checker.applying(applied, entry);
      if (bug != Bug.ACK_BEFORE_COMMIT || mine == null) {
        applier.apply(applied, entry, mine == null ? null : mine.local);
      }
      if (mine != null) {
        mine.done.complete(null);
      }
      if (!life.alive()) {
        return;
      }
    }
  }

  private void fail(Pending failed, Kind kind) {
    failed.done.completeExceptionally(new LogException(kind, kind.name()));
  }

  // ---- restarts and terms ----

  /** Restores the state from disk, and becomes leader after a delay. */
  void open() {
    restore();
    applyDurable();
    life.later(1 + world.below(300), this::lead);
  }

  private void restore() {
    SimDisk.Snapshot from = disk.snapshot;
    try {

      applier.restore(from == null ? null : from.dir(), from == null ? 0 : from.index());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    applied = from == null ? 0 : from.index();
    if (bug == Bug.APPLY_TWICE && applied > 0) {
      applied--;
    }
  }

  private void lead() {
    leading = true;
    term++;
    world.trace("leading", applied);
    checkState();
    checker.leads(true);
    applier.leading(term);
  }

  /** Checks that the state matches the durable entries, if all of them have been applied. */
  void checkState() {
    if (applied == disk.lastIndex() && pending.isEmpty()) {
      Path dir = disk.newDir();
      if (write(applier.snapshot(applied), dir)) {
        checker.caughtUp(dir);
      }
      SimDisk.delete(dir);
    }
  }

  /** Gives up leadership. Pending appends are rejected, or fail with an unknown outcome. */
  void stepDown() {
    if (!leading) {
      return;
    }
    world.trace("following");
    leading = false;
    checker.leads(false);
    applier.following();
    while (!pending.isEmpty()) {
      Pending next = pending.remove();
      boolean survives = bug != Bug.ACK_BEFORE_COMMIT && world.chance(0.3);
      boolean known = !survives && world.chance(0.5);
      fail(next, known ? Kind.NOT_LEADER : Kind.OUTCOME_UNKNOWN);
      if (survives) {
        next.local = null;
        makeDurable(next);
      }
    }
    life.later(world.below(50), this::applyDurable);
  }

  void leadAgain(long afterMs) {
    life.later(
        afterMs,
        () -> {
          if (!leading) {
            applyDurable();
            lead();
          }
        });
  }

  /** Reopens the log within the same process, as happens after a full disk. */
  void reopen() {
    opened++;
    stepDown();
    durable.values().forEach(mine -> fail(mine, Kind.OUTCOME_UNKNOWN));
    durable.clear();
    restore();
    // Replay the log after a delay, to simulate the period in which readers see only the older
    // state that was just restored from the snapshot.
    life.later(world.below(200), this::applyDurable);
    leadAgain(1 + world.below(400));
  }

  void reject(boolean now) {
    rejecting = now;
  }

  /** Simulates a process crash. Some pending entries may become durable just before it. */
  void crash() {
    life.end();
    leading = false;
    checker.leads(false);
    if (bug == Bug.ACK_BEFORE_COMMIT || !world.chance(0.5)) {
      return;
    }
    for (int survivors = world.below(pending.size() + 1); survivors > 0; survivors--) {
      disk.append(pending.remove().entry);
    }
  }

  // ---- snapshots -----------------------------------------------------------------------------

  /** Copies the state now and writes it later, like the real log's snapshot thread. */
  void takeSnapshot() {
    if (!leading || applied == 0) {
      return;
    }
    if (bug == Bug.NONE && world.chance(0.3) && applied == disk.lastIndex()) {
      disk.append(OWN_ENTRY);
      applied++;
    }
    long index = applied;
    SnapshotWriter writer = applier.snapshot(index);
    int openedThen = opened;
    life.later(
        world.below(200),
        () -> {
          // Drop this snapshot if the log was reopened: replay needs the entries it would purge.
          if (openedThen != opened) {
            return;
          }
          Path dir = disk.newDir();
          boolean whole = write(writer, dir);
          world.trace(whole ? "snapshot" : "no snapshot", index);
          if (whole && (disk.snapshot == null || disk.snapshot.index() < index)) {
            checkReadable(dir.resolve("state.bin"));
            disk.snapshot(new SimDisk.Snapshot(index, dir));
          } else {
            SimDisk.delete(dir);
          }
        });
  }

  /** Reads each snapshot back, because a crash restores only a few of them. */
  private void checkReadable(Path file) {
    try {
      byte[] bytes = Files.readAllBytes(file);
      int length = bug == Bug.LONG_RUN_UNREADABLE ? LONG_BYTES : bytes.length;
      var _ = StateCodec.read(new ByteArrayInputStream(bytes, 0, length));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes a snapshot. Returns false if the simulated disk is full. */
  private boolean write(SnapshotWriter writer, Path dir) {
    try {
      writer.write(dir);
      return true;
    } catch (IOException e) {
      if (rejecting) {
        return false;
      }
      throw new UncheckedIOException(e);
    }
  }

  // ---- status ----

  @Override
  public boolean leading() {
    return leading;
  }

  @Override
  public long appliedIndex() {
    return applied;
  }

  @Override
  public Optional<String> rejection() {
    return rejecting ? Optional.of(ErrorCode.DISK_FULL.message("full")) : Optional.empty();
  }

  @Override
  public void close() {
    crash();
  }
}
