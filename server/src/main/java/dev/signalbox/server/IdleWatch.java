package dev.signalbox.server;

import dev.signalbox.server.platform.runtime.Ticker;
import dev.signalbox.server.rpc.Gate;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Stops an idle local server: one with no active or scheduled work and no recent calls. */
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
