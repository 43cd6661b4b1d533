package dev.signalbox.server;

import dev.signalbox.server.platform.runtime.Ticker;
import dev.signalbox.server.rpc.Gate;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Ends a local server that nobody needs: nothing is live or will run by itself, and nobody has
 * called for a while.
 */
public final class IdleWatch {
  private static final long ROUND_MS = 200;

  private final long idleNs;
  private final Gate gate;
  private final BooleanSupplier busy;
  private long busyNs = System.nanoTime();

  public IdleWatch(Duration idle, Gate gate, BooleanSupplier busy) {
    this.idleNs = idle.toNanos();
    this.gate = gate;
    this.busy = busy;
  }

  public void every(Ticker ticker, Runnable end) {
    ticker.every(
        ROUND_MS,
        () -> {
          long now = System.nanoTime();
          if (busy.getAsBoolean()) {
            busyNs = now;
          }
          long quietSince = Math.max(busyNs - now, gate.lastArrivalNs() - now);
          if (-quietSince > idleNs) {
            end.run();
          }
        });
  }
}
