package dev.signalbox.worker.engine.process;

import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the worker's lease to one supervisor, in the form that its version understands. */
final class Renewals {
  /** Supervisors before this version disconnect when they receive a renewal. */
  private static final int LEASES_SINCE = 3;

  /**
   * The first supervisor version that accepts an absolute lease deadline. Earlier ones count the
   * remaining time from when they read a renewal, and let a late renewal revive an expired lease.
   */
  private static final int DEADLINES_SINCE = 5;

  /** A renewal that extends the lease by less than this is not sent. */
  private static final long GAIN_NS_MIN = 200_000_000;

  private Consumer<Message> supervisor = _ -> {};
  private volatile int version = Message.VERSION;

  /**
   * The lease deadline; null until the first renewal. While it is null nothing is sent, so the
   * supervisor keeps the deadline that it had before this process started.
   */
  private @Nullable Long endNs;

  /** Sends the lease deadline to a newly connected supervisor. Call it before starting attempts. */
  synchronized void connected(int newVersion, Consumer<Message> connection) {
    version = newVersion;
    supervisor = connection;
    if (endNs != null) {
      send(endNs);
    }
  }

  /** {@code loseAll} stops all attempts, if the supervisor would let them outlive their lease. */
  synchronized void renew(long newEndNs, Runnable loseAll) {
    if (endNs != null) {
      boolean endless = endNs == Long.MAX_VALUE;
      if (endless ? newEndNs == Long.MAX_VALUE : newEndNs < endNs + GAIN_NS_MIN) {
        return;
      }
      if (!endless && version < DEADLINES_SINCE && BootClock.nanos() >= endNs) {
        loseAll.run();
      }
    }
    endNs = newEndNs;
    send(newEndNs);
  }

  /** False if the lease has expired. The lock keeps a new lease from being sent in between. */
  synchronized boolean sendUnless(BooleanSupplier leaseIsOver, Runnable sendOrder) {
    if (leaseIsOver.getAsBoolean()) {
      return false;
    }
    sendOrder.run();
    return true;
  }

  private void send(long deadlineNs) {
    if (version < LEASES_SINCE) {
      return;
    }
    if (deadlineNs == Long.MAX_VALUE) {
      supervisor.accept(new Message.Renew(0, 0));
    } else {
      long leftMs = Math.max(1, (deadlineNs - BootClock.nanos()) / 1_000_000);
      supervisor.accept(new Message.Renew(leftMs, deadlineNs));
    }
  }

  /** Returns the version of the last connected supervisor. Never waits for a blocked send. */
  int version() {
    return version;
  }
}
