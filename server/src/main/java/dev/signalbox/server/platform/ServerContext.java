package dev.signalbox.server.platform;

import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.metrics.Metrics;
import dev.signalbox.server.platform.runtime.Closing;
import dev.signalbox.server.platform.runtime.Ticker;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * The resources that all layers of one server share.
 *
 * @param local whether a command started the server on demand, for one user
 * @param closing closed in reverse order when the server stops
 * @param ticker for periodic work that never blocks
 * @param blocking runs each task on a virtual thread
 * @param stop stops the server after a failure
 */
public record ServerContext(
    ServerConfig config,
    DataDir dataDir,
    boolean local,
    Closing closing,
    Ticker ticker,
    ExecutorService blocking,
    Metrics metrics,
    Consumer<Throwable> stop) {
  /** The default period of background work. */
  public static final long ROUND_MS = 1_000;

  /** The period of timers while the server is idle. */
  public static final long IDLE_MS = 200;

  /** A thread for periodic work that may block. It ends when the server stops. */
  public Ticker newTicker(String name) {
    Ticker own = new Ticker("signalbox-" + name);
    closing.add(name, own);
    return own;
  }
}
